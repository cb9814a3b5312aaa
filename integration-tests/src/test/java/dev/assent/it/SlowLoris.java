package dev.assent.it;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/**
 * A hand-written HTTP/2 client that opens many calls, announces a message on each, sends almost all of it and then
 * stalls. No library client can stop at that point. Optionally it grants no flow control window, so the node cannot
 * respond.
 */
final class SlowLoris implements AutoCloseable {
    private static final int FRAME_BYTES = 16 << 10;
    private static final int QUIET_MILLIS = 500;
    private static final int MAX_STREAMS = 1_000;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private final long[] windows = new long[2 * MAX_STREAMS + 2];
    private long window = 65_535;
    private long initialWindow = 65_535;
    private int refused;

    SlowLoris(String host, int port, boolean isNonReading) {
        try {
            socket = new Socket(InetAddress.getByName(host), port);
            socket.setSoTimeout(QUIET_MILLIS);
            in = new DataInputStream(socket.getInputStream());
            out = new DataOutputStream(socket.getOutputStream());
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            // Set the initial stream window to 0.
            frame(4, 0, 0, isNonReading ? new byte[] {0, 4, 0, 0, 0, 0} : new byte[0]);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Opens the calls and sends as much on each as the node allows.
     *
     * @param hello supplies a complete first message for each call, or an empty array for none
     * @return the number of calls that the node ended
     */
    int send(String path, IntFunction<byte[]> hello, int calls, int messageBytes) {
        try {
            for (int i = 0; i < calls; i++) {
                frame(1, 4, 2 * i + 1, headers(path));
                windows[2 * i + 1] = initialWindow;
                sendHello(2 * i + 1, hello.apply(i));
            }
            out.flush();
            int[] left = new int[calls];
            java.util.Arrays.fill(left, messageBytes - 1);
            boolean[] isBegun = new boolean[calls];
            while (readOne()) {
                for (int i = 0; i < calls; i++) {
                    sendSome(i, left, isBegun, messageBytes);
                }
                out.flush();
            }
        } catch (IOException e) {
            // The node is allowed to close the connection.
            return calls;
        }
        return refused;
    }

    private void sendHello(int stream, byte[] hello) throws IOException {
        if (hello.length > 0) {
            frame(
                    0,
                    0,
                    stream,
                    ByteBuffer.allocate(5 + hello.length)
                            .put((byte) 0)
                            .putInt(hello.length)
                            .put(hello)
                            .array());
            window -= 5 + hello.length;
            windows[stream] -= 5 + hello.length;
        }
    }

    private void sendSome(int call, int[] left, boolean[] isBegun, int messageBytes) throws IOException {
        int stream = 2 * call + 1;
        while (left[call] > 0 && Math.min(window, windows[stream]) > FRAME_BYTES) {
            byte[] part = new byte[Math.min(left[call], FRAME_BYTES)];
            if (!isBegun[call]) {
                part[1] = (byte) (messageBytes >> 24);
                part[2] = (byte) (messageBytes >> 16);
                part[3] = (byte) (messageBytes >> 8);
                part[4] = (byte) messageBytes;
                isBegun[call] = true;
            }
            frame(0, 0, stream, part);
            left[call] -= part.length;
            window -= part.length;
            windows[stream] -= part.length;
        }
    }

    /** Reads one frame. Returns false if the node has sent nothing for a while. */
    private boolean readOne() throws IOException {
        int length;
        try {
            length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
        } catch (SocketTimeoutException quiet) {
            return false;
        }
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt();
        byte[] payload = in.readNBytes(length);
        DataInputStream fields = new DataInputStream(new java.io.ByteArrayInputStream(payload));
        if (type == 4 && (flags & 1) == 0) {
            settings(fields, length);
        } else if (type == 8) {
            int more = fields.readInt();
            if (stream == 0) {
                window += more;
            } else {
                windows[stream] += more;
            }
        } else if (type == 3 || type == 1 && (flags & 1) == 1) {
            refused++;
            windows[stream] = Long.MIN_VALUE / 2;
        } else if (type == 7) {
            throw new IOException("The node sent GOAWAY.");
        }
        return true;
    }

    private void settings(DataInputStream fields, int length) throws IOException {
        for (int at = 0; at < length; at += 6) {
            int id = fields.readUnsignedShort();
            int value = fields.readInt();
            if (id == 4) {
                for (int i = 1; i < windows.length; i += 2) {
                    windows[i] += value - initialWindow;
                }
                initialWindow = value;
            }
        }
        frame(4, 1, 0, new byte[0]);
        out.flush();
    }

    private void frame(int type, int flags, int stream, byte[] payload) throws IOException {
        out.writeByte(payload.length >> 16);
        out.writeShort(payload.length);
        out.writeByte(type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    static byte[] headers(String path) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.write(0x83);
        block.write(0x86);
        block.write(0x04);
        text(block, path);
        block.write(0x01);
        text(block, "node");
        block.write(0x0f);
        block.write(0x10);
        text(block, "application/grpc");
        block.write(0x00);
        text(block, "te");
        text(block, "trailers");
        return block.toByteArray();
    }

    private static void text(ByteArrayOutputStream block, String text) {
        block.write(text.length());
        block.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
