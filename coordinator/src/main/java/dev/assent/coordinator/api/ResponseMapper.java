package dev.assent.coordinator.api;

import dev.assent.api.BranchId;
import dev.assent.coordinator.session.AbortCauseCodec;
import dev.assent.proto.v1.BeginResponse;
import dev.assent.proto.v1.BranchView;
import dev.assent.proto.v1.CommitResponse;
import dev.assent.proto.v1.GetOutcomeResponse;
import dev.assent.proto.v1.Outcome;
import dev.assent.proto.v1.Result;
import dev.assent.proto.v1.RollbackResponse;
import dev.assent.proto.v1.TransactionTimes;
import dev.assent.protocol.coordinator.TransactionView;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.JoinKey;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Converts the core's answers to gRPC responses. */
final class ResponseMapper {
    private ResponseMapper() {}

    static BeginResponse begun(Answer answer) {
        if (answer instanceof Answer.Begun begun) {
            return BeginResponse.newBuilder()
                    .setXid(begun.xid().toString())
                    .setToken(begun.token() == 0 ? "" : JoinKey.format(begun.token()))
                    .setTimeoutMillis(millis(begun.timeoutNanos()))
                    .build();
        }
        throw unexpected(answer);
    }

    static CommitResponse commit(Answer answer) {
        return CommitResponse.newBuilder().setResult(result(answer)).build();
    }

    static RollbackResponse rollback(Answer answer) {
        return RollbackResponse.newBuilder().setResult(result(answer)).build();
    }

    static GetOutcomeResponse outcome(Answer answer) {
        return GetOutcomeResponse.newBuilder().setResult(result(answer)).build();
    }

    /** Returns the given empty response if the operator's request succeeded. */
    static <T> T done(Answer answer, T response) {
        if (answer instanceof Answer.Done) {
            return response;
        }
        throw unexpected(answer);
    }

    private static Result result(Answer answer) {
        if (answer instanceof Answer.Committed committed) {
            return result(Outcome.COMMITTED, committed.unacknowledged());
        }
        if (answer instanceof Answer.Aborted aborted) {
            return Result.newBuilder()
                    .setOutcome(Outcome.ABORTED)
                    .setCause(AbortCauseCodec.toProto(aborted.cause()))
                    .build();
        }
        if (answer instanceof Answer.Pending) {
            return result(Outcome.PENDING, List.of());
        }
        if (answer instanceof Answer.Mixed mixed) {
            return result(Outcome.MIXED, mixed.branches());
        }
        if (answer instanceof Answer.Hazard hazard) {
            return result(Outcome.HAZARD, hazard.branches());
        }
        if (answer instanceof Answer.OutcomeExpired) {
            return result(Outcome.EXPIRED, List.of());
        }
        throw unexpected(answer);
    }

    static dev.assent.proto.v1.TransactionView view(TransactionView view) {
        dev.assent.proto.v1.TransactionView.Builder builder = dev.assent.proto.v1.TransactionView.newBuilder()
                .setXid(view.xid().toString())
                .setState(view.state())
                .setVersion(view.version())
                .setDecidedAtMillis(view.decidedAtMillis())
                .setRemainingMillis(millis(view.remainingNanos()));
        for (TransactionView.BranchView branch : view.branches()) {
            builder.addBranches(BranchView.newBuilder()
                    .setBranch(branch.branch().toString())
                    .setState(branch.state())
                    .setNote(branch.note()));
        }
        view.cause().ifPresent(cause -> builder.setCause(AbortCauseCodec.toProto(cause)));
        view.history().ifPresent(history -> builder.setTimes(times(history)));
        Explanation explanation = Explanation.of(view);
        return builder.setExplanation(explanation.text())
                .setAdvice(explanation.advice())
                .setStuck(Explanation.isStuck(view))
                .build();
    }

    private static TransactionTimes times(TransactionView.History history) {
        TransactionTimes.Builder times = TransactionTimes.newBuilder()
                .setOwner(history.owner())
                .setAgeMicros(TimeUnit.NANOSECONDS.toMicros(history.ageNanos()))
                .setDurationMicros(TimeUnit.NANOSECONDS.toMicros(history.durationNanos()));
        for (TransactionView.Event event : history.events()) {
            times.addEventsBuilder()
                    .setOffsetMicros(TimeUnit.NANOSECONDS.toMicros(event.offsetNanos()))
                    .setStep(event.step().name())
                    .setBranch(event.branch().map(BranchId::toString).orElse(""));
        }
        return times.build();
    }

    private static Result result(Outcome outcome, List<BranchId> branches) {
        Result.Builder result = Result.newBuilder().setOutcome(outcome);
        branches.forEach(branch -> result.addBranches(branch.toString()));
        return result.build();
    }

    private static int millis(long nanos) {
        return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    private static IllegalStateException unexpected(Answer answer) {
        return new IllegalStateException("Unexpected answer for this call: " + answer);
    }
}
