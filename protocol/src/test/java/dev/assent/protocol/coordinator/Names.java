package dev.assent.protocol.coordinator;

import dev.assent.api.BranchId;
import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.api.ResourceName;
import dev.assent.api.TransactionId;
import dev.assent.protocol.AbortCause;
import dev.assent.protocol.CallCounts;
import dev.assent.protocol.Vote;
import dev.assent.protocol.rpc.IdRange;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** The identifiers used in all scenarios, and their short form in transcripts, where each event takes one line. */
final class Names {
    static final ClusterId CLUSTER = new ClusterId("shop", "abcdefgh");
    static final ClusterId FOREIGN = new ClusterId("shop", "restored");
    static final int SHARD = 0;
    /** Serves resource a. */
    static final InstanceId P1 = instance("p1");
    /** Serves resource b. */
    static final InstanceId Q1 = instance("q1");
    /** Also serves resource a. */
    static final InstanceId P2 = instance("p2");
    /** A pure initiator. */
    static final InstanceId I1 = instance("i1");

    static final BranchId A1 = branch("a", P1, 1);
    static final BranchId A2 = branch("a", P1, 2);
    static final BranchId B1 = branch("b", Q1, 1);

    private Names() {}

    static InstanceId instance(String name) {
        return new InstanceId(name + "0".repeat(InstanceId.LENGTH - name.length()));
    }

    static BranchId branch(String resource, InstanceId instance, long number) {
        return new BranchId(new ResourceName(resource), instance, number);
    }

    static TransactionId xid(long term, long seq) {
        return new TransactionId(CLUSTER, SHARD, term, seq);
    }

    /** Returns call counts with one call in each of these branches. */
    static CallCounts callCounts(BranchId... branches) {
        return new CallCounts(
                Arrays.stream(branches)
                        .sorted(Comparator.naturalOrder())
                        .map(b -> new CallCounts.BranchCalls(b, 1))
                        .toList(),
                true);
    }

    /** Returns the same counts, marked incomplete as after a call through a service without the SDK. */
    static CallCounts incompleteCallCounts(BranchId... branches) {
        return new CallCounts(callCounts(branches).branches(), false);
    }

    static String show(Object value) {
        if (value instanceof TransactionId xid) {
            String where = xid.cluster().equals(CLUSTER) ? "x" : "foreign-x";
            return where + (xid.shard() == SHARD ? "" : xid.shard() + ".") + xid.term() + "." + xid.seq();
        } else if (value instanceof BranchId id) {
            return id.resource().value() + id.number() + "@" + show(id.instance());
        } else if (value instanceof InstanceId id) {
            return id.incarnation().replaceAll("0+$", "");
        } else if (value instanceof RequestId id) {
            return "r" + id.number();
        } else if (value instanceof IdRange block) {
            return "range" + block.term() + "/" + block.number();
        } else if (value instanceof ResourceName || value instanceof NodeId || value instanceof ClusterId) {
            return value.toString();
        } else if (value instanceof Vote vote) {
            return vote instanceof Vote.No no ? "NO(" + no.reason() + ")" : vote == Vote.YES ? "YES" : "READ_ONLY";
        } else if (value instanceof AbortCause cause) {
            return cause.kind() + cause.branch().map(b -> "(" + show(b) + ")").orElse("");
        } else if (value instanceof CallCounts callCounts) {
            return callCounts.branches().stream()
                    .map(b -> show(b.branch()) + "=" + b.calls())
                    .collect(Collectors.joining(",", callCounts.isComplete() ? "{" : "incomplete{", "}"));
        } else if (value instanceof Optional<?> optional) {
            return optional.isPresent() ? show(optional.get()) : "-";
        } else if (value instanceof List<?> list) {
            return list.stream().map(Names::show).collect(Collectors.joining(",", "[", "]"));
        } else if (value instanceof Input.RequestReceived requested
                && requested.ifVersion().isEmpty()) {
            return showRecord(requested).stripTrailing().replaceFirst(" \"\"$", "");
        } else if (value instanceof Record record) {
            return showRecord(record);
        }
        return String.valueOf(value);
    }

    private static String showRecord(Record record) {
        List<String> words = new ArrayList<>();
        words.add(record.getClass().getSimpleName());
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            if (!Set.of("caller", "audit", "key", "token").contains(component.getName())) {
                words.add(showComponent(record, component));
            }
        }
        return String.join(" ", words);
    }

    private static String showComponent(Record record, RecordComponent component) {
        try {
            component.getAccessor().setAccessible(true);
            Object value = component.getAccessor().invoke(record);
            boolean isTime = component.getName().endsWith("Nanos");
            return isTime ? TimeUnit.NANOSECONDS.toMillis((Long) value) + "ms" : show(value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
