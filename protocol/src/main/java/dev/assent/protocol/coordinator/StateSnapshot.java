package dev.assent.protocol.coordinator;

import dev.assent.api.TransactionId;
import dev.assent.protocol.Decision;
import dev.assent.protocol.rpc.IdRange;
import java.util.List;
import java.util.Optional;

/**
 * An immutable snapshot of a {@link ReplicatedState} in canonical order, so that equal states have equal snapshots.
 *
 * @param cluster the shard's first record; empty while the log has none
 * @param leader the last valid LeaderStarted record
 * @param leaderTerm the term of that record, or 0
 * @param decisions the decision table, sorted by xid
 * @param outcomes one row per ID range; a transaction's bit is set if it committed and has ended
 * @param forgotten one bit per ID range, set if its outcomes are no longer retained
 * @param heuristics the unsettled heuristics, sorted by xid and branch
 * @param abandoned the unsettled abandonments, sorted by xid and branch
 * @param settled the operators' acknowledgements for unended transactions, sorted by xid and branch
 * @param preCommits the three-phase commits that have not ended, sorted by xid
 * @param abortedPreCommits the three-phase commits of the leader's term that aborted and ended, sorted; kept to detect duplicate
 *     records
 * @param audit the latest actions of operators, oldest first
 */
public record StateSnapshot(
        Optional<LogRecord.ClusterCreated> cluster,
        Optional<LogRecord.LeaderStarted> leader,
        long leaderTerm,
        List<LogRecord.CommitDecided> decisions,
        List<BitRow> outcomes,
        List<BitRow> forgotten,
        List<LogRecord.HeuristicFound> heuristics,
        List<LogRecord.Abandoned> abandoned,
        List<LogRecord.Settled> settled,
        List<PreCommit> preCommits,
        List<TransactionId> abortedPreCommits,
        List<LogRecord.Audited> audit) {
    public StateSnapshot {
        decisions = List.copyOf(decisions);
        outcomes = List.copyOf(outcomes);
        forgotten = List.copyOf(forgotten);
        heuristics = List.copyOf(heuristics);
        abandoned = List.copyOf(abandoned);
        settled = List.copyOf(settled);
        preCommits = List.copyOf(preCommits);
        abortedPreCommits = List.copyOf(abortedPreCommits);
        audit = List.copyOf(audit);
    }

    /** The snapshot of an empty log. */
    public static final StateSnapshot EMPTY = new StateSnapshot(
            Optional.empty(),
            Optional.empty(),
            0,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of());

    /**
     * One bit for each of 1,024 consecutive numbers of a term.
     *
     * @param row the term and the index of the row
     * @param words exactly 16 words; number n of the row is bit {@code n % 64} of word {@code n / 64}
     */
    public record BitRow(IdRange row, List<Long> words) {
        public BitRow {
            words = List.copyOf(words);
            if (words.size() != IdRange.SIZE / Long.SIZE) {
                throw new IllegalArgumentException("a row has 16 words, not " + words.size());
            }
        }
    }

    /**
     * A three-phase commit whose branches own the decision.
     *
     * @param decision the decision, if the log has recorded it
     */
    public record PreCommit(LogRecord.PreCommitStarted started, Optional<Decision> decision) {
        public TransactionId xid() {
            return started.xid();
        }
    }
}
