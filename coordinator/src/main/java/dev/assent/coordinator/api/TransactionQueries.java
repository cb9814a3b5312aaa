package dev.assent.coordinator.api;

import dev.assent.api.TransactionId;
import dev.assent.coordinator.shard.ShardHandle;
import dev.assent.coordinator.shard.ShardQuery;
import dev.assent.proto.v1.GetActivityResponse;
import dev.assent.proto.v1.GetTransactionResponse;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.ListTransactionsResponse;
import dev.assent.protocol.coordinator.CoordinatorCore;
import dev.assent.protocol.coordinator.ShardActivity;
import dev.assent.protocol.coordinator.TransactionFilter;
import dev.assent.protocol.coordinator.TransactionListing;
import dev.assent.protocol.coordinator.TransactionListing.Page;
import dev.assent.protocol.coordinator.TransactionListing.Window;
import dev.assent.protocol.coordinator.TransactionView;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serves the read-only transaction queries. Results are for display only, because a recently deposed leader may return
 * stale data.
 */
final class TransactionQueries {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;

    private static final int MAX_SKIP = 100_000_000;

    private final LocalShards shards;

    TransactionQueries(LocalShards shards) {
        this.shards = shards;
    }

    /** Responds with one transaction. The future completes after the response is sent. */
    CompletableFuture<?> get(TransactionId xid, StreamObserver<GetTransactionResponse> caller) {
        ShardHandle handle = shards.handles().get(xid.shard());
        if (handle.readyTerm() == 0) {
            throw RpcErrors.notLeader(0, shards.leaderHints().apply(xid.shard()));
        }
        return handle.query((core, nowNanos) -> core.view(xid, nowNanos)).whenComplete((view, failed) -> {
            if (view == null) {
                caller.onError(RpcErrors.notLeader(0, shards.leaderHints().apply(xid.shard())));
            } else {
                respond(xid, view, caller);
            }
        });
    }

    private static void respond(
            TransactionId xid, Optional<TransactionView> view, StreamObserver<GetTransactionResponse> caller) {
        if (view.isEmpty()) {
            caller.onError(RpcErrors.notFound("Transaction " + xid + " is not known."));
            return;
        }
        caller.onNext(GetTransactionResponse.newBuilder()
                .setTransaction(ResponseMapper.view(view.get()))
                .build());
        caller.onCompleted();
    }

    /** Responds with the matching transactions of all shards. The future completes after the response is sent. */
    CompletableFuture<?> list(ListTransactionsRequest request, StreamObserver<ListTransactionsResponse> caller) {
        TransactionFilter filter = RequestMapper.filter(request);
        int limit = request.getLimit() == 0 ? DEFAULT_LIMIT : atMost(MAX_LIMIT, request.getLimit());
        Window window = new Window(atMost(MAX_SKIP, request.getSkip()), limit, request.getRecent());
        return askAll((core, nowNanos) -> core.list(filter, window, nowNanos), caller, (listings, led) -> {
            ListTransactionsResponse.Builder response =
                    ListTransactionsResponse.newBuilder().addAllShards(led);
            Comparator<TransactionView> newestFirst = Comparator.comparingLong(view ->
                    view.history().map(TransactionView.History::ageNanos).orElse(Long.MAX_VALUE));
            Merger merger = new Merger(listings, limit);
            return response.setLeftOff(
                            merger.add(TransactionListing::open, newestFirst.reversed(), response::addTransactions))
                    .setUnsettledLeftOff(
                            merger.add(TransactionListing::unsettled, newestFirst.reversed(), response::addUnsettled))
                    .setRecentLeftOff(merger.add(TransactionListing::recent, newestFirst, response::addRecent))
                    .build();
        });
    }

    private static int atMost(int most, int unsigned) {
        return (int) Math.min(most, Integer.toUnsignedLong(unsigned));
    }

    private record Merger(List<TransactionListing> listings, int limit) {
        /** Adds the first transactions of one list of every shard to the response, and returns the number omitted. */
        long add(
                Function<TransactionListing, Page> list,
                Comparator<TransactionView> order,
                Consumer<dev.assent.proto.v1.TransactionView> response) {
            List<Page> pages = listings.stream().map(list).toList();
            List<TransactionView> all = pages.stream()
                    .flatMap(page -> page.views().stream())
                    .sorted(order)
                    .toList();
            all.stream().limit(limit).map(ResponseMapper::view).forEach(response);
            return Math.max(0, all.size() - limit)
                    + pages.stream().mapToLong(Page::leftOff).sum();
        }
    }

    /** Responds with the sum of all shards' activity. The future completes after the response is sent. */
    CompletableFuture<?> activity(StreamObserver<GetActivityResponse> caller) {
        return askAll(CoordinatorCore::activity, caller, (activities, led) -> {
            GetActivityResponse.Builder sum = GetActivityResponse.newBuilder().addAllShards(led);
            activities.forEach(activity -> add(activity, sum));
            return sum.addAllInstances(shards.instances().get()).build();
        });
    }

    private static void add(ShardActivity activity, GetActivityResponse.Builder sum) {
        ShardActivity.Outcomes outcomes = activity.outcomes();
        sum.setUnsettled(sum.getUnsettled() + activity.unsettled())
                .setCommitted(sum.getCommitted() + outcomes.committed())
                .setCommitMicros(sum.getCommitMicros() + TimeUnit.NANOSECONDS.toMicros(outcomes.commitNanos()));
        activity.openByState().forEach((state, count) -> sum.putOpen(state, sum.getOpenOrDefault(state, 0) + count));
        outcomes.aborted()
                .forEach((cause, count) ->
                        sum.putAborted(cause.name(), sum.getAbortedOrDefault(cause.name(), 0) + count));
        for (ShardActivity.Resource resource : activity.resources()) {
            if (resource.unacknowledged() > 0) {
                sum.addResourcesBuilder()
                        .setResource(resource.name().toString())
                        .setUnacknowledged(resource.unacknowledged())
                        .setOldestMillis(TimeUnit.NANOSECONDS.toMillis(resource.oldestNanos()));
            }
        }
    }

    /**
     * Runs a query on every shard and responds once.
     *
     * @param merge receives the results, and the numbers of the shards that this node leads
     */
    private <T, R> CompletableFuture<?> askAll(
            ShardQuery<T> query, StreamObserver<R> caller, BiFunction<List<T>, List<Integer>, R> merge) {
        List<? extends ShardHandle> handles = shards.handles();
        List<Boolean> wasLeader =
                handles.stream().map(handle -> handle.readyTerm() > 0).toList();
        List<CompletableFuture<T>> asked =
                handles.stream().map(handle -> handle.query(query)).toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .whenComplete((done, failed) -> {
                    List<T> results = new ArrayList<>();
                    List<Integer> led = new ArrayList<>();
                    for (int shard = 0; shard < handles.size(); shard++) {
                        // Skip a shard that has stopped: this node no longer leads it.
                        if (!asked.get(shard).isCompletedExceptionally()) {
                            results.add(asked.get(shard).join());
                            if (wasLeader.get(shard) && handles.get(shard).readyTerm() > 0) {
                                led.add(shard);
                            }
                        }
                    }
                    caller.onNext(merge.apply(results, led));
                    caller.onCompleted();
                });
    }
}
