package dev.assent.sdk.internal.session;

import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Frame;
import dev.assent.protocol.deadlock.WaitReport;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This process's streams to all nodes of its cluster. A message goes to the leader of its shard, and is dropped if no
 * leader is known. Callers that need a response resend on {@link SessionListener#leaderReady}. Thread-safe.
 */
public final class ClusterSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterSession.class);

    private final StreamSettings settings;
    private final NodeChannelFactory channels;
    private final ClusterView cluster;
    private final NodeLinks links;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    /**
     * Dials every node and returns immediately. Further nodes are discovered from the member list.
     *
     * @param addresses the {@code host:port} of nodes; one reachable node is enough
     * @param listener receives the events from now on
     * @throws IllegalArgumentException if there is no address, or an address is malformed
     */
    public static ClusterSession open(
            List<String> addresses, SessionIdentity identity, StreamSettings settings, SessionListener listener) {
        Set<NodeAddress> nodes = new LinkedHashSet<>();
        addresses.forEach(address -> nodes.add(NodeAddress.parseConfigured(address)));
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("at least one node's address must be given");
        }
        ClusterSession sessions = new ClusterSession(nodes, identity, settings, listener);
        sessions.channels.events().execute(() -> sessions.links.connect());
        return sessions;
    }

    /** Returns a human-readable message for each malformed address. */
    public static List<String> validateAddresses(List<String> addresses) {
        List<String> mistakes = new ArrayList<>();
        for (String address : addresses) {
            try {
                NodeAddress.parseConfigured(address);
            } catch (IllegalArgumentException e) {
                mistakes.add(String.valueOf(e.getMessage()));
            }
        }
        return mistakes;
    }

    private ClusterSession(
            Set<NodeAddress> nodes, SessionIdentity identity, StreamSettings settings, SessionListener listener) {
        this.settings = settings;
        this.channels = new NodeChannelFactory(settings.connectTimeout(), settings.tls());
        this.cluster = new ClusterView(identity.cluster(), listener);
        this.links = new NodeLinks(
                nodes,
                neighbours -> new NodeLink.LinkContext(identity, settings, listener, channels, cluster, neighbours));
    }

    /**
     * Sends a one-way message to the leader of the shard. Never blocks.
     *
     * @return false if the message was dropped because no leader is known
     */
    public boolean send(int shard, Notice notice) {
        NodeStream leader = cluster.leader(shard);
        if (leader == null || isClosed.get()) {
            return false;
        }
        leader.enqueue(shard, notice);
        return true;
    }

    /**
     * Sends a request to the leader of the shard, or drops it if no leader is known. Never blocks.
     *
     * @param number identifies the request and its response; unique within this incarnation of the process
     * @throws IllegalArgumentException if the request is reserved for operators, or is a begin without a leased ID
     */
    public void request(int shard, long number, Request request) {
        InstanceFrameWriter.checkSendable(request);
        NodeStream leader = cluster.leader(shard);
        if (leader != null && !isClosed.get()) {
            leader.enqueueRequest(number, request);
        }
    }

    /** Requests the timings of a commit from its leader, or does nothing if no leader is known. Never blocks. */
    public void requestTimings(TransactionId xid) {
        NodeStream leader = cluster.leader(xid.shard());
        if (leader != null && !isClosed.get()) {
            leader.enqueue(to -> to.begin(Frame.Kind.TIMINGS_WANTED)
                    .shard(xid.shard())
                    .term(xid.term())
                    .seq(xid.seq())
                    .end());
        }
    }

    /** Sends a report to the leader of shard 0, which detects deadlocks, or drops it if no leader is known. Never blocks. */
    public void report(WaitReport report) {
        NodeStream leader = cluster.leader(0);
        if (leader != null && !isClosed.get()) {
            leader.enqueue(to -> WaitsCodec.write(to, report));
        }
    }

    /**
     * Returns whether any node is connected. A node that disappears without closing its connection is detected only
     * later.
     */
    public boolean isConnected() {
        return links.all().stream().anyMatch(NodeLink::isConnected);
    }

    /** Returns the human-readable connection status of each address. */
    public Map<String, String> status() {
        Map<String, String> status = new LinkedHashMap<>();
        links.all().forEach(link -> status.put(link.address().toString(), link.status()));
        return status;
    }

    /**
     * Sends the queued frames, disconnects gracefully from every node and closes. Waits for at most
     * {@code closeTimeout}.
     */
    @Override
    public void close() {
        if (isClosed.getAndSet(true)) {
            return;
        }
        channels.events().execute(links::close);
        boolean isInterrupted = false;
        try {
            // Waiting on the event thread would keep the disconnect messages from being sent.
            boolean mayWait = !channels.isEventThread();
            if (mayWait && !links.awaitEnd(settings.closeTimeout())) {
                LOG.info("Not every node acknowledged the disconnect in time; those nodes detect it when the session"
                        + " lease expires");
            }
        } catch (InterruptedException interrupted) {
            isInterrupted = true;
        }
        channels.events().execute(() -> {
            links.abort();
            channels.close();
        });
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
