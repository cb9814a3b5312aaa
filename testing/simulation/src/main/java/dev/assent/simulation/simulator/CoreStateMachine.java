package dev.assent.simulation.simulator;

import dev.assent.protocol.branch.BranchInput;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.LogRecord;
import dev.assent.protocol.initiator.InitiatorInput;
import dev.assent.protocol.rpc.Answer;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.rpc.Notice;
import dev.assent.protocol.rpc.Request;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A state machine of the protocol cores. Its inputs are derived from the cores' sealed input types. A new input
 * therefore creates new pairs, and a test fails until each is visited or explained.
 */
public enum CoreStateMachine {
    /** A shard on one node. */
    SHARD(List.of("FOLLOWER", "AWAITING", "READY"), shardInputs()),
    /**
     * A global transaction as a ready leader sees it: in memory, completed, or from another cluster, another shard or a
     * later term.
     */
    TRANSACTION(
            List.of(
                    "ACTIVE",
                    "PREPARING",
                    "DECIDING",
                    "COMMITTING",
                    "ENDING",
                    "ABORTING",
                    "COMMITTED",
                    "ABORTED",
                    "EXPIRED",
                    "UNKNOWN",
                    "ELSEWHERE"),
            transactionInputs()),
    /** A branch at a participant. Forgotten branches and those of other participants are Unknown. */
    BRANCH(
            List.of(
                    "Active",
                    "AwaitingCalls",
                    "WritingCommitMarker",
                    "Preparing",
                    "InDoubt",
                    "Committing",
                    "RollingBackPrepared",
                    "RollingBack",
                    "Ended",
                    "Unknown"),
            branchInputs()),
    /** An initiator, by whether callers wait for IDs. */
    BEGINNING(List.of("IDLE", "WAITING"), List.of("BeginRequested", "Leased", "LeaderReady", "DrainAnnounced", "Tick")),
    /** A transaction as an initiator sees it: one that it began, queries, or has cached the outcome of. */
    BEGUN(
            List.of("UNEXPOSED", "OPENED", "EXPOSED", "STALE", "ENDING", "ASKED", "SETTLED", "UNKNOWN"),
            initiatorInputs());

    private final List<String> states;
    private final List<String> inputs;

    CoreStateMachine(List<String> states, List<String> inputs) {
        this.states = states;
        this.inputs = inputs;
    }

    /** Returns the names of the states. */
    public List<String> states() {
        return states;
    }

    /** Returns the names of the inputs. */
    public List<String> inputs() {
        return inputs;
    }

    /** Returns every combination of a state and an input. */
    public List<StateInputPair> pairs() {
        List<StateInputPair> pairs = new ArrayList<>();
        states.forEach(state -> inputs.forEach(input -> pairs.add(new StateInputPair(state, input))));
        return pairs;
    }

    /** Returns the impossible pairs with their reasons, in the order of {@link #pairs()}. */
    public Map<StateInputPair, String> impossible() {
        return ImpossiblePairs.of(this);
    }

    // ---- the inputs ----

    private static List<String> shardInputs() {
        Set<Class<?>> carriers = Set.of(Input.Applied.class, Input.NoticeReceived.class, Input.RequestReceived.class);
        List<String> inputs = names(Input.class, type -> !carriers.contains(type));
        inputs.addAll(names(LogRecord.class, type -> true));
        inputs.addAll(names(Notice.class, type -> true));
        inputs.addAll(names(Request.class, type -> true));
        return List.copyOf(inputs);
    }

    private static List<String> transactionInputs() {
        List<String> inputs = new ArrayList<>(List.of("InstanceLost", "InstanceReconnected", "TimerFired"));
        inputs.addAll(names(LogRecord.class, type -> isAbout(type, "xid")));
        inputs.addAll(names(Notice.class, type -> isAbout(type, "xid")));
        inputs.addAll(names(Request.class, type -> isAbout(type, "xid")));
        return List.copyOf(inputs);
    }

    private static List<String> branchInputs() {
        // TCC branches have their own state machine. CommittedExternally neither reads nor changes a state.
        Set<Class<?>> others = Set.of(
                BranchInput.CommandReceived.class,
                BranchInput.OfTcc.class,
                BranchInput.FencesListed.class,
                BranchInput.CommittedExternally.class);
        List<String> inputs = names(BranchInput.class, type -> !others.contains(type));
        inputs.addAll(names(Command.class, type -> isAbout(type, "branch")));
        return List.copyOf(inputs);
    }

    private static List<String> initiatorInputs() {
        Set<Class<?>> others = Set.of(
                InitiatorInput.BeginRequested.class,
                InitiatorInput.DrainAnnounced.class,
                InitiatorInput.Answered.class);
        List<String> inputs = names(InitiatorInput.class, type -> !others.contains(type));
        inputs.addAll(names(Answer.class, type -> true));
        return List.copyOf(inputs);
    }

    /** Returns the matching record names, sorted because the compiler's order of permitted subclasses is arbitrary. */
    private static List<String> names(Class<?> sealed, Predicate<Class<?>> which) {
        return Arrays.stream(sealed.getPermittedSubclasses())
                .filter(type -> type.isRecord() && which.test(type))
                .map(Class::getSimpleName)
                .sorted()
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static boolean isAbout(Class<?> type, String component) {
        return Arrays.stream(type.getRecordComponents())
                .anyMatch(part -> part.getName().equals(component));
    }
}
