package dev.assent.cli.tx;

import dev.assent.api.BranchId;
import dev.assent.cli.CommandFailedException;
import dev.assent.cli.ExitCode;
import dev.assent.cli.tx.TxAction.Target;
import dev.assent.coordinator.util.Problem;
import dev.assent.proto.v1.ListTransactionsRequest;
import dev.assent.proto.v1.TransactionView;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/**
 * An action and its targets, in the state in which the operator confirms them. Each target is a separate request with
 * its own audit entry, so an interrupted run can be repeated with the same filter.
 *
 * @param isComplete false if more transactions match than one plan holds, or a node did not answer
 */
public record ActionPlan(TxAction action, List<Target> targets, boolean isComplete) {
    /** The audit log keeps this many entries, so one run does not displace its own first entries. */
    static final int MAX_TARGETS = 10_000;

    private static final int PAGE = 1_000;
    private static final int THREADS = 16;

    /** The number of targets that were changed, and the problem of each other target. */
    public record Result(int done, List<Failure> failures) {}

    /** A target that was refused, or whose result is unknown. */
    public record Failure(Target target, CommandFailedException error) {}

    /** Selects the targets among the transactions that match. A resource in the filter also restricts the branches. */
    public static ActionPlan of(TxAction action, FilterOptions filter, TransactionClient client) {
        Map<String, List<Target>> byXid = new LinkedHashMap<>();
        int count = 0;
        ListTransactionsRequest.Builder request = filter.request().setLimit(PAGE);
        TransactionList page;
        do {
            page = client.list(request.build());
            for (TransactionView view : page.incomplete()) {
                List<Target> targets = action.targets(view).stream()
                        .filter(target -> !action.isOnBranch() || isIn(target, filter.resource()))
                        .toList();
                if (!targets.isEmpty() && byXid.putIfAbsent(view.getXid(), targets) == null) {
                    count += targets.size();
                }
            }
            request.setSkip(request.getSkip() + PAGE);
        } while (page.leftOff() > 0 && count < MAX_TARGETS);
        return new ActionPlan(
                action,
                byXid.values().stream().flatMap(List::stream).limit(MAX_TARGETS).toList(),
                page.leftOff() == 0 && count <= MAX_TARGETS && page.unanswered().isEmpty());
    }

    private static boolean isIn(Target target, String resource) {
        return resource.isEmpty()
                || BranchId.parse(target.branch().getBranch())
                        .resource()
                        .toString()
                        .equals(resource);
    }

    /** Returns the distinct effects of the action on the targets. */
    public List<String> effects() {
        return targets.stream().map(action::effect).distinct().toList();
    }

    /**
     * Checks a reason before anything is sent.
     *
     * @throws CommandFailedException if the reason is missing or too long
     */
    public static void checkReason(String reason) {
        if (reason.isBlank()) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "The reason is missing.",
                            "",
                            "Add --reason \"…\". The reason is recorded with the action."));
        } else if (reason.length() > Request.MAX_REASON_LENGTH) {
            throw new CommandFailedException(
                    ExitCode.USAGE,
                    new Problem(
                            "The reason is too long.",
                            "",
                            "Use at most " + Request.MAX_REASON_LENGTH + " characters."));
        }
    }

    /** Sends the action for every target. Stops sending once a leader is unreachable. */
    public Result run(TransactionClient client, String reason) {
        checkReason(reason);
        AtomicBoolean isUnreachable = new AtomicBoolean();
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            List<CompletableFuture<List<Failure>>> runs = targets.stream()
                    .collect(Collectors.groupingBy(it -> it.seen().getXid(), LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .stream()
                    .map(group ->
                            CompletableFuture.supplyAsync(() -> run(group, client, reason, isUnreachable), threads))
                    .toList();
            List<Failure> failures =
                    runs.stream().flatMap(run -> run.join().stream()).toList();
            return new Result(targets.size() - failures.size(), failures);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Sends the action for the targets of one transaction, in order. */
    private List<Failure> run(
            List<Target> group, TransactionClient client, String reason, AtomicBoolean isUnreachable) {
        List<Failure> failures = new ArrayList<>();
        boolean hasChanged = false;
        for (Target target : group) {
            try {
                if (isUnreachable.get()) {
                    throw new CommandFailedException(
                            ExitCode.UNREACHABLE,
                            new Problem(
                                    "The request was not sent, because a leader is unreachable.",
                                    "",
                                    "Repeat the action."));
                }
                action.send(client, hasChanged ? refreshed(target, client) : target, reason);
                hasChanged = true;
            } catch (CommandFailedException e) {
                if (e.exitCode() == ExitCode.UNREACHABLE) {
                    isUnreachable.set(true);
                }
                failures.add(new Failure(target, e));
            }
        }
        return failures;
    }

    /** Adopts the version that this plan's action on another branch caused, if this branch is unchanged. */
    private static Target refreshed(Target target, TransactionClient client) {
        TransactionView now = client.view(target.seen().getXid());
        boolean isUnchanged = now.getBranchesList().stream()
                .anyMatch(it -> it.getBranch().equals(target.branch().getBranch())
                        && it.getState().equals(target.branch().getState()));
        return isUnchanged ? new Target(now, target.branch()) : target;
    }
}
