package dev.assent.sdk;

import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.coordinator.ReplicatedState;
import dev.assent.protocol.coordinator.RequestId;
import dev.assent.protocol.coordinator.ShardCore;
import dev.assent.protocol.coordinator.ShardIdentity;
import dev.assent.protocol.coordinator.ShardSettings;
import dev.assent.protocol.coordinator.TransactionView;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.internal.runtime.ClusterConnector;
import dev.assent.sdk.internal.session.SessionIdentity;
import dev.assent.sdk.internal.session.SessionListener;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A test cluster with one node and one shard. It runs the real coordinator core on one thread and applies log records
 * immediately.
 *
 * <p>Every message passes through one of the five {@code carry} methods on the cluster's thread. This class delivers
 * each message once and in order. A subclass may run {@code deliver} later, on any thread, several times or never.
 */
class CoreCluster implements ClusterConnector, AutoCloseable {
    static final ClusterId CLUSTER = new ClusterId("fake", "abcd1234");
    private static final String TEST = "test";

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
    private final ReplicatedState state = new ReplicatedState();
    private final ShardCore core;
    private final Map<InstanceId, SessionListener> instances = new LinkedHashMap<>();
    private final Map<Long, CompletableFuture<Answer>> pendingRequests = new LinkedHashMap<>();
    private final Queue<LogRecord> log = new ArrayDeque<>();
    private final PeerAddresses addresses = new PeerAddresses();
    private long term = 1;
    private long requestCount;
    private volatile @Nullable Throwable failure;

    /** Creates a cluster for tests that lose no messages, with timeouts long enough for a slow machine. */
    CoreCluster(Duration lease) {
        this(lease, Duration.ofSeconds(30), Duration.ofSeconds(1));
    }

    /**
     * Creates a cluster with custom timeouts.
     *
     * @param lease how long a leased ID range is valid
     * @param timeout how long the leader waits for votes, and how long it resends an abort
     * @param retry the initial delay before a command is resent
     */
    CoreCluster(Duration lease, Duration timeout, Duration retry) {
        ShardIdentity identity = new ShardIdentity(CLUSTER, 0, new NodeId("n1"), 1);
        core = new ShardCore(identity, settings(lease, timeout, retry), state);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        onThread(() -> {
            log.add(new LogRecord.ClusterCreated(CLUSTER, 0, 1));
            feed(new Input.LeadershipWon());
        });
        thread.scheduleAtFixedRate(() -> run(this::tick), 5, 5, TimeUnit.MILLISECONDS);
    }

    private static ShardSettings settings(Duration lease, Duration timeout, Duration retry) {
        ShardSettings usual = ShardSettings.DEFAULTS;
        return new ShardSettings(
                usual.timeoutNanos(),
                usual.timeoutCapNanos(),
                timeout.toNanos(),
                Duration.ofSeconds(20).toNanos(),
                // Participants send no heartbeats to this cluster.
                Duration.ofHours(1).toNanos(),
                lease.toNanos(),
                retry.toNanos(),
                timeout.toNanos(),
                usual.outcomeMemoryBytes(),
                usual.outcomeRetentionNanos(),
                usual.forgetEveryNanos(),
                usual.maxTransactions(),
                usual.maxTransactionBytes());
    }

    // ---- message delivery ----

    /** Delivers the handshake of an instance. */
    void carry(SessionIdentity hello, Runnable deliver) {
        deliver.run();
    }

    /** Delivers a notice from an instance to the shard. */
    void carry(Notice notice, Runnable deliver) {
        deliver.run();
    }

    /** Delivers a request from an instance to the shard. */
    void carry(Request request, Runnable deliver) {
        deliver.run();
    }

    /** Delivers a command from the shard to an instance. */
    void carry(Command command, Runnable deliver) {
        deliver.run();
    }

    /** Delivers an answer from the shard to an instance. */
    void carry(Answer answer, Runnable deliver) {
        deliver.run();
    }

    // ---- test controls ----

    /** Sends a request directly to the core, bypassing the {@code carry} methods. */
    CompletableFuture<Answer> ask(Request request) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        onThread(() -> {
            pendingRequests.put(++requestCount, answer);
            feed(new Input.RequestReceived(new RequestId(TEST, requestCount), request));
        });
        return answer;
    }

    /** Begins a transaction without a leased ID range. */
    TransactionId begin() {
        return ((Answer.Begun) ask(new Request.Begin(Optional.empty(), 0)).join()).xid();
    }

    /** Returns the transactions that the leader has in memory. */
    List<TransactionId> transactions() {
        return CompletableFuture.supplyAsync(() -> core.views(Integer.MAX_VALUE, System.nanoTime()), thread)
                .join()
                .stream()
                .map(TransactionView::xid)
                .toList();
    }

    /** Returns the 3PC peer address of a resource, or an empty string if it has none. */
    String addressOf(ResourceName resource) {
        return addresses.of(resource);
    }

    /** Simulates the crash and replacement of an instance. Later messages from the old instance are dropped. */
    void crash(InstanceId instance) {
        onThread(() -> {
            instances.remove(instance);
            feed(new Input.SessionClosed(instance, true));
        });
    }

    /** Starts a new term whose leader knows only the log. Every instance has been notified when this method returns. */
    void changeLeader() {
        CompletableFuture.runAsync(
                        () -> {
                            feed(new Input.LeadershipLost());
                            term++;
                            feed(new Input.LeadershipWon());
                        },
                        thread)
                .join();
    }

    // ---- the driver of the core ----

    private void tick() {
        if (core.nextDeadlineNanos() <= System.nanoTime()) {
            feed(new Input.Tick());
        }
    }

    private void feed(Input input) {
        core.on(input, System.nanoTime()).forEach(this::perform);
        for (LogRecord record = log.poll(); record != null; record = log.poll()) {
            boolean isValid = state.apply(term, record);
            core.on(new Input.Applied(term, record, isValid), System.nanoTime()).forEach(this::perform);
        }
    }

    private void perform(Effect effect) {
        if (effect instanceof Effect.Append append) {
            log.add(append.record());
        } else if (effect instanceof Effect.Send send) {
            SessionListener listener = instances.get(send.to());
            if (listener != null) {
                Command command = addresses.withPeers(send.command());
                carry(command, () -> onThread(() -> listener.commandReceived(0, command)));
            }
        } else if (effect instanceof Effect.Reply reply) {
            reply(reply.request(), reply.answer());
        } else if (effect instanceof Effect.AnnounceReady ready) {
            instances.values().forEach(listener -> listener.leaderReady(0, ready.term()));
        } else {
            throw new AssertionError("Unexpected effect in a single-node cluster: " + effect);
        }
    }

    private void reply(RequestId request, Answer answer) {
        if (request.origin().equals(TEST)) {
            CompletableFuture<Answer> waiting = pendingRequests.remove(request.number());
            if (waiting != null) {
                waiting.complete(answer);
            }
            return;
        }
        SessionListener listener = instances.get(new InstanceId(request.origin()));
        if (listener != null) {
            carry(answer, () -> onThread(() -> listener.answerReceived(request.number(), answer)));
        }
    }

    private void onThread(Runnable work) {
        try {
            thread.execute(() -> run(work));
        } catch (RejectedExecutionException e) {
            // The cluster is closed, so the message is dropped.
            assert thread.isShutdown();
        }
    }

    private void run(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | AssertionError e) {
            failure = failure == null ? e : failure;
            throw e;
        }
    }

    @Override
    public Connection open(List<String> coordinators, SessionIdentity identity, SessionListener listener) {
        Stream stream = new Stream(identity.instance(), coordinators);
        onThread(() -> carry(
                identity,
                () -> onThread(() -> {
                    if (!stream.isClosed) {
                        welcome(identity, listener);
                    }
                })));
        return stream;
    }

    private void welcome(SessionIdentity identity, SessionListener listener) {
        InstanceId instance = identity.instance();
        instances.put(instance, listener);
        addresses.add(identity);
        feed(new Input.SessionOpened(
                instance, instance.incarnation(), identity.resources(), identity.secondInstanceResources()));
        listener.clusterKnown(CLUSTER, 1);
        listener.leaderReady(0, term);
    }

    /**
     * Stops the cluster.
     *
     * @throws AssertionError if the core or a listener has thrown an exception
     */
    @Override
    public void close() {
        thread.shutdownNow();
        if (failure != null) {
            throw new AssertionError("The test cluster failed.", failure);
        }
    }

    private final class Stream implements Connection {
        private final InstanceId instance;
        private final List<String> coordinators;
        private volatile boolean isClosed;

        Stream(InstanceId instance, List<String> coordinators) {
            this.instance = instance;
            this.coordinators = coordinators;
        }

        @Override
        public boolean send(int shard, Notice notice) {
            onInstance(() -> carry(notice, () -> onThread(() -> feed(new Input.NoticeReceived(instance, notice)))));
            return !isClosed;
        }

        @Override
        public void request(int shard, long number, Request request) {
            RequestId id = new RequestId(instance.incarnation(), number);
            onInstance(() -> carry(request, () -> onThread(() -> feed(new Input.RequestReceived(id, request)))));
        }

        /** Runs the work unless the instance has crashed. */
        private void onInstance(Runnable work) {
            onThread(() -> {
                if (instances.containsKey(instance)) {
                    work.run();
                }
            });
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public Map<String, String> status() {
            return coordinators.stream().collect(Collectors.toMap(node -> node, node -> "connected"));
        }

        @Override
        public void close() {
            isClosed = true;
            onInstance(() -> crash(instance));
        }
    }

    TicketKey keyOf(ResourceName resource) {
        return addresses.keyOf(resource);
    }
}
