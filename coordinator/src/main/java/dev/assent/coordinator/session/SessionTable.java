package dev.assent.coordinator.session;

import dev.assent.api.InstanceId;
import dev.assent.coordinator.shard.ShardInbox;
import dev.assent.proto.v1.Leadership;
import dev.assent.proto.wire.MessageBytes;
import dev.assent.proto.wire.MessageWriter;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.NodeId;
import dev.assent.protocol.deadlock.WaitReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps instances to their streams, and holds the leadership and member information for new streams. Opening and closing
 * are serialized. Otherwise the close of a replaced stream could reach a shard after its successor opened, and close
 * the new session.
 */
final class SessionTable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionTable.class);

    private final List<ShardInbox> inboxes;
    private final Map<String, InstanceStream> streams = new ConcurrentHashMap<>();
    /** The most recently connected instance for each identity and instance name. */
    private final Map<String, InstanceId> names = new HashMap<>();

    private final PeerDirectory peers = new PeerDirectory();
    private final DeadlockDetector deadlocks = new DeadlockDetector(streams::get);
    private final TimingReports timings = new TimingReports(streams::get);
    private final Map<InstanceId, Input.SessionOpened> sessions = new ConcurrentHashMap<>();
    private final SortedMap<Integer, Long> leads = new TreeMap<>();
    private SortedMap<NodeId, String> members = new TreeMap<>();
    private @Nullable MessageBytes membersMessage;

    SessionTable(List<ShardInbox> inboxes) {
        this.inboxes = List.copyOf(inboxes);
    }

    /**
     * Registers the stream as the destination for its instance's messages.
     *
     * @param peer the instance as a 3PC peer
     * @return the replaced stream, or null
     */
    synchronized @Nullable InstanceStream open(
            InstanceStream stream, Input.SessionOpened opened, PeerDirectory.Peer peer) {
        peers.add(opened.instance(), peer);
        warnOfDuplicateName(opened);
        sessions.put(opened.instance(), opened);
        InstanceStream replaced = streams.put(opened.instance().incarnation(), stream);
        offerToAll(opened);
        if (membersMessage != null) {
            stream.send(membersMessage);
        }
        return replaced;
    }

    /** Removes the stream, unless another stream has replaced it. */
    synchronized void close(InstanceStream stream, Input.SessionClosed closed) {
        if (streams.remove(closed.instance().incarnation(), stream)) {
            peers.remove(closed.instance());
            sessions.remove(closed.instance());
            names.values().remove(closed.instance());
            offerToAll(closed);
        }
    }

    /**
     * Warns if two instances use one name. Usually the older instance's machine crashed, and its broken stream is not
     * detected yet.
     */
    private void warnOfDuplicateName(Input.SessionOpened opened) {
        InstanceId previous = names.put(opened.caller().identity() + " " + opened.name(), opened.instance());
        if (previous != null && !previous.equals(opened.instance())) {
            LOG.warn(
                    "Two instances use the same name. If both are running, give each a unique instanceName, or each"
                            + " connect aborts the other's work: instance={}, name={}, otherInstance={}",
                    opened.instance(),
                    opened.name(),
                    previous);
        }
    }

    @Nullable
    InstanceStream stream(String incarnation) {
        return streams.get(incarnation);
    }

    /** Passes a wait report to the deadlock detector, unless it is about a resource that the instance does not serve. */
    void report(String identity, InstanceId from, WaitReport report, long nowNanos) {
        Input.SessionOpened session = sessions.get(from);
        if (session != null
                && report.resource().map(session.resources()::contains).orElse(true)) {
            deadlocks.report(identity, from, report, nowNanos);
        }
    }

    TimingReports timings() {
        return timings;
    }

    DeadlockDetector deadlocks() {
        return deadlocks;
    }

    /** Returns the directory of 3PC peers. */
    PeerDirectory peers() {
        return peers;
    }

    List<InstanceStream> streams() {
        return List.copyOf(streams.values());
    }

    /** Returns the shards that this node currently leads. */
    synchronized List<Leadership> leads() {
        List<Leadership> all = new ArrayList<>();
        leads.forEach((shard, term) ->
                all.add(Leadership.newBuilder().setShard(shard).setTerm(term).build()));
        return all;
    }

    /**
     * Announces leadership. Holds the same lock as {@link #open}, so that each stream learns of it from its welcome or
     * from this frame.
     */
    synchronized void announceReady(int shard, long term) {
        leads.put(shard, term);
        if (shard == DeadlockDetector.SHARD) {
            deadlocks.lead(term);
        }
        sendToAll(message(writer -> NodeFrameWriter.leading(writer, shard, term)));
    }

    /** Stores the member list for new streams, and broadcasts it if it changed. */
    synchronized void announceMembers(long version, SortedMap<NodeId, String> addresses) {
        MessageBytes message = message(writer -> NodeFrameWriter.members(writer, version, addresses));
        boolean isChanged = !members.equals(addresses);
        members = new TreeMap<>(addresses);
        membersMessage = message;
        if (isChanged) {
            sendToAll(message);
        }
    }

    synchronized void announceLost(int shard) {
        leads.remove(shard);
        if (shard == DeadlockDetector.SHARD) {
            deadlocks.stop();
        }
    }

    private static MessageBytes message(Consumer<MessageWriter> frame) {
        MessageWriter writer = new MessageWriter();
        frame.accept(writer);
        return Objects.requireNonNull(writer.poll());
    }

    private void sendToAll(MessageBytes message) {
        streams.values().forEach(stream -> stream.send(message));
    }

    private void offerToAll(Input input) {
        inboxes.forEach(inbox -> inbox.offer(List.of(input), () -> {}));
    }
}
