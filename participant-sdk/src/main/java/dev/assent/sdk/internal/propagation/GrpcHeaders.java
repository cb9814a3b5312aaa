package dev.assent.sdk.internal.propagation;

import dev.assent.sdk.http.HeaderValues;
import dev.assent.sdk.internal.context.TransactionHeaders;
import io.grpc.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads and writes the transaction headers in gRPC metadata. */
final class GrpcHeaders {
    private static final Map<String, Metadata.Key<String>> KEYS = Stream.of(
                    TransactionHeaders.REQUEST_HEADERS, TransactionHeaders.RESPONSE_HEADERS)
            .flatMap(List::stream)
            .collect(Collectors.toUnmodifiableMap(
                    Function.identity(), name -> Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));

    private GrpcHeaders() {}

    static HeaderValues of(Metadata metadata) {
        return name -> values(metadata, key(name));
    }

    private static List<String> values(Metadata metadata, Metadata.Key<String> key) {
        Iterable<String> given = metadata.getAll(key);
        if (given == null) {
            return List.of();
        }
        List<String> values = new ArrayList<>(1);
        given.forEach(values::add);
        return values;
    }

    static boolean hasTransaction(Metadata headers) {
        return headers.containsKey(key(TransactionHeaders.XID));
    }

    /** Writes the request headers, replacing any that were copied from another call. */
    static void writeRequest(Map<String, String> transaction, Metadata headers) {
        TransactionHeaders.REQUEST_HEADERS.forEach(name -> headers.discardAll(key(name)));
        write(transaction, headers);
    }

    static void write(Map<String, String> values, Metadata metadata) {
        values.forEach((name, value) -> metadata.put(key(name), value));
    }

    /** Removes the transaction's response headers from the trailers. They concern only the direct caller and callee. */
    static void discardResponseHeaders(Metadata trailers) {
        TransactionHeaders.RESPONSE_HEADERS.forEach(name -> trailers.discardAll(key(name)));
    }

    private static Metadata.Key<String> key(String name) {
        Metadata.Key<String> key = KEYS.get(name);
        if (key == null) {
            throw new IllegalArgumentException("not a transaction header: " + name);
        }
        return key;
    }
}
