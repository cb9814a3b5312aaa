package dev.assent.sdk.internal.threephase;

import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.fault.FaultContext;
import dev.assent.protocol.fault.FaultPoint;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.sdk.internal.fault.FaultHook;
import dev.assent.sdk.internal.fault.InjectedFaultException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Adds fault injection points to the requests between 3PC peers. Thread-safe. */
public record PeerFaultHooks(FaultHook faults) {
    /** Wraps the client for outbound requests. */
    public PeerClient outbound(PeerClient others) {
        return (request, target, timeout) -> pass(
                FaultPoint.PEER_BEFORE_SEND,
                new BranchRef(request.branch().xid(), request.caller()),
                () -> others.ask(request, target, timeout));
    }

    /** Wraps the handler of inbound requests. */
    public Function<PeerRequest, CompletableFuture<List<AcceptorAnswer>>> inbound(
            Function<PeerRequest, CompletableFuture<List<AcceptorAnswer>>> acceptors) {
        return request -> pass(FaultPoint.PEER_RECEIVED, request.branch(), () -> acceptors.apply(request));
    }

    /** @param own the branch of this process */
    private CompletableFuture<List<AcceptorAnswer>> pass(
            FaultPoint point, BranchRef own, Supplier<CompletableFuture<List<AcceptorAnswer>>> send) {
        try {
            return switch (faults.at(point, () -> FaultContext.of(own.xid(), own.branch()))) {
                case PROCEED -> send.get();
                // The request is lost, and the requester times out.
                case DROP -> new CompletableFuture<>();
                case DUPLICATE -> {
                    CompletableFuture<List<AcceptorAnswer>> unused = send.get();
                    yield send.get();
                }
            };
        } catch (InjectedFaultException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
