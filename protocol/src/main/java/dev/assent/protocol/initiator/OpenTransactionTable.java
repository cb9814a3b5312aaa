package dev.assent.protocol.initiator;

import dev.assent.api.AbortReason;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.initiator.InitiatorEffect.SendRequest;
import dev.assent.protocol.initiator.InitiatorEffect.XidReplaced;
import dev.assent.protocol.initiator.OpenTransaction.PendingRequest;
import dev.assent.protocol.initiator.OpenTransaction.Stage;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.IdRange;
import dev.assent.protocol.rpc.Request;
import dev.assent.protocol.time.DeadlineQueue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The initiator's transactions that have no final answer, with their pending requests. Not thread-safe. */
final class OpenTransactionTable {
    private static final AbortCause NEVER_COMPLETED =
            AbortCause.of(AbortReason.TIMEOUT, "the application never requested its commit or rollback");

    private final InitiatorSettings settings;
    private final long salt;
    private final Map<TransactionId, OpenTransaction> open = new LinkedHashMap<>();
    private final DeadlineQueue<TransactionId> due;
    private final TreeSet<TransactionId> stale = new TreeSet<>();
    private final Map<Long, TransactionId> byRequestNumber = new LinkedHashMap<>();
    private long lastNumber;

    OpenTransactionTable(InitiatorSettings settings, long salt) {
        this(settings, salt, new DeadlineQueue<>());
    }

    private OpenTransactionTable(InitiatorSettings settings, long salt, DeadlineQueue<TransactionId> due) {
        this.settings = settings;
        this.salt = salt;
        this.due = due;
    }

    OpenTransactionTable copy() {
        OpenTransactionTable copy = new OpenTransactionTable(settings, salt, due.copy());
        copy.open.putAll(open);
        copy.stale.addAll(stale);
        copy.byRequestNumber.putAll(byRequestNumber);
        copy.lastNumber = lastNumber;
        return copy;
    }

    int size() {
        return open.size();
    }

    boolean contains(TransactionId xid) {
        return open.containsKey(xid);
    }

    /** Returns whether the transaction's commit or rollback is in progress. */
    boolean isEnding(TransactionId xid) {
        OpenTransaction transaction = open.get(xid);
        return transaction != null && transaction.stage() == Stage.ENDING;
    }

    /**
     * Returns whether a transaction of the term can still commit and has not requested that. The leader knows those
     * that have, because their requests precede any later message.
     */
    boolean hasRunning(int shard, long term, long nowNanos) {
        return open.values().stream()
                .anyMatch(it -> it.stage() != Stage.ENDING
                        && it.xid().shard() == shard
                        && it.xid().term() == term
                        && nowNanos < it.expiresNanos());
    }

    boolean hasStale() {
        return !stale.isEmpty();
    }

    long nextDeadlineNanos() {
        return due.nextNanos();
    }

    long nextNumber() {
        return ++lastNumber;
    }

    /** Returns the transaction that the request with this number belongs to, or null. */
    @Nullable
    OpenTransaction findByRequest(long number) {
        TransactionId xid = byRequestNumber.get(number);
        return xid == null ? null : open.get(xid);
    }

    void begun(TransactionId xid, long timeoutNanos, long nowNanos) {
        long expires = DeadlineQueue.after(nowNanos, timeoutNanos);
        long forgotten = DeadlineQueue.after(expires, settings.keptAfterTimeoutNanos());
        store(new OpenTransaction(xid, expires, forgotten, Stage.UNEXPOSED, Optional.empty()));
    }

    void exposed(TransactionId xid) {
        OpenTransaction transaction = open.get(xid);
        if (transaction != null && transaction.isUnexposed()) {
            stale.remove(xid);
            // Keep any unanswered Begin, because the application may be idle for a long time.
            store(transaction.at(Stage.EXPOSED));
        }
    }

    /** Moves the oldest stale transaction to this xid. */
    InitiatorEffect replaceXid(TransactionId fresh) {
        TransactionId old = stale.first();
        OpenTransaction before = open.get(old);
        drop(old);
        if (before == null) {
            throw new AssertionError("A stale transaction is missing from the open ones: " + old);
        }
        store(new OpenTransaction(
                fresh, before.expiresNanos(), before.cleanupNanos(), Stage.UNEXPOSED, Optional.empty()));
        return new XidReplaced(old, fresh);
    }

    /** Marks an unexposed transaction to receive a new xid as soon as one is available. */
    private void markStale(OpenTransaction transaction) {
        store(withoutRequest(transaction).at(Stage.STALE));
        stale.add(transaction.xid());
    }

    void beginAnswered(OpenTransaction transaction, Answer answer) {
        boolean isRefused = answer instanceof Answer.Refused refused
                && refused.reason() != Answer.Reason.NOT_LEADER
                && refused.reason() != Answer.Reason.TOO_MANY_TRANSACTIONS;
        if (!isRefused && !(answer instanceof Answer.Begun)) {
            return;
        }
        if (!transaction.isUnexposed()) {
            // If the Begin was refused, the transaction's work or commit will fail with the reason.
            store(withoutRequest(transaction));
        } else if (isRefused) {
            markStale(transaction);
        } else {
            store(withoutRequest(transaction).at(Stage.OPENED));
        }
    }

    /** Sends the commit or rollback request, unless one is already pending. */
    Optional<InitiatorEffect> end(TransactionId xid, Request request, long nowNanos) {
        OpenTransaction before = open.get(xid);
        if (before != null && before.stage() == Stage.ENDING) {
            PendingRequest current = before.pendingRequest().orElseThrow();
            // A rollback may replace a pending commit. A commit never replaces a rollback, or a lost rollback would end
            // in a commit.
            if (current.isRollback() || !(request instanceof Request.Rollback)) {
                return Optional.empty();
            }
        }
        stale.remove(xid);
        OpenTransaction ending = before != null
                ? withoutRequest(before).at(Stage.ENDING)
                : new OpenTransaction(xid, DeadlineQueue.NEVER, DeadlineQueue.NEVER, Stage.ENDING, Optional.empty());
        return Optional.of(send(ending, new PendingRequest(nextNumber(), request, 0, nowNanos), nowNanos));
    }

    /**
     * Resends unanswered requests to the new leader. Unexposed transactions of an earlier term get new xids, because a
     * transaction may commit only in the term in which it began.
     */
    List<InitiatorEffect> leaderReady(int shard, long term, long nowNanos) {
        List<InitiatorEffect> effects = new ArrayList<>();
        for (OpenTransaction transaction : List.copyOf(open.values())) {
            if (transaction.xid().shard() != shard) {
                continue;
            }
            if (transaction.isUnexposed() && transaction.xid().term() < term) {
                markStale(transaction);
            } else {
                transaction.pendingRequest().ifPresent(it -> effects.add(resend(transaction, it, 0, nowNanos)));
            }
        }
        return effects;
    }

    List<InitiatorEffect> tick(long nowNanos) {
        List<InitiatorEffect> effects = new ArrayList<>();
        for (TransactionId xid : due.due(nowNanos)) {
            OpenTransaction transaction = open.get(xid);
            if (transaction == null) {
                continue;
            }
            if (transaction.stage() != Stage.ENDING && nowNanos >= transaction.cleanupNanos()) {
                // An xid that the leader never sees keeps its range open, and an instance may hold only a few ranges.
                end(xid, new Request.Rollback(xid, NEVER_COMPLETED), nowNanos).ifPresent(effects::add);
            } else {
                transaction
                        .pendingRequest()
                        .ifPresent(it -> effects.add(resend(transaction, it, it.attempts(), nowNanos)));
            }
        }
        return effects;
    }

    /**
     * Opens the lease's transactions at the leader, which treats unseen xids as aborted when the lease ends. This
     * includes exposed ones, because they may not have enlisted anything yet. Opening a transaction twice is harmless.
     */
    List<InitiatorEffect> openAll(XidAllocator.Lease lease, long nowNanos) {
        List<InitiatorEffect> effects = new ArrayList<>();
        for (OpenTransaction transaction : List.copyOf(open.values())) {
            TransactionId xid = transaction.xid();
            boolean isInRange = xid.shard() == lease.shard() && IdRange.of(xid).equals(lease.idRange());
            boolean mayBeUnknownToLeader =
                    transaction.stage() == Stage.UNEXPOSED || transaction.stage() == Stage.EXPOSED;
            if (isInRange && mayBeUnknownToLeader) {
                long left = Math.max(1, transaction.expiresNanos() - nowNanos);
                Request begin = new Request.Begin(Optional.of(xid), left);
                effects.add(send(transaction, new PendingRequest(nextNumber(), begin, 0, nowNanos), nowNanos));
            }
        }
        return effects;
    }

    void drop(TransactionId xid) {
        OpenTransaction transaction = open.remove(xid);
        if (transaction != null) {
            withoutRequest(transaction);
        }
        due.remove(xid);
        stale.remove(xid);
    }

    private InitiatorEffect resend(OpenTransaction transaction, PendingRequest pending, int attempts, long nowNanos) {
        return send(transaction, new PendingRequest(pending.number(), pending.request(), attempts, nowNanos), nowNanos);
    }

    private InitiatorEffect send(OpenTransaction transaction, PendingRequest pending, long nowNanos) {
        TransactionId xid = transaction.xid();
        long next = DeadlineQueue.after(
                nowNanos, settings.requestBackoff().delayNanos(pending.attempts(), salt + xid.seq()));
        PendingRequest sent = new PendingRequest(pending.number(), pending.request(), pending.attempts() + 1, next);
        byRequestNumber.put(pending.number(), xid);
        store(transaction.withRequest(Optional.of(sent)));
        return new SendRequest(xid.shard(), pending.number(), pending.request());
    }

    private void store(OpenTransaction transaction) {
        OpenTransaction before = open.put(transaction.xid(), transaction);
        long dueBefore = before == null ? DeadlineQueue.NEVER : before.dueNanos();
        if (transaction.dueNanos() != dueBefore) {
            due.set(transaction.xid(), transaction.dueNanos());
        }
    }

    private OpenTransaction withoutRequest(OpenTransaction transaction) {
        if (transaction.pendingRequest().isEmpty()) {
            return transaction;
        }
        byRequestNumber.remove(transaction.pendingRequest().get().number());
        return transaction.withRequest(Optional.empty());
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("OpenTransactionTable[");
        open.values().forEach(transaction -> text.append("\n  ").append(transaction));
        return text.append("\n  stale=" + stale + ", byRequestNumber=" + byRequestNumber + ", lastNumber=" + lastNumber
                        + "]")
                .toString();
    }
}
