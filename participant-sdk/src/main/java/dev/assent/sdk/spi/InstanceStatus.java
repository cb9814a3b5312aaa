package dev.assent.sdk.spi;

import java.util.Map;

/**
 * The status of an SDK instance, for health checks.
 *
 * @param isConnected whether the instance has a session with at least one coordinator node
 * @param nodes the human-readable connection status of each node address
 * @param resources a live view of each resource, by name
 */
public record InstanceStatus(boolean isConnected, Map<String, String> nodes, Map<String, ResourceState> resources) {}
