package dev.assent.sdk.internal.branch;

import dev.assent.api.BranchId;
import dev.assent.api.ResourceName;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.FenceState;
import dev.assent.protocol.branch.TccEffect;
import dev.assent.protocol.branch.TccInput;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Performs the work of TCC branches for the branch driver: accesses fence rows and runs the application's code.
 * Implementations must be thread-safe.
 */
public interface TccBranchHandler {
    /** The maximum number of fence rows in one page. */
    int PAGE_SIZE = 256;

    /** Starts an effect without blocking, and passes its result to the callback. */
    void execute(TccEffect effect, Consumer<TccInput> answer);

    /**
     * Returns the next page of at most {@value #PAGE_SIZE} fence rows. After the last page, the listing starts over.
     * Blocks.
     *
     * @param isUnfinished true for branches that wait for Confirm or Cancel, false for completed branches
     */
    FencePage list(ResourceName resource, boolean isUnfinished) throws SQLException;

    /** Returns the committed state of a branch's fence row, or empty if there is no row. Blocks. */
    Optional<FenceState> find(BranchRef branch) throws SQLException;

    /** Deletes the fence rows of completed branches. Blocks. */
    void remove(ResourceName resource, List<BranchRef> rows) throws SQLException;

    /** Returns the join token of a Try that is running in this process, or 0. */
    default long joinTokenOf(BranchId branch) {
        return 0;
    }

    /** The handler of an instance without TCC operations. It leaves every branch to other instances. */
    TccBranchHandler NONE = new TccBranchHandler() {
        @Override
        public void execute(TccEffect effect, Consumer<TccInput> answer) {
            answer.accept(new TccInput.Busy(effect.branch(), "this participant declares no TCC operation"));
        }

        @Override
        public FencePage list(ResourceName resource, boolean isUnfinished) {
            return FencePage.NONE;
        }

        @Override
        public Optional<FenceState> find(BranchRef branch) {
            return Optional.empty();
        }

        @Override
        public void remove(ResourceName resource, List<BranchRef> rows) {}
    };
}
