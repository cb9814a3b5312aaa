package dev.assent.sdk.internal.session;

import com.google.protobuf.ByteString;
import dev.assent.api.ClusterId;
import dev.assent.api.TransactionId;
import dev.assent.proto.v1.Hello;
import dev.assent.proto.v1.Leadership;
import dev.assent.proto.v1.Welcome;
import dev.assent.proto.wire.MessageReader;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains a stream to the node at one address, and reconnects with backoff whenever the stream ends. Runs on the
 * event thread.
 */
final class NodeLink {
    static final int VERSION = 1;

    /**
     * The number of consecutive takeovers that indicates a cloned process. A single takeover may be an abandoned
     * connection attempt that arrived late.
     */
    private static final int CLONE_TAKEOVER_THRESHOLD = 3;

    private static final Logger LOG = LoggerFactory.getLogger(NodeLink.class);

    private final NodeAddress address;
    private final LinkContext context;
    private final Set<String> reportedRefusals = new HashSet<>();
    private @Nullable NodeStream stream;
    private @Nullable NodeFrameReader reader;
    private String node;
    private int failures;
    private int takeovers;
    private long welcomedNanos;
    private long lostNanos = System.nanoTime();
    private boolean isClosing;
    private volatile boolean isConnected;
    private volatile String status = "has not answered yet";

    /** The objects that all links of a process share. */
    record LinkContext(
            SessionIdentity identity,
            StreamSettings settings,
            SessionListener listener,
            NodeChannelFactory channels,
            ClusterView cluster,
            LinkOwner owner) {}

    /** The owner of all links. */
    interface LinkOwner {
        /** Returns whether another link has a stream to the node. Two addresses may lead to one node. */
        boolean isConnectedTo(String node, NodeLink except);

        /** Called when a link has learned or forgotten which node it leads to. */
        void nodeChanged();

        /**
         * Called when a node sends the cluster's member list.
         *
         * @param version higher for newer lists
         */
        void membersReceived(long version, SortedMap<String, NodeAddress> members);

        /** Called when a closed link no longer has a stream. */
        void ended(NodeLink link);
    }

    /** @param node the ID of the node that is expected at the address; empty if unknown */
    NodeLink(NodeAddress address, LinkContext context, String node) {
        this.address = address;
        this.context = context;
        this.node = node;
    }

    NodeAddress address() {
        return address;
    }

    /** Returns whether the link has a live stream on which a node has sent its welcome. Callable from any thread. */
    boolean isConnected() {
        return isConnected;
    }

    /** Returns whether the link is connected to the given node. */
    boolean isConnectedTo(String otherNode) {
        return isConnected && node.equals(otherNode);
    }

    /**
     * Returns whether the link last reached the given node. The empty string matches a link that has never connected,
     * or not recently.
     */
    boolean leadsTo(String otherNode) {
        return node.equals(otherNode);
    }

    /** Returns a human-readable status. Callable from any thread. */
    String status() {
        return status;
    }

    void connectAfter(Duration wait) {
        reconnectAfter(wait);
    }

    void connect() {
        if (isClosing || stream != null) {
            return;
        }
        if (!node.isEmpty() && context.owner().isConnectedTo(node, this)) {
            // A node keeps one stream per process, so dialing would end the other link's stream.
            status = "leads to node " + node + " too";
            takeovers = 0;
            reconnectAfter(context.settings().lastBackoff());
            return;
        }
        NodeStream newStream;
        try {
            newStream =
                    new NodeStream(this, context.channels(), context.channels().dial(address), context.settings());
        } catch (RuntimeException | Error thrown) {
            // An exception on the event thread would be lost, and the link would never dial again.
            status = "failed: " + thrown;
            reconnectAfter(context.settings().lastBackoff());
            return;
        }
        stream = newStream;
        newStream.start(hello());
    }

    void close() {
        isClosing = true;
        NodeStream open = stream;
        if (open == null) {
            context.owner().ended(this);
        } else {
            open.disconnect();
        }
    }

    /**
     * Closes the link to a node that has left the cluster. Skips the graceful disconnect, which the node would
     * interpret as the end of this process.
     */
    void retire() {
        isClosing = true;
        NodeStream open = stream;
        if (open == null) {
            context.owner().ended(this);
        } else {
            open.end(new StreamEnd("REMOVED", "the node is no longer a member of the cluster"));
        }
    }

    /** Ends the stream immediately, without waiting for the graceful disconnect. */
    void abort() {
        NodeStream open = stream;
        if (open != null) {
            open.end(new StreamEnd("CLOSED", "closed"));
        }
    }

    /** Validates and applies the node's welcome. Returns the reason to end the stream, or empty. */
    Optional<StreamEnd> welcomed(NodeStream from, Welcome welcome) {
        if (welcome.getVersion() != VERSION) {
            return Optional.of(StreamEnd.malformed("it requires protocol version " + welcome.getVersion()));
        }
        long leaseMillis = Integer.toUnsignedLong(welcome.getSessionLeaseMillis());
        if (leaseMillis == 0 || welcome.getNode().isEmpty() || welcome.getNode().length() > 32) {
            return Optional.of(StreamEnd.malformed("session_lease_millis and node must be set"));
        }
        try {
            Optional<StreamEnd> refusal = context.cluster().accept(welcome);
            if (refusal.isPresent()) {
                return refusal;
            }
        } catch (IllegalArgumentException malformed) {
            return Optional.of(StreamEnd.malformed("welcome: " + malformed.getMessage()));
        }
        node = welcome.getNode();
        isConnected = true;
        welcomedNanos = System.nanoTime();
        reportedRefusals.clear();
        status = "connected to node " + node;
        LOG.info("Connected to a coordinator node: node={} cluster={} address={}", node, welcome.getCluster(), address);
        reader = new NodeFrameReader(ClusterId.parse(welcome.getCluster()), welcome.getShards());
        from.startHeartbeat(TimeUnit.MILLISECONDS.toNanos(leaseMillis));
        context.owner().nodeChanged();
        context.listener().connected(from.connection());
        return leads(from, welcome.getLeadsList());
    }

    /** Dispatches the frames of one message in order. Returns the reason to end the stream, or empty. */
    Optional<StreamEnd> dispatch(NodeStream from, MessageReader message) {
        while (message.next()) {
            NodeFrameReader frameReader = reader;
            if (frameReader == null || from != stream) {
                return Optional.empty();
            }
            NodeFrame frame = frameReader.read(message.frame());
            if (frame instanceof NodeFrame.Malformed malformed) {
                return Optional.of(StreamEnd.malformed(malformed.problem()));
            } else if (frame instanceof NodeFrame.Leading leading) {
                context.cluster().announced(from, leading.shard(), leading.term());
            } else if (frame instanceof NodeFrame.CommandFrame received) {
                context.listener().commandReceived(received.shard(), received.command());
            } else if (frame instanceof NodeFrame.AnswerFrame answered) {
                context.listener().answerReceived(answered.number(), answered.answer());
            } else if (frame instanceof NodeFrame.DeadlockFrame received) {
                context.listener().deadlockMessageReceived(received.message());
            } else if (frame instanceof NodeFrame.TimingsFrame it) {
                context.listener()
                        .timingsReceived(
                                it.xid(),
                                it.timings().getVoteMicros(),
                                it.timings().getLogMicros());
            } else if (frame instanceof NodeFrame.Members members) {
                context.owner().membersReceived(members.version(), members.addresses());
            } else if (frame instanceof NodeFrame.Unknown unknown) {
                LOG.debug("Skipped a frame that only newer versions know: kind={}", unknown.kind());
            }
        }
        return Optional.empty();
    }

    /** Runs the callback, on any thread, once all dispatched frames have been processed. */
    void whenProcessed(Runnable resumeReading) {
        context.listener().whenProcessed(resumeReading);
    }

    /** Handles the end of a stream, and reconnects after a backoff. */
    void ended(NodeStream endedStream, StreamEnd end) {
        if (endedStream != stream) {
            return;
        }
        boolean wasConnected = isConnected;
        stream = null;
        reader = null;
        isConnected = false;
        context.cluster().forget(endedStream);
        if (isClosing) {
            context.owner().ended(this);
            return;
        }
        boolean wasStable = wasConnected && hasPassed(context.settings().lastBackoff(), welcomedNanos);
        failures = wasStable ? 1 : failures + 1;
        if (wasConnected) {
            lostNanos = System.nanoTime();
            countTakeovers(end);
        } else if (!node.isEmpty() && hasPassed(context.settings().refusedBackoff(), lostNanos)) {
            // The node may have moved. Forget its ID, so that its address in the member list is dialed too.
            node = "";
            context.owner().nodeChanged();
        }
        if (end.isPermanent() && !wasConnected) {
            status = "refused: " + end;
            reportRefusal(end);
            reconnectAfter(context.settings().refusedBackoff());
        } else {
            status = (wasConnected ? "lost: " : "failed: ") + end;
            if (wasConnected || failures == 1) {
                LOG.info("No stream to a coordinator node: address={} reason={}", address, end);
            }
            reconnectAfter(backoff());
        }
    }

    private Optional<StreamEnd> leads(NodeStream from, List<Leadership> leads) {
        for (Leadership lead : leads) {
            boolean isShard =
                    lead.getShard() >= 0 && lead.getShard() < context.cluster().shards();
            if (!isShard || lead.getTerm() < 1 || lead.getTerm() > TransactionId.MAX_NUMBER) {
                return Optional.of(StreamEnd.malformed("leads contains an invalid shard or term"));
            }
            context.cluster().announced(from, lead.getShard(), lead.getTerm());
        }
        return Optional.empty();
    }

    private Hello hello() {
        SessionIdentity identity = context.identity();
        Hello.Builder hello = Hello.newBuilder()
                .setOldestVersion(VERSION)
                .setNewestVersion(VERSION)
                .setInstance(identity.instance().incarnation())
                .setNonce(identity.nonce())
                .setName(identity.name())
                .setCluster(context.cluster().cluster().map(ClusterId::toString).orElse(""))
                .setSoftware(identity.software())
                .setPeerAddress(identity.peerAddress());
        identity.ticketKeys()
                .forEach((resource, key) -> hello.putTicketKeys(resource.value(), ByteString.copyFrom(key.bytes())));
        identity.resources().forEach(resource -> hello.addResources(resource.value()));
        identity.secondInstanceResources().forEach(resource -> hello.addSecondInstanceResources(resource.value()));
        return hello.build();
    }

    /**
     * Detects a cloned process. A link that loses its stream to another link of this process backs off, so repeated
     * takeovers must come from a clone.
     */
    private void countTakeovers(StreamEnd end) {
        takeovers = end.reason().equals(StreamEnd.REPLACED) ? takeovers + 1 : 0;
        if (takeovers == CLONE_TAKEOVER_THRESHOLD) {
            LOG.error(
                    "A copy of this process keeps taking over its streams: node={}. The machine was cloned or a"
                            + " checkpoint was restored twice, and each copy may receive the outcomes of the other's"
                            + " transactions. Stop both, and start Assent only after copying",
                    node);
        }
    }

    private void reportRefusal(StreamEnd end) {
        if (reportedRefusals.add(end.reason())) {
            LOG.warn("A coordinator node refuses this process: address={} reason={}", address, end);
            context.listener().refusedPermanently(end.reason(), address + ": " + end.text());
        }
    }

    private Duration backoff() {
        long longest = context.settings().lastBackoff().toMillis();
        long doubled = context.settings().firstBackoff().toMillis() << Math.min(failures - 1, 20);
        long millis = Math.min(longest, doubled);
        return Duration.ofMillis(millis - ThreadLocalRandom.current().nextLong(millis / 2 + 1));
    }

    private static boolean hasPassed(Duration time, long sinceNanos) {
        return System.nanoTime() - sinceNanos > time.toNanos();
    }

    private void reconnectAfter(Duration wait) {
        Future<?> unused = context.channels().events().schedule(this::connect, wait.toNanos(), TimeUnit.NANOSECONDS);
    }
}
