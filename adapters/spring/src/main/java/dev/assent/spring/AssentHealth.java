package dev.assent.spring;

import dev.assent.sdk.Assent;
import dev.assent.sdk.spi.InstanceStatus;
import dev.assent.sdk.spi.ResourceState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The content of the health indicator, whose API differs between Spring Boot 3 and 4.
 *
 * @param isUp whether a coordinator is connected
 * @param details the status of each coordinator, and the in-doubt branches of each resource
 */
public record AssentHealth(boolean isUp, Map<String, Object> details) {
    /** Returns the current health. Blocks for at most 1 s per resource. */
    public static AssentHealth of(Assent assent) {
        InstanceStatus status = assent.frameworkSupport().status();
        Map<String, Object> resources = new TreeMap<>();
        status.resources().forEach((name, state) -> resources.put(name, describe(state)));
        return new AssentHealth(status.isConnected(), Map.of("coordinators", status.nodes(), "resources", resources));
    }

    private static Map<String, Object> describe(ResourceState state) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("activeConnections", state.activeConnections());
        state.inDoubt()
                .ifPresentOrElse(
                        branches -> {
                            details.put("inDoubt", branches.count());
                            details.put("stuck", branches.stuckCount());
                            details.put("oldestInDoubtMillis", branches.oldest().toMillis());
                        },
                        () -> details.put("inDoubt", "unknown"));
        return details;
    }
}
