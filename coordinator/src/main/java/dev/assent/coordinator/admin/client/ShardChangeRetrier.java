package dev.assent.coordinator.admin.client;

import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.admin.ClusterRefusedException;
import dev.assent.coordinator.config.Member;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Sends one change for one shard to the shard's current leader. Retries transient failures, such as a leader change or
 * another change in progress, for a limited time.
 */
final class ShardChangeRetrier {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** An election usually takes a second or two, and sometimes longer. */
    private static final int ATTEMPTS_FOR_A_LEADER = 40;

    /** Enough attempts for the leader to notice a node that just failed or restarted. */
    private static final int ATTEMPTS_FOR_A_QUORUM = 12;

    private static final int ATTEMPTS = 60;

    private final Supplier<ClusterSurvey> surveys;
    private final Function<String, AdminClient> clients;
    private final Consumer<String> progress;

    ShardChangeRetrier(
            Supplier<ClusterSurvey> surveys, Function<String, AdminClient> clients, Consumer<String> progress) {
        this.progress = progress;
        this.surveys = surveys;
        this.clients = clients;
    }

    /**
     * Waits until the shard has a leader and a reachable majority. A leader that has just lost its followers still
     * reports itself as the leader.
     *
     * @throws ClusterRefusedException on timeout
     */
    ClusterSurvey requireLeader(int shard) throws ClusterRefusedException {
        return awaitLed(List.of(shard));
    }

    /**
     * Waits until all shards have a leader and a reachable majority in one survey. Only such a survey lists the current
     * and former members reliably, because a ready leader has applied all earlier entries.
     *
     * @throws ClusterRefusedException on timeout
     */
    ClusterSurvey requireLeaders(int shards) throws ClusterRefusedException {
        return awaitLed(IntStream.range(0, shards).boxed().toList());
    }

    private ClusterSurvey awaitLed(List<Integer> shards) throws ClusterRefusedException {
        for (int attempt = 1; ; attempt++) {
            ClusterSurvey now = surveys.get();
            Optional<Integer> leaderless = shards.stream()
                    .filter(shard -> now.leader(shard).isEmpty() || !hasMajority(shard, now))
                    .findFirst();
            if (leaderless.isEmpty()) {
                return now;
            }
            if (attempt >= ATTEMPTS_FOR_A_LEADER) {
                throw leaderless(leaderless.get(), now);
            }
            pause();
        }
    }

    /** Adds a member and returns whether the membership changed. */
    boolean add(int shard, Member added) throws ClusterRefusedException {
        return step(shard, leader -> leader.addMember(shard, added));
    }

    /** Removes a member and returns whether the membership changed. */
    boolean remove(int shard, NodeId removed) throws ClusterRefusedException {
        return step(shard, leader -> leader.removeMember(shard, removed));
    }

    /** Transfers the leadership, waits until the node is the ready leader, and returns whether the leader changed. */
    boolean transfer(int shard, NodeId to) throws ClusterRefusedException {
        boolean isChanged = false;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (requireLeader(shard).leader(shard).filter(to::equals).isPresent()) {
                return isChanged;
            }
            isChanged |= step(shard, leader -> {
                int aborted = leader.transferLeadership(shard, to);
                if (aborted > 0) {
                    progress.accept("Shard " + shard
                            + ": the drain timed out (node.drain-timeout); transactions aborted: " + aborted);
                }
                return true;
            });
            pause();
        }
        throw ClusterRefusedException.refused(
                "Could not transfer shard " + shard + " to '" + to + "'.",
                "The node did not become a ready leader in time.",
                "Check ./assent cluster status and the node's log, and run the command again.");
    }

    private interface LeaderCall {
        boolean ask(AdminClient leader);
    }

    private boolean step(int shard, LeaderCall call) throws ClusterRefusedException {
        Optional<StatusRuntimeException> last = Optional.empty();
        int risks = 0;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            ClusterSurvey now = requireLeader(shard);
            String leader = now.leader(shard).flatMap(now::address).orElseThrow();
            try {
                return call.ask(clients.apply(leader));
            } catch (StatusRuntimeException e) {
                last = Optional.of(e);
                risks += AdminErrors.reason(e).equals("QUORUM_AT_RISK") ? 1 : 0;
                if (!isRetryable(e) || risks >= ATTEMPTS_FOR_A_QUORUM) {
                    throw refused(shard, e);
                }
            }
            pause();
        }
        throw refused(shard, last.orElseThrow());
    }

    private static boolean isRetryable(StatusRuntimeException e) {
        return switch (AdminErrors.reason(e)) {
            case "NOT_LEADER", "CHANGE_UNDER_WAY", "QUORUM_AT_RISK", "NOT_DONE", "OPENING" -> true;
            case "" -> AdminErrors.isUnreachable(e);
            default -> false;
        };
    }

    private static ClusterRefusedException refused(int shard, StatusRuntimeException e) {
        String remedy = switch (AdminErrors.reason(e)) {
            case "ID_SPENT" ->
                "Give the new node an id that was never used and an empty data directory, and add it again.";
            case "CLASH" -> "Remove the node that has the address first, or give the new node another address.";
            case "QUORUM_AT_RISK" ->
                "Restart the unreachable nodes, or remove them if they are permanently gone. Then repeat this command.";
            case "NOT_DONE" ->
                "Check that the nodes reach each other's raft-port, and run the command again. It resumes where it"
                        + " stopped.";
            default -> "Check ./assent cluster status, and run the command again. It resumes where it stopped.";
        };
        return ClusterRefusedException.refused(
                "Shard " + shard + " was not changed: " + AdminErrors.text(e) + ".",
                "Earlier shards keep their changes. Later shards were not changed.",
                remedy);
    }

    private static boolean hasMajority(int shard, ClusterSurvey survey) {
        int members = survey.members(shard).size();
        return members - survey.unreachableMembers(shard).size() >= members / 2 + 1;
    }

    private static ClusterRefusedException leaderless(int shard, ClusterSurvey survey) {
        List<NodeId> unreachable = survey.unreachableMembers(shard);
        int members = survey.members(shard).size();
        int needed = members / 2 + 1;
        int alive = members - unreachable.size();
        if (hasMajority(shard, survey)) {
            return ClusterRefusedException.unreachable(
                    "Shard " + shard + " has no leader.",
                    "Enough members answer, but they may be unable to reach each other.",
                    "Check ./assent cluster status and the nodes' logs, and run the command again.");
        }
        return ClusterRefusedException.unreachable(
                "Shard " + shard + " cannot be changed: of its " + members + " members only " + alive + " answer, and "
                        + needed + " are needed.",
                "A membership change needs a majority, because the unreachable members could hold decisions that no"
                        + " other node has. Nothing was changed.",
                "Start " + (needed - alive == 1 ? "one" : Integer.toString(needed - alive)) + " of " + unreachable
                        + " again with the original data directory; there is no other fix. Then run the command"
                        + " again.");
    }

    private static void pause() {
        LockSupport.parkNanos(PAUSE_NANOS);
    }
}
