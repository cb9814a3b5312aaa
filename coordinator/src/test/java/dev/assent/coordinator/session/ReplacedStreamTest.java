package dev.assent.coordinator.session;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import dev.assent.coordinator.shard.ShardInbox;
import dev.assent.proto.v1.InstanceMessage;
import dev.assent.proto.wire.MessageBytes;
import dev.assent.protocol.coordinator.Input;
import dev.assent.protocol.coordinator.NodeId;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.junit.jupiter.api.Test;

/** Tests two streams of one instance, where the second closes just as it replaces the first. */
class ReplacedStreamTest {
    private static final MessageBytes HELLO = MessageBytes.of(InstanceMessage.newBuilder()
            .setHello(TestParticipant.hello("a1b2c3d4e5f6"))
            .build());

    private Runnable onOpened = () -> {};

    private final class Inbox implements ShardInbox {
        @Override
        public int shard() {
            return 0;
        }

        @Override
        public void offer(List<Input> inputs, Runnable done) {
            if (inputs.get(0) instanceof Input.SessionOpened) {
                onOpened.run();
            }
            done.run();
        }
    }

    // Otherwise the instance would keep using its first stream, on which it gets no more replies.
    @Test
    void firstStreamClosesEvenIfSecondClosesDuringHandshake() {
        Inbox inbox = new Inbox();
        SessionContext context = new SessionContext(
                new WelcomeInfo(TestNode.CLUSTER, new NodeId("n1"), 1, Duration.ofMinutes(1)),
                StreamLimits.DEFAULTS,
                MemoryBudget.ofHeap(),
                new TreeMap<>(Map.of(0, inbox)),
                new SessionTable(List.of(inbox)),
                ConcurrentHashMap.newKeySet(),
                new LongAdder(),
                new LongAdder(),
                System::nanoTime);
        ServerCallStreamObserver<MessageBytes> first = mock();
        new InstanceStream(context, first).onNext(HELLO);
        verify(first, never()).onError(any());
        InstanceStream second = new InstanceStream(context, mock());
        onOpened = () -> second.end(new StreamRefusal(Status.Code.DEADLINE_EXCEEDED, "NO_HELLO", "too late"));

        second.onNext(HELLO);

        verify(first).onError(any());
    }
}
