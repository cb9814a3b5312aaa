package dev.assent.coordinator.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Role;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AccessPolicyTest {
    @TempDir
    private Path directory = Path.of("");

    private AccessPolicy read(String text) throws Exception {
        return AccessPolicy.read(Files.writeString(directory.resolve("access.yaml"), text));
    }

    @Test
    void mostSpecificEntryAppliesAndNeverToANode() throws Exception {
        AccessPolicy access = read("""
            spiffe://shop/node/n1: {role: node}
            spiffe://shop/*: {role: service}
            spiffe://shop/user/*: {role: viewer}
            spiffe://shop/user/ann: {role: admin}
            revoked: ["5f:02:9c", 0A]
            """);

        assertThat(access.callerOf("spiffe://shop/user/ann").map(Caller::role)).contains(Role.ADMIN);
        assertThat(access.callerOf("spiffe://shop/user/anna").map(Caller::role)).contains(Role.VIEWER);
        assertThat(access.callerOf("spiffe://shop/users/ann").map(Caller::role)).contains(Role.SERVICE);
        assertThat(access.callerOf("spiffe://shop/node/n2")).isEmpty();
        assertThat(access.callerOf("spiffe://shopping/user/ann")).isEmpty();
        assertThat(access.revoked()).containsExactlyInAnyOrder(BigInteger.valueOf(0x5f029c), BigInteger.TEN);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spiffe://shop/*: {role: node}",
                "spiffe://shop/node/a: {role: admin}",
                "spiffe://shop/user/a*: {role: viewer}",
                "spiffe://shop/user/../a: {role: viewer}",
                "spiffe://shop/user/a: {role: root}",
                "spiffe://shop/user/a: {role: viewer, serves: [db]}",
                "spiffe://shop/service/a: {role: service, serve: [db]}",
                "spiffe://shop/service/a: {role: service, serves: db}",
                "spiffe://shop/node/*: {role: node}",
                "revoked: [serial]"
            })
    void doubtfulEntryIsAnError(String entry) {
        assertThatThrownBy(() -> read("spiffe://shop/node/*: {role: node}\n" + entry))
                .isInstanceOf(InvalidConfigException.class);
    }

    // A file is empty for a moment while it is overwritten, and would close every connection.
    @Test
    void fileWithoutNodesIsAnError() {
        assertThatThrownBy(() -> read("")).isInstanceOf(InvalidConfigException.class);
    }
}
