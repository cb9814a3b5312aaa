package dev.assent.coordinator.session;

import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.proto.tls.CertificateIdentity;
import dev.assent.proto.v1.Hello;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.TicketKey;
import io.grpc.Status.Code;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The result of validating a participant's hello message. */
sealed interface Handshake {
    /** The oldest wire protocol version that this node supports. */
    int OLDEST_VERSION = 1;

    int NEWEST_VERSION = 1;

    int MAX_RESOURCES = 64;
    Pattern NAME = Pattern.compile("[a-z0-9]([a-z0-9-]{0,62}[a-z0-9])?");

    /**
     * The instance is accepted.
     *
     * @param version the negotiated protocol version
     * @param name the instance's stable name
     * @param peer the instance as a 3PC peer
     */
    record Accepted(
            int version,
            InstanceId instance,
            String name,
            List<ResourceName> resources,
            List<ResourceName> secondInstanceResources,
            PeerDirectory.Peer peer)
            implements Handshake {}

    /** The instance is refused. */
    record Refused(StreamRefusal refusal) implements Handshake {}

    static Handshake of(Hello hello, ClusterId cluster, Caller caller) {
        int oldest = hello.getOldestVersion();
        int newest = hello.getNewestVersion();
        if (oldest < 1 || newest < oldest) {
            return invalid("oldest_version and newest_version must form a range that starts at 1 or higher");
        }
        if (oldest > NEWEST_VERSION || newest < OLDEST_VERSION) {
            return refused(
                    "UNSUPPORTED_VERSION",
                    "the participant supports protocol versions " + oldest + " to " + newest
                            + ", but this node supports " + OLDEST_VERSION + " to " + NEWEST_VERSION);
        }
        try {
            if (!hello.getCluster().isEmpty()
                    && !ClusterId.parse(hello.getCluster()).equals(cluster)) {
                return refused(
                        "FOREIGN",
                        "the participant belongs to cluster " + hello.getCluster() + ", but this node belongs to "
                                + cluster);
            }
            InstanceId instance = new InstanceId(hello.getInstance());
            if (!caller.identity().isAnonymous() && !isProved(hello, caller)) {
                return denied("the nonce does not prove instance " + instance + " for " + caller.identity()
                        + ". If the certificate's identity has changed, restart the service");
            }
            for (ResourceName resource : resources(hello.getResourcesList())) {
                if (!caller.mayServe(resource)) {
                    return denied(caller.identity() + " may not serve resource '" + resource
                            + "'. Add the resource to its 'serves' list in the access file");
                }
            }
            return new Accepted(
                    Math.min(newest, NEWEST_VERSION),
                    instance,
                    name(hello, instance),
                    resources(hello.getResourcesList()),
                    resources(hello.getSecondInstanceResourcesList()),
                    peer(
                            hello,
                            caller.identity().isAnonymous()
                                    ? ""
                                    : caller.identity().name()));
        } catch (IllegalArgumentException malformed) {
            return invalid(malformed.getMessage());
        }
    }

    private static boolean isProved(Hello hello, Caller caller) {
        String nonce = hello.getNonce();
        return nonce.length() >= 16
                && nonce.length() <= 64
                && CertificateIdentity.instanceId(caller.identity().name(), nonce)
                        .equals(hello.getInstance());
    }

    private static Handshake denied(String text) {
        return new Refused(StreamRefusal.denied(text));
    }

    private static String name(Hello hello, InstanceId instance) {
        if (hello.getName().isEmpty()) {
            return instance.incarnation();
        }
        if (!NAME.matcher(hello.getName()).matches()) {
            throw new IllegalArgumentException("name must be at most 64 characters of a-z, 0-9 and inner dashes");
        }
        return hello.getName();
    }

    private static List<ResourceName> resources(List<String> names) {
        if (names.size() > MAX_RESOURCES) {
            throw new IllegalArgumentException("resources must be at most " + MAX_RESOURCES + ", not " + names.size());
        }
        Set<ResourceName> resources = new LinkedHashSet<>();
        names.forEach(resource -> resources.add(new ResourceName(resource)));
        return List.copyOf(resources);
    }

    private static PeerDirectory.Peer peer(Hello hello, String identity) {
        Map<ResourceName, TicketKey> keys = new HashMap<>();
        // Only these resources are authorized. A key for any other would make the instance a peer of that resource.
        for (String resource : hello.getResourcesList()) {
            if (hello.containsTicketKeys(resource)) {
                keys.put(
                        new ResourceName(resource),
                        new TicketKey(hello.getTicketKeysOrThrow(resource).toByteArray()));
            }
        }
        String address = hello.getPeerAddress();
        return new PeerDirectory.Peer(
                address.isEmpty() ? "" : AcceptorAddresses.checkedAddress(address), identity, keys);
    }

    private static Handshake invalid(@Nullable String problem) {
        return new Refused(StreamRefusal.invalid("hello: " + problem));
    }

    private static Handshake refused(String reason, String text) {
        return new Refused(new StreamRefusal(Code.FAILED_PRECONDITION, reason, text));
    }
}
