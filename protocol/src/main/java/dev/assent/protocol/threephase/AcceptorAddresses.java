package dev.assent.protocol.threephase;

import dev.assent.api.ResourceName;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The addresses at which a transaction's acceptors reach each other without a coordinator. Any instance of a resource
 * can answer for all its branches, because the acceptor rows are in their shared database.
 *
 * @param byResource the servers of each resource that has an acceptor, if known
 */
public record AcceptorAddresses(SortedMap<ResourceName, Servers> byResource) {
    /**
     * The maximum number of addresses per resource. So many instances rarely fail together, and 256 resources still fit
     * in one message.
     */
    public static final int MAX_ADDRESSES = 8;

    /** The maximum length of an address: a host name of 255 characters, a colon and a port. */
    public static final int MAX_ADDRESS_LENGTH = 261;

    private static final Pattern ADDRESS = Pattern.compile("(?:\\[[^\\]\\s]+]|[^:\\[\\]\\s/]+):([0-9]{1,5})");
    private static final Pattern IDENTITY = Pattern.compile("[!-~]{1,255}");
    private static final int MAX_PORT = 65_535;

    /** No addresses are known. */
    public static final AcceptorAddresses UNKNOWN = new AcceptorAddresses(Collections.emptySortedMap());

    public AcceptorAddresses {
        byResource = Collections.unmodifiableSortedMap(new TreeMap<>(byResource));
    }

    /**
     * Validates and returns the address.
     *
     * @throws IllegalArgumentException if it is not {@code host:port}, with an IPv6 address in brackets
     */
    public static String checkedAddress(String address) {
        Matcher form = ADDRESS.matcher(address.length() > MAX_ADDRESS_LENGTH ? "" : address);
        int port = form.matches() ? Integer.parseInt(form.group(1)) : 0;
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("a peer's address must be <host>:<port> of at most " + MAX_ADDRESS_LENGTH
                    + " characters, with a port from 1 to " + MAX_PORT);
        }
        return address;
    }

    /** Returns the servers of the resource, if known. */
    public Optional<Servers> of(ResourceName resource) {
        return Optional.ofNullable(byResource.get(resource));
    }

    /** Merges newer information. A resource without new addresses keeps its old ones, which may still be valid. */
    public AcceptorAddresses with(AcceptorAddresses newer) {
        SortedMap<ResourceName, Servers> all = new TreeMap<>(byResource);
        newer.byResource.forEach((resource, servers) -> all.merge(resource, servers, Servers::with));
        return new AcceptorAddresses(all);
    }

    /**
     * The instances of one resource.
     *
     * @param addresses {@code host:port} of each instance; empty if they have no open port
     * @param ticket the ticket to present to them
     * @param identities the certificate identities that may speak for the resource; empty if the cluster has no TLS
     */
    public record Servers(List<String> addresses, Ticket ticket, List<String> identities) {
        /** Creates the servers of a cluster without TLS. */
        public Servers(List<String> addresses, Ticket ticket) {
            this(addresses, ticket, List.of());
        }

        public Servers {
            identities = List.copyOf(identities);
            if (identities.size() > MAX_ADDRESSES || !identities.stream().allMatch(IDENTITY.asMatchPredicate())) {
                throw new IllegalArgumentException("a resource has at most " + MAX_ADDRESSES
                        + " identities, each of at most 255 printable characters without spaces");
            }
            addresses = List.copyOf(addresses);
            if (addresses.size() > MAX_ADDRESSES) {
                throw new IllegalArgumentException(
                        "a resource has at most " + MAX_ADDRESSES + " addresses, not " + addresses.size());
            }
            addresses.forEach(AcceptorAddresses::checkedAddress);
        }

        private Servers with(Servers newer) {
            return newer.addresses.isEmpty() ? new Servers(addresses, newer.ticket, identities) : newer;
        }
    }
}
