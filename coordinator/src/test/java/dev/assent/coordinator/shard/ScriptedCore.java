package dev.assent.coordinator.shard;

import dev.assent.api.TransactionId;
import dev.assent.protocol.coordinator.CoordinatorCore;
import dev.assent.protocol.coordinator.Effect;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.coordinator.ShardActivity;
import dev.assent.protocol.coordinator.TransactionFilter;
import dev.assent.protocol.coordinator.TransactionListing;
import dev.assent.protocol.coordinator.TransactionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A core that records its inputs and returns scripted effects. */
final class ScriptedCore implements CoordinatorCore {
    final List<Input> inputs = new ArrayList<>();
    final Function<Input, List<Effect>> script;
    long deadlineNanos = Long.MAX_VALUE;

    @Nullable
    Error deadlineError;

    ScriptedCore(Function<Input, List<Effect>> script) {
        this.script = script;
    }

    @Override
    public List<Effect> on(Input input, long nowNanos) {
        inputs.add(input);
        if (input instanceof Input.Tick) {
            deadlineNanos = Long.MAX_VALUE;
        }
        return script.apply(input);
    }

    @Override
    public long nextDeadlineNanos() {
        Error error = deadlineError;
        if (error != null) {
            throw error;
        }
        return deadlineNanos;
    }

    @Override
    public Optional<TransactionView> view(TransactionId xid, long nowNanos) {
        return Optional.empty();
    }

    @Override
    public TransactionListing list(TransactionFilter filter, TransactionListing.Window window, long nowNanos) {
        throw new UnsupportedOperationException();
    }

    @Override
    public int transactionCount() {
        return inputs.size();
    }

    @Override
    public ShardActivity activity(long nowNanos) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<LogRecord.Audited> audit() {
        return List.of();
    }
}
