package dev.assent.protocol.coordinator;

import dev.assent.protocol.coordinator.Effect.Reply;
import dev.assent.protocol.coordinator.LogRecord.Audited;
import dev.assent.protocol.rpc.Answer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Holds back the answer to an operator's action until its audit record is applied. */
final class PendingAudits {
    /** By the record without its time, which the driver sets. */
    private final Map<Audited, List<Reply>> held = new LinkedHashMap<>();

    PendingAudits copy() {
        PendingAudits copy = new PendingAudits();
        held.forEach((record, replies) -> copy.held.put(record, new ArrayList<>(replies)));
        return copy;
    }

    /**
     * Adds the record before the effects of a request, unless the request was refused. An answer that is not among the
     * effects waits for a later record, and therefore also follows this one.
     */
    void record(RequestId request, Audited record, List<Effect> effects) {
        for (Effect effect : effects) {
            if (effect instanceof Reply reply && reply.request().equals(request)) {
                if (reply.answer() instanceof Answer.Refused) {
                    return;
                }
                held.computeIfAbsent(record, same -> new ArrayList<>()).add(reply);
                effects.remove(reply);
                break;
            }
        }
        effects.add(0, new Effect.Append(record));
    }

    void applied(Audited record, List<Effect> out) {
        List<Reply> replies = held.remove(record.at(0));
        if (replies != null) {
            out.addAll(replies);
        }
    }

    List<RequestId> waiting() {
        return held.values().stream().flatMap(List::stream).map(Reply::request).toList();
    }
}
