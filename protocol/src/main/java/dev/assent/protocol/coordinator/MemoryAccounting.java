package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.access.Caller;
import dev.assent.protocol.access.Identity;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the memory that a leader's transactions use, in total and per instance. The transaction count is not a
 * useful bound, because a transaction with 256 branches takes a hundred times as much as one with none. A transaction
 * is charged to the instance that leased its ID. A branch is charged to the instance that first enlisted it, even if a
 * TCC branch later moves.
 *
 * <p>Sizes are for a 64-bit JVM, rounded up. They include the decision table entry and the commit's call counts, both
 * of which list the branches again.
 */
final class MemoryAccounting {
    /** The size of a transaction without branches, including its waiting requests and abort cause. */
    static final long TRANSACTION_BYTES = 2_000;

    static final long BRANCH_BYTES = 700;

    private long bytes;
    private final Map<InstanceId, Long> byInstance = new LinkedHashMap<>();
    /** The sender chooses a branch's ID, so the ID alone is not unique. */
    private record TccBranch(TransactionId xid, BranchId id) {}

    /** The instance charged for each TCC branch, whose ID names no instance. */
    private final Map<TccBranch, InstanceId> tccOwners = new LinkedHashMap<>();

    private final Map<Identity, Integer> transactionsByIdentity = new LinkedHashMap<>();
    private final Map<ResourceName, Integer> branchesByResource = new LinkedHashMap<>();

    /** The number of transactions without a known owner that wait for each resource. */
    private final Map<ResourceName, Integer> ownerlessByResource = new LinkedHashMap<>();

    MemoryAccounting copy() {
        MemoryAccounting copy = new MemoryAccounting();
        copy.bytes = bytes;
        copy.transactionsByIdentity.putAll(transactionsByIdentity);
        copy.branchesByResource.putAll(branchesByResource);
        copy.ownerlessByResource.putAll(ownerlessByResource);
        copy.byInstance.putAll(byInstance);
        copy.tccOwners.putAll(tccOwners);
        return copy;
    }

    /** Returns the total. */
    long bytes() {
        return bytes;
    }

    /** Returns the bytes charged to the instance. */
    long bytesOf(InstanceId instance) {
        return byInstance.getOrDefault(instance, 0L);
    }

    /** Returns the bytes of the caller's transactions and of the branches of its resources. */
    long bytesOf(Caller caller) {
        long sum = TRANSACTION_BYTES * transactionsOf(caller);
        for (ResourceName resource : caller.resources()) {
            sum += BRANCH_BYTES * branchesByResource.getOrDefault(resource, 0);
        }
        return sum;
    }

    /** Returns the number of the caller's transactions, and of the ownerless ones that wait for its resources. */
    int transactionsOf(Caller caller) {
        int sum = transactionsByIdentity.getOrDefault(caller.identity(), 0);
        if (!ownerlessByResource.isEmpty()) {
            for (ResourceName resource : caller.resources()) {
                sum += ownerlessOf(resource);
            }
        }
        return sum;
    }

    /** Returns the number of transactions without a known owner that wait for the resource. */
    int ownerlessOf(ResourceName resource) {
        return ownerlessByResource.getOrDefault(resource, 0);
    }

    /** Counts a transaction of the identity in or out. */
    void count(Identity owner, int change) {
        transactionsByIdentity.merge(owner, change, MemoryAccounting::sumOrNone);
    }

    /**
     * Counts a transaction without a known owner in or out. The log names no owners, so a service that never
     * acknowledges would otherwise get a new quota from each leader, until the shard is full.
     */
    void countOwnerless(Transaction tx, int change) {
        Stream<BranchId> awaited = tx instanceof ThreePhaseTransaction.PreCommitting undecided
                ? undecided.acceptors().stream()
                : ShardInspector.phaseTwoBranches(tx).stream()
                        .filter(branch -> !branch.isAcknowledged())
                        .map(PhaseTwoBranch::id);
        awaited.map(BranchId::resource)
                .distinct()
                .forEach(resource -> ownerlessByResource.merge(resource, change, MemoryAccounting::sumOrNone));
    }

    private static @Nullable Integer sumOrNone(Integer had, Integer plus) {
        return had + plus == 0 ? null : had + plus;
    }

    void add(Optional<InstanceId> owner, Transaction transaction) {
        charge(owner.orElse(null), TRANSACTION_BYTES);
        addBranches(transaction, 0);
    }

    void remove(Optional<InstanceId> owner, Transaction transaction) {
        charge(owner.orElse(null), -TRANSACTION_BYTES);
        for (int i = 0; i < transaction.branchCount(); i++) {
            removeBranch(transaction.xid(), transaction.branch(i));
        }
    }

    /** Accounts for a transition, which keeps the branches, adds some or drops some. */
    void change(Transaction before, Transaction after) {
        if (after.branchCount() > before.branchCount()) {
            addBranches(after, before.branchCount());
        } else if (after.branchCount() < before.branchCount()) {
            Set<BranchId> left = new LinkedHashSet<>();
            for (int i = 0; i < after.branchCount(); i++) {
                left.add(after.branch(i));
            }
            for (int i = 0; i < before.branchCount(); i++) {
                if (!left.contains(before.branch(i))) {
                    removeBranch(before.xid(), before.branch(i));
                }
            }
        }
    }

    private void addBranches(Transaction transaction, int from) {
        for (int i = from; i < transaction.branchCount(); i++) {
            InstanceId owner = transaction.owner(i);
            if (transaction.branch(i).isTcc()) {
                tccOwners.put(new TccBranch(transaction.xid(), transaction.branch(i)), owner);
            }
            charge(owner, BRANCH_BYTES);
            branchesByResource.merge(transaction.branch(i).resource(), 1, MemoryAccounting::sumOrNone);
        }
    }

    private void removeBranch(TransactionId xid, BranchId branch) {
        InstanceId owner = branch.isTcc() ? tccOwners.remove(new TccBranch(xid, branch)) : branch.instance();
        charge(owner, -BRANCH_BYTES);
        branchesByResource.merge(branch.resource(), -1, MemoryAccounting::sumOrNone);
    }

    private void charge(@Nullable InstanceId owner, long deltaBytes) {
        bytes += deltaBytes;
        if (owner != null) {
            byInstance.merge(owner, deltaBytes, (had, plus) -> had + plus == 0 ? null : had + plus);
        }
    }
}
