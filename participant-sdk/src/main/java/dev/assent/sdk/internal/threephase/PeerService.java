package dev.assent.sdk.internal.threephase;

import dev.assent.proto.peer.v1.AskRequest;
import dev.assent.proto.peer.v1.AskResponse;
import dev.assent.proto.peer.v1.PeerServiceGrpc;
import dev.assent.protocol.threephase.AcceptorAnswer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the requests of 3PC peers. Limits the number of concurrent requests and rejects the excess. */
public final class PeerService extends PeerServiceGrpc.PeerServiceImplBase {
    /** Equal to the number of calls that one process may have in flight. */
    private static final int MAX_REQUESTS = 2_048;

    private final Function<PeerRequest, CompletableFuture<List<AcceptorAnswer>>> acceptors;
    private final Duration timeout;
    private final Semaphore permits = new Semaphore(MAX_REQUESTS);

    /**
     * @param acceptors handles a request; must not block
     * @param timeout the maximum time that a request waits for its answer. The answer follows the completion of the
     *     branch and may never come, and a stuck branch must not block requests to other branches.
     */
    public PeerService(Function<PeerRequest, CompletableFuture<List<AcceptorAnswer>>> acceptors, Duration timeout) {
        this.acceptors = acceptors;
        this.timeout = timeout;
    }

    @Override
    public void ask(AskRequest request, StreamObserver<AskResponse> response) {
        PeerRequest question;
        try {
            question = PeerMessageCodec.read(request, PeerGate.CALLER.get());
        } catch (IllegalArgumentException e) {
            response.onError(
                    Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
            return;
        }
        if (!permits.tryAcquire()) {
            response.onError(Status.RESOURCE_EXHAUSTED
                    .withDescription("too many peer requests are waiting for the database")
                    .asRuntimeException());
            return;
        }
        CompletableFuture<List<AcceptorAnswer>> unused = acceptors
                .apply(question)
                .orTimeout(nanosLeft(), TimeUnit.NANOSECONDS)
                .whenComplete((answers, failure) -> {
                    permits.release();
                    if (failure == null) {
                        response.onNext(PeerMessageCodec.write(answers));
                        response.onCompleted();
                    } else {
                        response.onError(status(failure).asRuntimeException());
                    }
                });
    }

    private long nanosLeft() {
        Deadline callerDeadline = Context.current().getDeadline();
        return callerDeadline == null
                ? timeout.toNanos()
                : Math.min(timeout.toNanos(), callerDeadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    /** Maps a failure to a status. Database errors are logged locally and not revealed to the peer. */
    private static Status status(@Nullable Throwable failure) {
        return failure instanceof PeerNotAuthorizedException
                ? Status.PERMISSION_DENIED.withDescription(failure.getMessage())
                : Status.UNAVAILABLE.withDescription("could not query the branch's database");
    }
}
