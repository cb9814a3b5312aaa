package dev.assent.sdk.internal.runtime;

import dev.assent.api.TransactionId;
import dev.assent.proto.tls.TlsSource;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.sdk.internal.concurrent.CoordinatorLink;
import dev.assent.sdk.internal.session.ClusterSession;
import dev.assent.sdk.internal.session.SessionIdentity;
import dev.assent.sdk.internal.session.SessionListener;
import dev.assent.sdk.internal.session.StreamSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Opens the connection to the coordinator cluster. Tests replace it with a fake cluster. */
@FunctionalInterface
public interface ClusterConnector {
    /**
     * Starts connecting to every node and returns immediately.
     *
     * @throws IllegalArgumentException if an address is invalid
     */
    Connection open(List<String> coordinators, SessionIdentity identity, SessionListener listener);

    /** An open connection that routes messages to the shard leaders. */
    interface Connection extends CoordinatorLink, AutoCloseable {
        /** Returns whether this instance has a session with at least one node, as far as it can detect. */
        boolean isConnected();

        /** Returns a human-readable connection status for each node address. */
        Map<String, String> status();

        @Override
        void close();
    }

    /** Returns the production connector, which opens a gRPC stream to every node and uses TLS if files are given. */
    static ClusterConnector grpc(Optional<TlsSource> tls) {
        StreamSettings settings = StreamSettings.DEFAULTS.with(tls);
        return (coordinators, identity, listener) ->
                connection(ClusterSession.open(coordinators, identity, settings, listener));
    }

    private static Connection connection(ClusterSession sessions) {
        return new Connection() {
            @Override
            public boolean send(int shard, Notice notice) {
                return sessions.send(shard, notice);
            }

            @Override
            public void request(int shard, long number, Request request) {
                sessions.request(shard, number, request);
            }

            @Override
            public void requestTimings(TransactionId xid) {
                sessions.requestTimings(xid);
            }

            @Override
            public void report(WaitReport report) {
                sessions.report(report);
            }

            @Override
            public boolean isConnected() {
                return sessions.isConnected();
            }

            @Override
            public Map<String, String> status() {
                return sessions.status();
            }

            @Override
            public void close() {
                sessions.close();
            }
        };
    }
}
