package dev.assent.protocol.threephase;

import dev.assent.api.BranchId;
import dev.assent.api.TransactionId;
import java.nio.charset.StandardCharsets;
import java.security.InvalidKeyException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Creates and verifies the tickets of one resource: HMAC-SHA-256 (RFC 2104) over the xid and its acceptors. The key is
 * random and is stored in the resource's database. The resource's instances send it to the nodes. The shard's leader
 * creates tickets, and the instances verify them. Immutable.
 */
public final class TicketKey {
    /** The size of a key, in bytes. */
    public static final int SIZE = 32;

    private static final String ALGORITHM = "HmacSHA256";

    private final SecretKeySpec key;

    /**
     * Creates a key from secret bytes.
     *
     * @throws IllegalArgumentException unless there are exactly {@value #SIZE} bytes
     */
    public TicketKey(byte[] secret) {
        if (secret.length != SIZE) {
            throw new IllegalArgumentException("a ticket key must have " + SIZE + " bytes");
        }
        this.key = new SecretKeySpec(secret, ALGORITHM);
    }

    /** Returns the secret as a new array. */
    public byte[] bytes() {
        return key.getEncoded();
    }

    /** Returns the ticket for the acceptors of this transaction. */
    public Ticket ticket(TransactionId xid, List<BranchId> acceptors) {
        String branches = acceptors.stream().map(BranchId::toString).collect(Collectors.joining(","));
        return Ticket.of(digest(xid + "/" + branches));
    }

    /** Verifies a ticket in constant time. */
    public boolean isValid(Ticket presented, TransactionId xid, List<BranchId> acceptors) {
        return MessageDigest.isEqual(presented.bytes(), ticket(xid, acceptors).bytes());
    }

    private byte[] digest(String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return mac.doFinal(text.getBytes(StandardCharsets.US_ASCII));
        } catch (NoSuchAlgorithmException | InvalidKeyException e) {
            throw new AssertionError("every Java platform has " + ALGORITHM, e);
        }
    }
}
