package dev.assent.cli.doctor;

import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.coordinator.util.DialTarget;
import dev.assent.proto.tls.TlsMaterial;
import dev.assent.proto.v1.AdminServiceGrpc;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.GetNodeRequest;
import dev.assent.proto.v1.GetNodeResponse;
import dev.assent.proto.v1.GetTransactionRequest;
import dev.assent.proto.v1.InitState;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Queries the nodes of a cluster in turn until one responds. The queries do not affect any transaction. */
final class ClusterQueries implements AutoCloseable {
    private static final long DEADLINE_SECONDS = 5;

    private final List<ManagedChannel> channels;

    /**
     * Opens a channel to each node.
     *
     * @param addresses the {@code host:port} of each node
     */
    ClusterQueries(List<String> addresses, Optional<TlsMaterial> tls) {
        ChannelCredentials credentials =
                tls.map(TlsMaterial::credentials).orElseGet(InsecureChannelCredentials::create);
        channels = addresses.stream()
                .map(address -> Grpc.newChannelBuilder(DialTarget.of(address), credentials)
                        .build())
                .toList();
    }

    /** Returns the cluster's name and incarnation, or empty if no initialized node responds. */
    Optional<ClusterId> cluster() {
        return firstResponse(channel -> {
            GetNodeResponse node = AdminServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .getNode(GetNodeRequest.getDefaultInstance());
            return node.getState() == InitState.INITIALIZED
                    ? Optional.of(new ClusterId(
                            node.getIdentity().getPlan().getName(),
                            node.getIdentity().getIncarnation()))
                    : Optional.empty();
        });
    }

    /** Returns the state that the shard leader reports for a transaction, or empty if no leader responds. */
    Optional<String> stateOf(TransactionId xid) {
        GetTransactionRequest request =
                GetTransactionRequest.newBuilder().setXid(xid.toString()).build();
        return firstResponse(channel -> Optional.of(CoordinatorServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .getTransaction(request)
                .getTransaction()
                .getState()));
    }

    private <T> Optional<T> firstResponse(Function<ManagedChannel, Optional<T>> query) {
        for (ManagedChannel channel : channels) {
            try {
                Optional<T> answer = query.apply(channel);
                if (answer.isPresent()) {
                    return answer;
                }
            } catch (StatusRuntimeException e) {
                // The node is unreachable or not the leader. Try the next node.
                continue;
            }
        }
        return Optional.empty();
    }

    @Override
    public void close() {
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
