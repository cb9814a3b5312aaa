package dev.assent.sdk.internal.threephase;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.Decision;
import dev.assent.protocol.threephase.AcceptorAddresses;
import dev.assent.protocol.threephase.AcceptorState;
import dev.assent.protocol.threephase.AcceptorState.Decided;
import dev.assent.protocol.threephase.AcceptorState.Refused;
import dev.assent.protocol.threephase.AcceptorState.Undecided;
import dev.assent.protocol.threephase.Proposal;
import dev.assent.protocol.threephase.Ticket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Encodes an acceptor row as human-readable lines for the database. Equal rows have equal bytes, so comparing the
 * bytes detects a change.
 *
 * <pre>
 * UNDECIDED 7 COMMIT@0                            or COMMIT, ABORT, REFUSED
 * -                                               or READ_ONLY
 * orders-db.7c2p4m9q1z5t.4 stock-db.x1y2…         the acceptors
 * orders-db 0a1b… 10.0.0.7:7300 10.0.0.8:7300     for each resource: ticket and addresses
 * = orders-db spiffe://shop/service/orders        with TLS, the identities that may speak for the resource
 * + orders-db 10.0.0.9:7300                       the address of the latest caller
 * </pre>
 */
final class AcceptorRowCodec {
    private static final String UNDECIDED = "UNDECIDED";
    private static final String REFUSED = "REFUSED";
    private static final String READ_ONLY = "READ_ONLY";
    private static final String NONE = "-";
    private static final String CALLER = "+ ";
    private static final String IDENTITIES = "= ";
    private static final int PEERS_FROM = 3;

    private AcceptorRowCodec() {}

    /**
     * Encodes a row.
     *
     * @throws IllegalArgumentException if the row is absent
     */
    static byte[] encode(AcceptorRow row) {
        List<String> lines = new ArrayList<>();
        lines.add(words(row.state()));
        lines.add(row.isReadOnly() ? READ_ONLY : NONE);
        lines.add(row.acceptors().stream().map(BranchId::toString).collect(Collectors.joining(" ")));
        row.peers().byResource().forEach((resource, servers) -> {
            List<String> words =
                    new ArrayList<>(List.of(resource.value(), servers.ticket().hex()));
            // Omit malformed addresses, which cannot be dialed and would corrupt the row when it is parsed.
            servers.addresses().stream().filter(AcceptorRowCodec::isPlain).forEach(words::add);
            lines.add(String.join(" ", words));
            if (!servers.identities().isEmpty()) {
                lines.add(IDENTITIES + resource + " " + String.join(" ", servers.identities()));
            }
        });
        row.callers().forEach((resource, address) -> {
            if (isPlain(address)) {
                lines.add(CALLER + resource + " " + address);
            }
        });
        return String.join("\n", lines).getBytes(StandardCharsets.US_ASCII);
    }

    private static boolean isPlain(String address) {
        return address.chars().allMatch(c -> c > ' ' && c <= '~');
    }

    private static String words(AcceptorState state) {
        if (state instanceof Undecided undecided) {
            String accepted = undecided
                    .accepted()
                    .map(proposal -> proposal.value() + "@" + proposal.ballot())
                    .orElse(NONE);
            return UNDECIDED + " " + undecided.promised() + " " + accepted;
        } else if (state instanceof Decided decided) {
            return decided.value().name();
        } else if (state instanceof Refused) {
            return REFUSED;
        }
        throw new IllegalArgumentException("Cannot encode an absent acceptor row.");
    }

    /**
     * Decodes a row.
     *
     * @throws IllegalArgumentException if the bytes are not a valid row
     */
    static AcceptorRow decode(byte[] bytes) {
        String text = new String(bytes, StandardCharsets.US_ASCII);
        List<String> lines = Arrays.asList(text.split("\n", -1));
        if (lines.size() < PEERS_FROM) {
            throw new IllegalArgumentException("Not a valid acceptor row: '" + text + "'");
        }
        List<BranchId> acceptors =
                words(lines.get(2)).stream().map(BranchId::parse).toList();
        return new AcceptorRow(
                state(words(lines.get(0)), acceptors),
                lines.get(1).equals(READ_ONLY),
                acceptors,
                peers(lines.subList(PEERS_FROM, lines.size())),
                callers(lines.subList(PEERS_FROM, lines.size())));
    }

    private static List<String> words(String line) {
        return line.isEmpty() ? List.of() : Arrays.asList(line.split(" "));
    }

    private static AcceptorState state(List<String> words, List<BranchId> acceptors) {
        return switch (words.get(0)) {
            case UNDECIDED -> new Undecided(acceptors, Long.parseLong(words.get(1)), accepted(words.get(2)));
            case REFUSED -> AcceptorState.REFUSED;
            default -> new Decided(Decision.valueOf(words.get(0)));
        };
    }

    private static Optional<Proposal> accepted(String word) {
        if (word.equals(NONE)) {
            return Optional.empty();
        }
        int at = word.indexOf('@');
        return Optional.of(
                new Proposal(Long.parseLong(word.substring(at + 1)), Decision.valueOf(word.substring(0, at))));
    }

    private static AcceptorAddresses peers(List<String> lines) {
        TreeMap<ResourceName, AcceptorAddresses.Servers> byResource = new TreeMap<>();
        for (String line : lines) {
            List<String> words = words(line);
            if (line.startsWith(IDENTITIES)) {
                byResource.computeIfPresent(
                        new ResourceName(words.get(1)),
                        (resource, servers) -> new AcceptorAddresses.Servers(
                                servers.addresses(), servers.ticket(), words.subList(2, words.size())));
            } else if (!line.startsWith(CALLER)) {
                AcceptorAddresses.Servers servers =
                        new AcceptorAddresses.Servers(words.subList(2, words.size()), new Ticket(words.get(1)));
                byResource.put(new ResourceName(words.get(0)), servers);
            }
        }
        return byResource.isEmpty() ? AcceptorAddresses.UNKNOWN : new AcceptorAddresses(byResource);
    }

    private static TreeMap<ResourceName, String> callers(List<String> lines) {
        TreeMap<ResourceName, String> callers = new TreeMap<>();
        for (String line : lines) {
            if (line.startsWith(CALLER)) {
                List<String> words = words(line);
                callers.put(new ResourceName(words.get(1)), words.get(2));
            }
        }
        return callers;
    }
}
