package dev.assent.protocol.rpc;

import dev.assent.api.TransactionId;
import java.util.HexFormat;

/**
 * A secret from which join tokens derive. Transaction IDs can be guessed, so a branch enlists only with the token.
 *
 * <p>A leader derives a key for each ID range from its own secret and sends it with the lease. The initiator then
 * computes tokens without a message. Both steps use SipHash-2-4 (Aumasson and Bernstein, 2012) over two 64-bit words.
 * No key is replicated, because a transaction accepts branches only in the term in which it began.
 */
public record JoinKey(long low, long high) {
    /** The key of a node without TLS. Its tokens are 0, which is never sent. */
    public static final JoinKey NONE = new JoinKey(0, 0);

    private static final int TOKEN_DIGITS = 16;

    /** Derives the key of an ID range from a leader's secret. */
    public JoinKey ofRange(IdRange range) {
        return isNone()
                ? NONE
                : new JoinKey(hash(range.term(), 2 * range.number()), hash(range.term(), 2 * range.number() + 1));
    }

    /** Returns the token of a transaction in the range of this key. */
    public long tokenOf(TransactionId xid) {
        return isNone() ? 0 : hash(xid.term(), xid.seq());
    }

    /** Returns a token as it appears in a header: 16 hexadecimal digits. */
    public static String format(long token) {
        return HexFormat.of().toHexDigits(token);
    }

    /**
     * Parses the result of {@link #format}.
     *
     * @throws IllegalArgumentException if the text is malformed; the message does not quote it
     */
    public static long parse(String token) {
        if (token.length() != TOKEN_DIGITS || !token.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException("the join token must have 16 hexadecimal digits");
        }
        return HexFormat.fromHexDigitsToLong(token);
    }

    /** Returns whether this is the key of a node without TLS. */
    public boolean isNone() {
        return low == 0 && high == 0;
    }

    /** Returns SipHash-2-4 of the 16 bytes that are the two words in little-endian order. */
    long hash(long first, long second) {
        long[] v = {
            low ^ 0x736f6d6570736575L, high ^ 0x646f72616e646f6dL, low ^ 0x6c7967656e657261L, high ^ 0x7465646279746573L
        };
        absorb(v, first);
        absorb(v, second);
        absorb(v, 16L << 56);
        v[2] ^= 0xff;
        mix(v, 4);
        return v[0] ^ v[1] ^ v[2] ^ v[3];
    }

    private static void absorb(long[] v, long word) {
        v[3] ^= word;
        mix(v, 2);
        v[0] ^= word;
    }

    private static void mix(long[] v, int rounds) {
        for (int i = 0; i < rounds; i++) {
            v[0] += v[1];
            v[2] += v[3];
            v[1] = Long.rotateLeft(v[1], 13) ^ v[0];
            v[3] = Long.rotateLeft(v[3], 16) ^ v[2];
            v[0] = Long.rotateLeft(v[0], 32);
            v[2] += v[1];
            v[0] += v[3];
            v[1] = Long.rotateLeft(v[1], 17) ^ v[2];
            v[3] = Long.rotateLeft(v[3], 21) ^ v[0];
            v[2] = Long.rotateLeft(v[2], 32);
        }
    }

    /** Omits the secret. */
    @Override
    public String toString() {
        return "JoinKey";
    }
}
