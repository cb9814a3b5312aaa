package dev.assent.coordinator.config;

import dev.assent.protocol.coordinator.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Validates settings against each other, after each was validated alone. Skips missing settings. */
final class CrossFieldValidator {
    private final RawConfig raw;
    private final ConfigValues settings;
    private final ConfigLocation whole;
    private final List<ConfigError> errors = new ArrayList<>();

    CrossFieldValidator(RawConfig raw, ConfigValues settings, ConfigLocation whole) {
        this.raw = raw;
        this.settings = settings;
        this.whole = whole;
    }

    /** @param members empty if the member list has errors */
    List<ConfigError> check(List<Member> members) {
        checkOrder(ConfigKeys.TIMEOUT, ConfigKeys.TIMEOUT_CAP, true);
        checkOrder(ConfigKeys.ELECTION_TIMEOUT_MIN, ConfigKeys.ELECTION_TIMEOUT_MAX, false);
        MemberConflictCheck.firstConflict(members).ifPresent(clash -> {
            ConfigLocation where = raw.members().get(clash.index()).where();
            add(
                    where,
                    ConfigKeys.MEMBERS + "[" + clash.index() + "]",
                    clash.description(),
                    "a unique id and unique addresses");
        });
        settings.find(ConfigKeys.NODE_ID).ifPresent(id -> checkOwnEntry(id, members));
        return errors;
    }

    private <C extends Comparable<C>> void checkOrder(ConfigKey<C> smaller, ConfigKey<C> larger, boolean mayBeEqual) {
        Optional<C> low = settings.find(smaller);
        Optional<C> high = settings.find(larger);
        if (low.isEmpty() || high.isEmpty()) {
            return;
        }
        int order = low.get().compareTo(high.get());
        if (order > 0 || (order == 0 && !mayBeEqual)) {
            // Report the setting that the user wrote. The other setting may be a default.
            ConfigKey<C> written = raw.find(smaller.path()).isPresent() ? smaller : larger;
            String problem = text(smaller) + " is " + (order == 0 ? "not below " : "over ") + larger.path()
                    + ", which is " + text(larger);
            String allowed = smaller.path() + (mayBeEqual ? " at most " : " below ") + larger.path();
            add(where(written), written.path(), problem, allowed);
        }
    }

    private void checkOwnEntry(NodeId id, List<Member> members) {
        if (members.isEmpty()) {
            return;
        }
        Optional<Member> self =
                members.stream().filter(member -> member.id().equals(id)).findFirst();
        if (self.isEmpty()) {
            String ids = members.stream().map(member -> member.id().value()).collect(Collectors.joining(", "));
            add(where(ConfigKeys.NODE_ID), ConfigKeys.NODE_ID.path(), "'" + id + "' is not among the members", ids);
            return;
        }
        int clientPort = settings.find(ConfigKeys.CLIENT_PORT).orElse(self.get().clientPort());
        int raftPort = settings.find(ConfigKeys.RAFT_PORT).orElse(self.get().raftPort());
        if (clientPort == raftPort) {
            ConfigKey<Integer> written =
                    raw.find(ConfigKeys.RAFT_PORT.path()).isPresent() ? ConfigKeys.RAFT_PORT : ConfigKeys.CLIENT_PORT;
            add(where(written), written.path(), "client and raft port are both " + clientPort, "two different ports");
        }
        settings.find(ConfigKeys.HTTP_PORT)
                .filter(port -> port == clientPort || port == raftPort)
                .ifPresent(port -> add(
                        where(ConfigKeys.HTTP_PORT),
                        ConfigKeys.HTTP_PORT.path(),
                        port + " is this node's client or raft port",
                        "a separate port"));
        List<Member> others =
                members.stream().filter(member -> !member.id().equals(id)).toList();
        checkNotPeerAddress(ConfigKeys.CLIENT_PORT, clientPort, self.get().clientPort(), others);
        checkNotPeerAddress(ConfigKeys.RAFT_PORT, raftPort, self.get().raftPort(), others);
    }

    /**
     * Detects a file that was copied from another node without changing the ports: this node would listen at the other
     * node's address. Equal ports are valid in containers, whose listen address appears in no member entry.
     */
    private void checkNotPeerAddress(ConfigKey<Integer> key, int port, int entry, List<Member> others) {
        String address = settings.get(ConfigKeys.LISTEN_HOST) + ":" + port;
        others.stream()
                .filter(other ->
                        port != entry && (address.equals(other.clientAddress()) || address.equals(other.raftAddress())))
                .findFirst()
                .ifPresent(other -> add(
                        where(key),
                        key.path(),
                        address + " is the address of '" + other.id() + "'",
                        "an unused port, or omit the setting to use the member entry's port, " + entry));
    }

    private String text(ConfigKey<?> key) {
        return raw.find(key.path()).map(RawConfig.Value::text).orElse(key.defaultText() + " by default");
    }

    private ConfigLocation where(ConfigKey<?> key) {
        return raw.find(key.path()).map(RawConfig.Value::where).orElse(whole);
    }

    private void add(ConfigLocation where, String key, String problem, String allowed) {
        errors.add(new ConfigError(where, key, problem, allowed));
    }
}
