package dev.assent.sdk.internal.context;

import dev.assent.api.TransactionId;
import dev.assent.protocol.DatabaseError;
import dev.assent.protocol.rpc.JoinKey;
import dev.assent.sdk.http.HeaderValues;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The headers that propagate a transaction on gRPC and HTTP calls.
 *
 * @param xid the transaction
 * @param call the path of the call within the transaction
 * @param remaining the rest of the transaction's timeout when the call was sent
 * @param isAttempt whether the callee should undo its work if it fails
 * @param isThreePhase whether the transaction uses 3PC, in which no branch may vote early
 * @param token the join token, which lets the callee enlist; 0 without TLS. It must never be logged
 */
public record TransactionHeaders(
        TransactionId xid, long token, String call, Duration remaining, boolean isAttempt, boolean isThreePhase) {
    public static final String XID = "assent-xid";
    static final String TOKEN = "assent-token";
    static final String CALL = "assent-call";
    static final String REMAINING_MILLIS = "assent-remaining-millis";
    static final String ATTEMPT = "assent-attempt";
    static final String THREE_PHASE = "assent-by-branches";

    /** Optional request header: the span of the call, in the format of W3C {@code traceparent}. */
    public static final String TRACE = "assent-trace";

    /** The names of all request headers. */
    public static final List<String> REQUEST_HEADERS =
            List.of(XID, TOKEN, CALL, REMAINING_MILLIS, ATTEMPT, THREE_PHASE, TRACE);

    /** Response header: the call report, which lists the branches that the call used. */
    public static final String REPORT = "assent-report";

    /** Response header of a failed call: whether all its work in the transaction was undone. */
    public static final String UNDONE = "assent-undone";

    /** Response header of a failed call: the database error that caused the failure. */
    public static final String DATABASE_ERROR = "assent-database-error";

    /**
     * Response header of a call that failed although its status reports success. The value is the call's path, so that a
     * copy in the response of another call has no effect.
     */
    public static final String FAILED = "assent-failed";

    /** The names of all response headers. */
    public static final List<String> RESPONSE_HEADERS = List.of(REPORT, UNDONE, DATABASE_ERROR, FAILED);

    /** The value of a flag header that is set. */
    public static final String YES = "1";

    /** The value that overrides a flag header copied from another response. */
    public static final String NO = "0";

    private static final int MAX_DIGITS = 9;
    private static final Pattern STATE = Pattern.compile("[0-9A-Za-z]{1,5}");
    private static final Pattern ERROR = Pattern.compile("([0-9A-Za-z]{0,5});(-?[0-9]{1,9});([tp])");

    /** Returns the request headers by name. */
    public Map<String, String> encode() {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put(XID, xid.toString());
        if (token != 0) {
            headers.put(TOKEN, JoinKey.format(token));
        }
        headers.put(CALL, call);
        headers.put(REMAINING_MILLIS, Long.toString(Math.max(1, remaining.toMillis())));
        if (isAttempt) {
            headers.put(ATTEMPT, YES);
        }
        if (isThreePhase) {
            headers.put(THREE_PHASE, YES);
        }
        return headers;
    }

    /** Encodes a database error, so that the caller can decide whether to retry. */
    public static String encode(DatabaseError error) {
        String state = STATE.matcher(error.sqlState()).matches() ? error.sqlState() : "";
        return state + ";" + error.vendorCode() + ";" + (error.isTransient() ? "t" : "p");
    }

    /** Parses the database error in an untrusted response. Returns empty if the header is absent or malformed. */
    public static Optional<DatabaseError> error(HeaderValues response) {
        List<String> values = response.get(DATABASE_ERROR);
        Matcher matcher = ERROR.matcher(values == null || values.isEmpty() ? "" : values.get(0));
        return matcher.matches()
                ? Optional.of(new DatabaseError(
                        matcher.group(1),
                        Integer.parseInt(matcher.group(2)),
                        matcher.group(3).equals("t")))
                : Optional.empty();
    }

    /**
     * Parses the headers of an untrusted request.
     *
     * @return empty if the call belongs to no transaction
     * @throws IllegalArgumentException if the headers are malformed
     */
    public static Optional<TransactionHeaders> read(HeaderValues request) {
        String xid = single(request, XID);
        String call = single(request, CALL);
        String millis = single(request, REMAINING_MILLIS);
        if (xid == null && call == null && millis == null) {
            return Optional.empty();
        }
        if (xid == null || call == null || millis == null) {
            throw new IllegalArgumentException(
                    "a transactional call must carry assent-xid, assent-call and assent-remaining-millis");
        }
        if (!CallPath.isValid(call)) {
            throw new IllegalArgumentException(
                    "assent-call must be numbers joined by dots, at most " + CallPath.MAX_LENGTH + " characters");
        }
        if (millis.isEmpty() || millis.length() > MAX_DIGITS || !millis.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw new IllegalArgumentException("assent-remaining-millis must be a number of milliseconds");
        }
        String attempt = single(request, ATTEMPT);
        if (attempt != null && !attempt.equals(YES)) {
            throw new IllegalArgumentException("assent-attempt must be 1 or absent");
        }
        String token = single(request, TOKEN);
        return Optional.of(new TransactionHeaders(
                TransactionId.parse(xid),
                token == null ? 0 : JoinKey.parse(token),
                call,
                Duration.ofMillis(Long.parseLong(millis)),
                attempt != null,
                single(request, THREE_PHASE) != null));
    }

    /**
     * Returns the value of an untrusted header, or null if it is absent.
     *
     * @throws IllegalArgumentException if the header has several values
     */
    public static @Nullable String single(HeaderValues headers, String name) {
        List<String> values = headers.get(name);
        if (values == null || values.isEmpty()) {
            return null;
        }
        if (values.size() > 1) {
            throw new IllegalArgumentException("header " + name + " is given twice");
        }
        return values.get(0);
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return "TransactionHeaders[xid=" + xid + ", call=" + call + "]";
    }
}
