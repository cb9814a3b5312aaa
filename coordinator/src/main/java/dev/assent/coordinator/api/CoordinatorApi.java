package dev.assent.coordinator.api;

import com.google.protobuf.MessageLite;
import dev.assent.api.TransactionId;
import dev.assent.coordinator.security.Callers;
import dev.assent.coordinator.shard.ShardHandle;
import dev.assent.proto.v1.AbandonRequest;
import dev.assent.proto.v1.AbandonResponse;
import dev.assent.proto.v1.BeginRequest;
import dev.assent.proto.v1.BeginResponse;
import dev.assent.proto.v1.CommitRequest;
import dev.assent.proto.v1.CommitResponse;
import dev.assent.proto.v1.CoordinatorServiceGrpc;
import dev.assent.proto.v1.GetActivityRequest;
import dev.assent.proto.v1.GetActivityResponse;
import dev.assent.proto.v1.GetOutcomeRequest;
import dev.assent.proto.v1.GetOutcomeResponse;
import dev.assent.proto.v1.GetTransactionRequest;
import dev.assent.proto.v1.GetTransactionResponse;
import dev.assent.proto.v1.ListAuditRequest;
import dev.assent.proto.v1.ListAuditResponse;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ListTransactionsResponse;
import dev.assent.proto.v1.RetryRequest;
import dev.assent.proto.v1.RetryResponse;
import dev.assent.proto.v1.RollbackRequest;
import dev.assent.proto.v1.RollbackResponse;
import dev.assent.proto.v1.SettleRequest;
import dev.assent.proto.v1.SettleResponse;
import dev.assent.protocol.access.AuditedAction;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Request;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The unary gRPC API for initiators and operators. Parses each request, enqueues it for its shard, and responds when
 * the shard replies. If the caller disconnects, the request is still processed.
 *
 * <p>Thread-safe. A pending call does not occupy a thread.
 */
public final class CoordinatorApi extends CoordinatorServiceGrpc.CoordinatorServiceImplBase {
    /** Limits concurrent list calls. Each queries every shard, and its response can take hundreds of kilobytes. */
    static final int MAX_CONCURRENT_LISTS = 8;

    private static final int MAX_CONCURRENT_LOOKUPS = 256;

    private final PendingCalls pending;
    private final QueryLimiter lists = new QueryLimiter(MAX_CONCURRENT_LISTS);
    private final QueryLimiter single = new QueryLimiter(MAX_CONCURRENT_LOOKUPS);
    private volatile @Nullable LocalShards opened;
    private final AtomicInteger nextShard = new AtomicInteger();

    /** Creates an API that rejects every call until {@link #open} is called. */
    public CoordinatorApi(PendingCalls pending) {
        this.pending = pending;
    }

    /**
     * Starts routing calls to the given shards, once the cluster is initialized. The shards reply through
     * {@link PendingCalls}.
     */
    public void open(LocalShards shards) {
        opened = shards;
    }

    @Override
    public void begin(BeginRequest request, StreamObserver<BeginResponse> caller) {
        serve(
                caller,
                () -> submit(
                        nextLedShard(),
                        RequestMapper.begin(request),
                        "",
                        new Caller<>(request, caller, ResponseMapper::begun)));
    }

    @Override
    public void commit(CommitRequest request, StreamObserver<CommitResponse> caller) {
        submit(
                request.getXid(),
                xid -> RequestMapper.commit(xid, request),
                new Caller<>(request, caller, ResponseMapper::commit));
    }

    @Override
    public void rollback(RollbackRequest request, StreamObserver<RollbackResponse> caller) {
        submit(
                request.getXid(),
                request.getIfVersion(),
                xid -> RequestMapper.rollback(xid, request, Callers.current().identity()),
                new Caller<>(request, caller, ResponseMapper::rollback));
    }

    @Override
    public void getOutcome(GetOutcomeRequest request, StreamObserver<GetOutcomeResponse> caller) {
        submit(request.getXid(), Request.OutcomeQuery::new, new Caller<>(request, caller, ResponseMapper::outcome));
    }

    @Override
    public void retry(RetryRequest request, StreamObserver<RetryResponse> caller) {
        submit(
                request.getXid(),
                request.getIfVersion(),
                Request.Retry::new,
                new Caller<>(
                        request, caller, answer -> ResponseMapper.done(answer, RetryResponse.getDefaultInstance())));
    }

    @Override
    public void abandon(AbandonRequest request, StreamObserver<AbandonResponse> caller) {
        submit(
                request.getXid(),
                request.getIfVersion(),
                xid -> RequestMapper.abandon(xid, request, Callers.current().identity()),
                new Caller<>(
                        request, caller, answer -> ResponseMapper.done(answer, AbandonResponse.getDefaultInstance())));
    }

    @Override
    public void settle(SettleRequest request, StreamObserver<SettleResponse> caller) {
        submit(
                request.getXid(),
                request.getIfVersion(),
                xid -> RequestMapper.settle(xid, request, Callers.current().identity()),
                new Caller<>(
                        request, caller, answer -> ResponseMapper.done(answer, SettleResponse.getDefaultInstance())));
    }

    @Override
    public void getTransaction(GetTransactionRequest request, StreamObserver<GetTransactionResponse> caller) {
        serve(caller, () -> {
            TransactionId xid = xid(request.getXid());
            TransactionQueries views = new TransactionQueries(shards());
            single.run(caller, () -> views.get(xid, caller));
        });
    }

    @Override
    public void listTransactions(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> caller) {
        serve(caller, () -> {
            TransactionQueries views = new TransactionQueries(shards());
            lists.run(caller, () -> views.list(request, caller));
        });
    }

    @Override
    public void getActivity(GetActivityRequest request, StreamObserver<GetActivityResponse> caller) {
        serve(caller, () -> {
            TransactionQueries views = new TransactionQueries(shards());
            lists.run(caller, () -> views.activity(caller));
        });
    }

    @Override
    public void listAudit(ListAuditRequest request, StreamObserver<ListAuditResponse> caller) {
        serve(caller, () -> {
            AuditQuery query = new AuditQuery(shards());
            lists.run(caller, () -> query.list(request, caller));
        });
    }

    /**
     * Adds an action of the current caller to the audit log of a shard that this node leads.
     *
     * @return a future that completes on the shard's thread once the entry is durable, or fails with NOT_LEADER
     * @throws StatusRuntimeException if the node is not initialized or is overloaded
     */
    public CompletableFuture<Void> audit(int shard, AuditedAction action) {
        LocalShards shards = shards();
        CompletableFuture<Void> logged = new CompletableFuture<>();
        RequestId id = pending.open(0, answer -> {
                    if (answer instanceof Answer.Refused refused) {
                        logged.completeExceptionally(
                                RpcErrors.refused(refused, shards.leaderHints().apply(shard)));
                    } else {
                        logged.complete(null);
                    }
                })
                .orElseThrow(RpcErrors::overloaded);
        Input input = new Input.RequestReceived(id, new Request.Audit(), "", Callers.current(), Optional.of(action));
        shards.handles().get(shard).offer(List.of(input), () -> pending.markProcessed(id));
        return logged;
    }

    /** A pending caller, with the function that converts the shard's answer to a response. */
    private record Caller<T>(MessageLite request, StreamObserver<T> observer, Function<Answer, T> toResponse) {
        void answer(Answer answer, Optional<String> leaderHint) {
            if (answer instanceof Answer.Refused refused) {
                observer.onError(RpcErrors.refused(refused, leaderHint));
                return;
            }
            T message;
            try {
                message = toResponse.apply(answer);
            } catch (IllegalStateException mismatched) {
                // This runs on the shard thread. One failed response must not stop the shard.
                observer.onError(RpcErrors.internal(String.valueOf(mismatched.getMessage())));
                return;
            }
            observer.onNext(message);
            observer.onCompleted();
        }
    }

    /** Sends a request to the transaction's shard. */
    private <T> void submit(String xidText, Function<TransactionId, Request> request, Caller<T> caller) {
        submit(xidText, "", request, caller);
    }

    /** Like the other overload, but the leader refuses the request if the transaction has another version. */
    private <T> void submit(
            String xidText, String ifVersion, Function<TransactionId, Request> request, Caller<T> caller) {
        serve(caller.observer(), () -> {
            TransactionId xid = xid(xidText);
            submit(shardHandle(xid), request.apply(xid), ifVersion, caller);
        });
    }

    private <T> void submit(ShardHandle shardHandle, Request request, String ifVersion, Caller<T> caller) {
        LocalShards shards = shards();
        Optional<AuditedAction> audit = RequestMapper.audit(caller.request());
        RequestId id = pending.open(
                        caller.request().getSerializedSize(),
                        answer -> caller.answer(answer, shards.leaderHints().apply(shardHandle.shard())))
                .orElseThrow(RpcErrors::overloaded);
        if (caller.observer() instanceof ServerCallStreamObserver<T> call) {
            call.setOnCancelHandler(() -> pending.cancel(id));
        }
        shardHandle.offer(
                List.of(new Input.RequestReceived(id, request, ifVersion, Callers.current(), audit)),
                () -> pending.markProcessed(id));
    }

    private LocalShards shards() {
        LocalShards present = opened;
        if (present == null) {
            throw RpcErrors.notInitialized();
        }
        return present;
    }

    private static void serve(StreamObserver<?> caller, Runnable work) {
        // Without a cancel handler, responding to a cancelled call would throw on the responding thread.
        if (caller instanceof ServerCallStreamObserver<?> call) {
            call.setOnCancelHandler(() -> {});
        }
        try {
            work.run();
        } catch (IllegalArgumentException malformed) {
            caller.onError(RpcErrors.invalid(String.valueOf(malformed.getMessage())));
        } catch (StatusRuntimeException refused) {
            caller.onError(refused);
        }
    }

    private TransactionId xid(String text) {
        LocalShards shards = shards();
        TransactionId xid = TransactionId.parse(text);
        if (!xid.cluster().equals(shards.cluster())) {
            throw refused(Answer.Reason.FOREIGN, xid + " does not belong to this cluster, " + shards.cluster());
        }
        if (xid.shard() >= shards.handles().size()) {
            throw refused(
                    Answer.Reason.WRONG_SHARD,
                    "the cluster has " + shards.handles().size() + " shards, numbered from 0: " + xid);
        }
        return xid;
    }

    private ShardHandle shardHandle(TransactionId xid) {
        return shards().handles().get(xid.shard());
    }

    /** Picks the next shard that this node leads, round-robin. */
    private ShardHandle nextLedShard() {
        LocalShards shards = shards();
        int count = shards.handles().size();
        int first = nextShard.getAndIncrement();
        for (int i = 0; i < count; i++) {
            ShardHandle shardHandle = shards.handles().get(Math.floorMod(first + i, count));
            if (shardHandle.readyTerm() > 0) {
                return shardHandle;
            }
        }
        throw RpcErrors.notLeader(0, shards.leaderHints().apply(Math.floorMod(first, count)));
    }

    private static StatusRuntimeException refused(Answer.Reason reason, String detail) {
        return RpcErrors.refused(new Answer.Refused(reason, 0, detail), Optional.empty());
    }
}
