package dev.assent.protocol.initiator;

import dev.assent.api.AbortReason;
import dev.assent.api.BranchId;
import dev.assent.api.RollbackReason;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.CallCounts.BranchCalls;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The report in a call's response about all work at and below the callee: the enlisted branches, the number of calls in
 * each, and whether the transaction is rollback-only. Without it, a call whose response was lost, or that a transport
 * retry ran again elsewhere, could silently commit half a transaction.
 *
 * @param callCounts the call counts of the branches at or below the callee
 * @param rollbackOnlyReason the human-readable reason that the transaction must not commit, if any; truncated to
 *     {@value #MAX_REASON_LENGTH} characters
 * @param abortReason the reason code that belongs to {@code rollbackOnlyReason}; CALL_FAILED if there is no specific one
 */
public record CallReport(CallCounts callCounts, Optional<String> rollbackOnlyReason, AbortReason abortReason) {
    /** The maximum length of the text form, in bytes. It must fit in the 8 KiB that gRPC allows for all trailers. */
    public static final int MAX_BYTES = 7_000;

    /** The maximum length of a reason, in characters. */
    public static final int MAX_REASON_LENGTH = 200;

    /** The maximum call count of one branch. */
    static final int MAX_CALLS = 999_999_999;

    private static final String VERSION = "1";
    private static final String UNRESERVED = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789 .:'()/_-";

    /** The complete report of a call that used no branch. */
    public static final CallReport EMPTY = new CallReport(new CallCounts(List.of(), true), Optional.empty());

    public CallReport {
        rollbackOnlyReason = rollbackOnlyReason.map(CallReport::truncate);
    }

    /** Creates a report without a specific reason code. */
    public CallReport(CallCounts callCounts, Optional<String> rollbackOnlyReason) {
        this(callCounts, rollbackOnlyReason, AbortReason.CALL_FAILED);
    }

    /** Returns the report of a call that prevents the commit, whose branches therefore need not be listed. */
    public static CallReport ofFailure(RollbackReason reason) {
        return new CallReport(new CallCounts(List.of(), false), Optional.of(reason.detail()), reason.abortReason());
    }

    /** Returns the rollback-only reason as the caller records it, or empty. */
    public Optional<RollbackReason> reasonForCaller() {
        return rollbackOnlyReason.map(detail -> RollbackReason.of(RollbackReason.Kind.REPORTED_BY_CALLEE, detail)
                .withAbortReason(abortReason));
    }

    /**
     * Encodes the report as ASCII for a header or trailer. An oversized report is replaced by a rollback-only one,
     * because a truncated report would be mistaken for a complete one.
     */
    public String encode() {
        String text = write();
        return text.length() <= MAX_BYTES
                ? text
                : new CallReport(
                                new CallCounts(List.of(), false),
                                Optional.of("the call used too many branches to report in its response"))
                        .write();
    }

    private String write() {
        StringBuilder text = new StringBuilder(VERSION)
                .append(';')
                .append(callCounts.isComplete() ? 'c' : 'i')
                .append(';');
        String separator = "";
        for (BranchCalls calls : callCounts.branches()) {
            text.append(separator).append(calls.branch()).append('=').append(calls.calls());
            separator = ",";
        }
        text.append(';');
        rollbackOnlyReason.ifPresent(reason -> text.append('!').append(escape(reason)));
        if (abortReason != AbortReason.CALL_FAILED) {
            text.append(';').append(abortReason.name());
        }
        return text.toString();
    }

    /**
     * Parses the output of {@link #encode()} from an untrusted callee. Ignores trailing parts, which a later release
     * may add, so anything that a caller must not miss belongs in the rollback-only reason.
     *
     * @throws IllegalArgumentException if the text is not a valid report
     */
    public static CallReport parse(String text) {
        String[] parts = text.length() > MAX_BYTES ? new String[0] : text.split(";", -1);
        boolean isWellFormed = parts.length >= 4
                && parts[0].equals(VERSION)
                && (parts[1].equals("c") || parts[1].equals("i"))
                && (parts[3].isEmpty() || parts[3].startsWith("!"));
        if (!isWellFormed) {
            throw new IllegalArgumentException("not a call report of version " + VERSION + ", or too long");
        }
        List<BranchCalls> branches = new ArrayList<>();
        if (!parts[2].isEmpty()) {
            for (String entry : parts[2].split(",", -1)) {
                branches.add(parseCalls(entry));
            }
        }
        Optional<String> rollbackOnlyReason =
                parts[3].isEmpty() ? Optional.empty() : Optional.of(unescape(parts[3].substring(1)));
        // A reason code that only a later release knows still prevents the commit.
        // So does OPERATOR, which no service may give: the coordinator would deny the caller's rollback.
        AbortReason abortReason = Arrays.stream(AbortReason.values())
                .filter(known -> known != AbortReason.OPERATOR)
                .filter(known -> parts.length > 4 && known.name().equals(parts[4]))
                .findFirst()
                .orElse(AbortReason.CALL_FAILED);
        return new CallReport(new CallCounts(branches, parts[1].equals("c")), rollbackOnlyReason, abortReason);
    }

    private static BranchCalls parseCalls(String entry) {
        int equals = entry.indexOf('=');
        if (equals < 0) {
            throw new IllegalArgumentException("a branch in a call report must have the form <branch>=<calls>");
        }
        String digits = entry.substring(equals + 1);
        boolean isCanonical = digits.length() >= 1
                && digits.length() <= 9
                && digits.charAt(0) != '0'
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        if (!isCanonical) {
            throw new IllegalArgumentException("a call count in a call report must be from 1 to 999999999");
        }
        return new BranchCalls(BranchId.parse(entry.substring(0, equals)), Integer.parseInt(digits));
    }

    private static String escape(String reason) {
        StringBuilder escaped = new StringBuilder();
        for (byte b : reason.getBytes(StandardCharsets.UTF_8)) {
            if (UNRESERVED.indexOf(b) >= 0) {
                escaped.append((char) b);
            } else {
                escaped.append('%')
                        .append(Character.forDigit((b >> 4) & 0xF, 16))
                        .append(Character.forDigit(b & 0xF, 16));
            }
        }
        return escaped.toString();
    }

    private static String unescape(String escaped) {
        byte[] bytes = new byte[escaped.length()];
        int length = 0;
        for (int i = 0; i < escaped.length(); i++) {
            char c = escaped.charAt(i);
            if (c == '%' && i + 2 < escaped.length()) {
                int high = Character.digit(escaped.charAt(i + 1), 16);
                int low = Character.digit(escaped.charAt(i + 2), 16);
                bytes[length++] = high < 0 || low < 0 ? (byte) '?' : (byte) (high << 4 | low);
                i += 2;
            } else {
                bytes[length++] = c >= ' ' && c < 127 ? (byte) c : (byte) '?';
            }
        }
        return new String(bytes, 0, length, StandardCharsets.UTF_8);
    }

    private static String truncate(String reason) {
        return reason.length() <= MAX_REASON_LENGTH ? reason : reason.substring(0, MAX_REASON_LENGTH - 1) + "…";
    }
}
