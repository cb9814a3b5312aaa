package dev.assent.spring.web;

import dev.assent.sdk.Assent;
import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.http.OutgoingCall;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.util.PatternMatchUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Applies the rules that all HTTP clients share. Looks up its beans on first use, because post-processors and clients are
 * created before them. Thread-safe.
 */
final class HttpCalls {
    static final String XID_HEADER = "assent-xid";

    private static final String HEADER_PREFIX = "assent-";
    private static final int FIRST_ERROR_STATUS = 400;

    private final Supplier<Assent> assent;
    private final Supplier<AssentHttpProperties> properties;

    HttpCalls(BeanFactory beans) {
        this.assent = SingletonSupplier.of(() -> beans.getBean(Assent.class));
        this.properties = SingletonSupplier.of(() -> beans.getBean(AssentHttpProperties.class));
    }

    /**
     * Starts a call in the current thread's transaction.
     *
     * @param acceptsNotFound whether the client is configured to treat status 404 as an answer
     * @return empty if the host is excluded
     */
    Optional<OutgoingCall> start(String method, URI uri, boolean acceptsNotFound) {
        if (isExcluded(uri)) {
            return Optional.empty();
        }
        Set<Integer> accepted = new HashSet<>();
        // For any other method, an accepted error would let the transaction commit without a change that it asked for.
        if (method.equals("GET") || method.equals("HEAD")) {
            accepted.addAll(properties.get().acceptedStatuses());
            if (acceptsNotFound) {
                accepted.add(HttpStatus.NOT_FOUND.value());
            }
        }
        return Optional.of(assent.get().frameworkSupport().outgoingCall(method, uri, accepted));
    }

    private boolean isExcluded(URI uri) {
        // URI.getHost() is null for a name with an underscore.
        String authority = Objects.requireNonNullElse(uri.getRawAuthority(), "");
        String hostAndPort = authority.substring(authority.indexOf('@') + 1).toLowerCase(Locale.ROOT);
        String host = hostAndPort.replaceFirst(":[0-9]*$", "");
        return properties.get().excludeHosts().stream()
                .map(pattern -> pattern.toLowerCase(Locale.ROOT))
                .anyMatch(pattern -> PatternMatchUtils.simpleMatch(pattern, host)
                        || PatternMatchUtils.simpleMatch(pattern, hostAndPort));
    }

    /** Returns whether a response with this status can count as a success, so that its body must arrive completely. */
    static boolean needsBody(int status) {
        return status < FIRST_ERROR_STATUS;
    }

    int maxResponseBytes() {
        return (int) properties.get().maxResponseSize().toBytes();
    }

    /** Reads a whole response body, so that it cannot turn out to be truncated after its call has counted as successful. */
    byte[] read(String method, int status, HeaderValues headers, InputStream body) throws IOException {
        int limit = maxResponseBytes();
        byte[] bytes = body.readNBytes(limit + 1);
        if (bytes.length > limit) {
            throw new IOException("Cannot read a response of more than " + limit
                    + " bytes in a global transaction. Raise assent.http.max-response-size, or make the call outside"
                    + " the transaction.");
        }
        // The JDK's HttpURLConnection reports a truncated body as a normal end of the stream.
        boolean isLengthExact = !method.equals("HEAD")
                && status != HttpStatus.NOT_MODIFIED.value()
                && first(headers, HttpHeaders.CONTENT_ENCODING).isEmpty();
        String length = first(headers, HttpHeaders.CONTENT_LENGTH);
        if (isLengthExact && length.matches("[0-9]{1,18}") && bytes.length < Long.parseLong(length)) {
            throw new EOFException("The response ended after " + bytes.length + " of " + length + " bytes.");
        }
        return bytes;
    }

    private static String first(HeaderValues headers, String name) {
        List<String> values = headers.get(name);
        return values == null || values.isEmpty() ? "" : values.get(0);
    }

    static boolean isTransactionHeader(String name) {
        return name.regionMatches(true, 0, HEADER_PREFIX, 0, HEADER_PREFIX.length());
    }

    // The next two methods avoid HttpHeaders.get and remove, whose signatures differ between Spring Framework 6 and 7.

    /** Sets the headers of a call, and clears those that the application has copied from an incoming request. */
    static void setHeaders(HttpHeaders headers, Optional<OutgoingCall> call) {
        List<String> names = new ArrayList<>();
        headers.forEach((name, values) -> names.add(name));
        names.stream().filter(HttpCalls::isTransactionHeader).forEach(name -> headers.put(name, new ArrayList<>()));
        call.ifPresent(it -> it.headers().forEach(headers::set));
    }

    static HeaderValues valuesOf(HttpHeaders headers) {
        Map<String, List<String>> copy = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.forEach(copy::put);
        return copy::get;
    }
}
