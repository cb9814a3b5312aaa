package dev.assent.it;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the same attacks on a node without TLS. */
@Tag("full")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc and more than one loopback address")
class InsecureListenerAttackTest extends ListenerAttackTest {
    private static final int HEADERS = 1;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;

    @Override
    boolean isTls() {
        return false;
    }

    // With TLS, only nodes get this far.
    @Test
    void raftPortClosesConnectionsThatHoardCalls() throws Exception {
        assertAllCommitDuring(
                () -> assertClosedWithin(9_000, "/ratis.grpc.RaftServerProtocolService/appendEntries", false));
    }

    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void raftPortClosesConnectionsThatReadNothing() throws Exception {
        assertAllCommitDuring(() -> assertClosedWithin(2_000_000, "/no/such", true));
    }

    private void assertClosedWithin(int calls, String path, boolean isEnded) throws IOException {
        Socket socket = connect(120, node.raftPort, Attacker.preface());
        byte[] headers = SlowLoris.headers(path);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        assertThatThrownBy(() -> {
                    for (int call = 0; call < calls; call++) {
                        out.writeInt(headers.length << 8 | HEADERS);
                        out.write(isEnded ? END_HEADERS | END_STREAM : END_HEADERS);
                        out.writeInt(2 * call + 1);
                        out.write(headers);
                    }
                    out.flush();
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                    throw new SocketException("closed by the node");
                })
                .isInstanceOf(SocketException.class);
    }
}
