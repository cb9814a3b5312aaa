package dev.assent.sdk.internal.session;

import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.TicketKey;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The identity that a participant presents to the nodes.
 *
 * @param instance this incarnation of the process
 * @param nonce the secret that proves the instance ID; a node without TLS ignores it
 * @param name stable across restarts; at most 64 characters of a-z, 0-9 and inner dashes; empty if it has none
 * @param resources the resources that it serves, at most {@value #MAX_RESOURCES}
 * @param cluster the cluster that it belongs to; if empty, the first cluster that sends a welcome
 * @param software the human-readable library name and version
 * @param peerAddress the {@code host:port} at which 3PC peers reach this process; empty if there is none
 * @param ticketKeys the ticket key of each resource that takes part in three-phase commit
 * @param secondInstanceResources the resources that it may share with another instance within one transaction
 */
public record SessionIdentity(
        InstanceId instance,
        String nonce,
        String name,
        List<ResourceName> resources,
        Optional<ClusterId> cluster,
        String software,
        String peerAddress,
        Map<ResourceName, TicketKey> ticketKeys,
        List<ResourceName> secondInstanceResources) {
    /** The maximum number of resources per process. */
    public static final int MAX_RESOURCES = 64;

    private static final Pattern NAME = Pattern.compile("([a-z0-9]([a-z0-9-]{0,62}[a-z0-9])?)?");
    private static final int MAX_SOFTWARE_LENGTH = 100;

    public SessionIdentity {
        resources = List.copyOf(resources);
        ticketKeys = Map.copyOf(ticketKeys);
        secondInstanceResources = List.copyOf(secondInstanceResources);
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "name must be at most 64 characters of a-z, 0-9 and dashes between them: '" + name + "'");
        }
        if (resources.size() > MAX_RESOURCES) {
            throw new IllegalArgumentException(
                    "a process serves at most " + MAX_RESOURCES + " resources, not " + resources.size());
        }
        if (software.length() > MAX_SOFTWARE_LENGTH) {
            throw new IllegalArgumentException("software must have at most " + MAX_SOFTWARE_LENGTH + " characters");
        }
        if (!peerAddress.isEmpty()) {
            AcceptorAddresses.checkedAddress(peerAddress);
        }
    }

    /** Creates the identity of a process without TLS and without a 3PC peer address. */
    public SessionIdentity(
            InstanceId instance,
            String name,
            List<ResourceName> resources,
            Optional<ClusterId> cluster,
            String software) {
        this(instance, "", name, resources, cluster, software, "", Map.of(), List.of());
    }

    /** Omits the nonce. */
    @Override
    public String toString() {
        return "SessionIdentity[" + instance + "]";
    }
}
