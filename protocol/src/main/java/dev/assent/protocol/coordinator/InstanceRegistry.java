package dev.assent.protocol.coordinator;

import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the participant instances known to this node and their liveness. An instance is lost when its session lease
 * expires, when another instance of its identity connects under its name, or when it disconnects gracefully. A broken
 * stream alone does not make it lost. This state belongs to the node rather than to a term, so a new leader immediately knows the
 * connected instances.
 */
final class InstanceRegistry {
    /** The instances without a stream that one identity may have. Each slows every later connection until its lease ends. */
    static final int MAX_DISCONNECTED = 1_024;

    private record Instance(
            Caller caller,
            String name,
            List<ResourceName> resources,
            List<ResourceName> secondInstanceResources,
            boolean isConnected,
            boolean isLost,
            long leaseEndNanos) {
        Instance renewed(long newLeaseEndNanos) {
            return new Instance(caller, name, resources, secondInstanceResources, isConnected, false, newLeaseEndNanos);
        }
    }

    private final long sessionLeaseNanos;
    private final Map<InstanceId, Instance> known = new LinkedHashMap<>();
    /** Caches the connected instances of each resource. Cleared whenever a stream opens or closes. */
    private final Map<ResourceName, List<InstanceId>> servers = new LinkedHashMap<>();

    InstanceRegistry(long sessionLeaseNanos) {
        this.sessionLeaseNanos = sessionLeaseNanos;
    }

    InstanceRegistry copy() {
        InstanceRegistry copy = new InstanceRegistry(sessionLeaseNanos);
        copy.known.putAll(known);
        return copy;
    }

    /**
     * Registers a session. Returns the instance that it replaces, which is now lost: a live one of the same name, or the
     * identity's oldest without a stream if there are too many.
     */
    Optional<InstanceId> opened(Input.SessionOpened session, long nowNanos) {
        Optional<InstanceId> earlier = known.entrySet().stream()
                .filter(e -> e.getValue().name().equals(session.name())
                        && !e.getKey().equals(session.instance()))
                .filter(e -> !e.getValue().isLost())
                .filter(e ->
                        e.getValue().caller().identity().equals(session.caller().identity()))
                .map(Map.Entry::getKey)
                .findFirst()
                .or(() -> surplusOf(session));
        earlier.ifPresent(this::markLost);
        known.put(
                session.instance(),
                new Instance(
                        session.caller(),
                        session.name(),
                        session.resources(),
                        session.secondInstanceResources(),
                        true,
                        false,
                        nowNanos + sessionLeaseNanos));
        servers.clear();
        return earlier;
    }

    private Optional<InstanceId> surplusOf(Input.SessionOpened session) {
        Identity identity = session.caller().identity();
        if (known.size() < MAX_DISCONNECTED || identity.isAnonymous() || known.containsKey(session.instance())) {
            return Optional.empty();
        }
        List<InstanceId> disconnected = known.entrySet().stream()
                .filter(e -> !e.getValue().isConnected()
                        && e.getValue().caller().identity().equals(identity))
                .map(Map.Entry::getKey)
                .toList();
        return disconnected.size() < MAX_DISCONNECTED ? Optional.empty() : Optional.of(disconnected.get(0));
    }

    void renewed(InstanceId instance, long nowNanos) {
        Instance found = known.get(instance);
        if (found != null) {
            known.put(instance, found.renewed(nowNanos + sessionLeaseNanos));
        }
    }

    /** Handles a closed stream. Returns whether the instance became lost. */
    boolean closed(InstanceId instance, boolean isGraceful) {
        Instance found = known.get(instance);
        if (found == null) {
            return false;
        }
        servers.clear();
        if (found.isLost()) {
            // The entry was kept only for its stream. This instance will never send anything again.
            known.remove(instance);
            return false;
        }
        known.put(
                instance,
                new Instance(
                        found.caller(),
                        found.name(),
                        found.resources(),
                        found.secondInstanceResources(),
                        false,
                        false,
                        found.leaseEndNanos()));
        if (isGraceful) {
            markLost(instance);
            return true;
        }
        return false;
    }

    /** Marks the instance as lost if its lease has expired. Returns whether it did. */
    boolean expire(InstanceId instance, long nowNanos) {
        Instance found = known.get(instance);
        if (found == null || found.isLost() || nowNanos < found.leaseEndNanos()) {
            return false;
        }
        markLost(instance);
        return true;
    }

    /** Returns the current end of the session lease, or {@link Long#MAX_VALUE} if the instance is unknown or lost. */
    long leaseEndNanos(InstanceId instance) {
        Instance found = known.get(instance);
        return found == null || found.isLost() ? Long.MAX_VALUE : found.leaseEndNanos();
    }

    /** Returns the identity and grant of an instance. Every instance that can send a message is known. */
    Caller callerOf(InstanceId instance) {
        Instance found = known.get(instance);
        return found == null ? Caller.ANONYMOUS : found.caller();
    }

    boolean isConnected(InstanceId instance) {
        Instance found = known.get(instance);
        return found != null && found.isConnected();
    }

    /** Returns whether this node considers the instance dead. An instance that never connected here counts as dead. */
    boolean isLost(InstanceId instance) {
        Instance found = known.get(instance);
        return found == null || found.isLost();
    }

    /** Returns whether a connected instance serves the resource. */
    boolean isServed(ResourceName resource) {
        return !serversOf(resource).isEmpty();
    }

    boolean serves(InstanceId instance, ResourceName resource) {
        Instance found = known.get(instance);
        return found != null && found.resources().contains(resource);
    }

    /** Returns whether the instance may share the resource within a transaction. An unknown instance may not. */
    boolean allowsSecondInstance(InstanceId instance, ResourceName resource) {
        Instance found = known.get(instance);
        return found != null && found.secondInstanceResources().contains(resource);
    }

    /** Returns the instance's ID for a message, followed by its name if it has one. */
    String describe(InstanceId instance) {
        Instance found = known.get(instance);
        return found == null || found.name().endsWith(instance.incarnation())
                ? instance.toString()
                : instance + " (" + found.name() + ")";
    }

    /** Returns the instance's name, or its ID if the instance is no longer known. */
    String nameOf(InstanceId instance) {
        Instance found = known.get(instance);
        return found == null ? instance.incarnation() : found.name();
    }

    /** Returns the instances that have a stream. */
    List<ShardActivity.Instance> connected() {
        return known.entrySet().stream()
                .filter(e -> e.getValue().isConnected())
                .map(e -> new ShardActivity.Instance(
                        e.getKey(), e.getValue().name(), e.getValue().resources()))
                .toList();
    }

    /** Returns another connected instance of the resource, rotating with each attempt. */
    Optional<InstanceId> anotherInstance(ResourceName resource, InstanceId excluded, int attempt) {
        List<InstanceId> all = serversOf(resource);
        // The excluded instance is usually dead and so not in the list.
        int own = isConnected(excluded) ? all.indexOf(excluded) : -1;
        int others = own < 0 ? all.size() : all.size() - 1;
        if (others == 0) {
            return Optional.empty();
        }
        int chosen = attempt % others;
        return Optional.of(all.get(own < 0 || chosen < own ? chosen : chosen + 1));
    }

    /**
     * Returns the connected instances of the resource. The result is cached, so one search serves all branches of a
     * dead instance.
     */
    List<InstanceId> serversOf(ResourceName resource) {
        return servers.computeIfAbsent(
                resource,
                key -> known.entrySet().stream()
                        .filter(e -> e.getValue().isConnected())
                        .filter(e -> e.getValue().resources().contains(key))
                        .map(Map.Entry::getKey)
                        .toList());
    }

    private void markLost(InstanceId instance) {
        known.computeIfPresent(
                instance,
                (id, found) -> found.isConnected()
                        ? new Instance(
                                found.caller(),
                                found.name(),
                                found.resources(),
                                found.secondInstanceResources(),
                                true,
                                true,
                                found.leaseEndNanos())
                        : null);
    }

    /** Prints every field. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("Instances[");
        known.forEach((id, instance) ->
                text.append("\n  instance ").append(id).append('=').append(instance));
        return text.append(']').toString();
    }
}
