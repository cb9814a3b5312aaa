package dev.assent.coordinator.api;

import dev.assent.proto.v1.AuditEntry;
import dev.assent.proto.v1.ListAuditRequest;
import dev.assent.proto.v1.ListAuditResponse;
import dev.assent.protocol.coordinator.LogRecord.Audited;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Merges the audit logs of this node's replicas. */
record AuditQuery(LocalShards shards) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;

    /** Responds with the newest entries. The future completes after the response is sent. */
    CompletableFuture<?> list(ListAuditRequest request, StreamObserver<ListAuditResponse> caller) {
        long limit = request.getLimit() == 0
                ? DEFAULT_LIMIT
                : Math.min(Integer.toUnsignedLong(request.getLimit()), MAX_LIMIT);
        List<CompletableFuture<List<Audited>>> logs = shards.handles().stream()
                .map(handle -> handle.query((core, nowNanos) -> core.audit()))
                .toList();
        return CompletableFuture.allOf(logs.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, stopped) -> {
                    if (stopped != null) {
                        caller.onError(
                                RpcErrors.notLeader(0, shards.leaderHints().apply(0)));
                        return;
                    }
                    List<Audited> all = new ArrayList<>();
                    logs.forEach(log -> all.addAll(log.join()));
                    // Entries with the same time keep their order, newest first.
                    Collections.reverse(all);
                    caller.onNext(ListAuditResponse.newBuilder()
                            .addAllEntries(all.stream()
                                    .filter(it ->
                                            request.getUntilMillis() <= 0 || it.atMillis() <= request.getUntilMillis())
                                    .sorted(Comparator.comparingLong(Audited::atMillis)
                                            .reversed())
                                    .limit(limit)
                                    .map(AuditQuery::entry)
                                    .toList())
                            .build());
                    caller.onCompleted();
                });
    }

    private static AuditEntry entry(Audited audited) {
        return AuditEntry.newBuilder()
                .setAtMillis(audited.atMillis())
                .setIdentity(audited.identity().name())
                .setAction(audited.action().name())
                .setTarget(audited.action().target())
                .setReason(audited.action().reason())
                .build();
    }
}
