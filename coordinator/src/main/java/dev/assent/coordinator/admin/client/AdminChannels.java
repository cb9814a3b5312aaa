package dev.assent.coordinator.admin.client;

import dev.assent.coordinator.config.Member;
import dev.assent.coordinator.config.NodeConfig;
import dev.assent.coordinator.util.DialTarget;
import io.grpc.ChannelCredentials;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/** A cache of gRPC channels to nodes, opened on first use and closed together. Thread-safe. */
public final class AdminChannels implements AutoCloseable {
    private final Map<String, ManagedChannel> channels = new LinkedHashMap<>();
    private final Duration deadline;
    private final ChannelCredentials credentials;

    /** Creates plaintext channels. */
    public AdminChannels(Duration deadline) {
        this(deadline, InsecureChannelCredentials.create());
    }

    /** @param deadline the timeout for each call */
    public AdminChannels(Duration deadline, ChannelCredentials credentials) {
        this.deadline = deadline;
        this.credentials = credentials;
    }

    /**
     * Returns channels from the configured node to other nodes.
     *
     * @throws IOException if the node's certificate cannot be read
     */
    public static AdminChannels of(NodeConfig config, Duration deadline) throws IOException {
        return config.tls().isPresent()
                ? new AdminChannels(deadline, config.tls().get().files().read().credentials())
                : new AdminChannels(deadline);
    }

    /** Returns whether these channels use no TLS. */
    public boolean isPlaintext() {
        return credentials instanceof InsecureChannelCredentials;
    }

    /** Returns a client for the node at {@code host:port}. Connection errors surface at the first call. */
    public AdminClient admin(String address) {
        return new AdminClient(address, channel(address), deadline);
    }

    /** Returns a client for the member. */
    public AdminClient admin(Member member) {
        return admin(member.clientAddress());
    }

    /** Returns the underlying channel, for the node's other services. */
    public synchronized ManagedChannel channel(String address) {
        ManagedChannel channel = channels.computeIfAbsent(
                address,
                target -> Grpc.newChannelBuilder(DialTarget.of(target), credentials)
                        .build());
        // Reconnect immediately. Otherwise every call would fail until the channel's backoff ends, which grows to two
        // minutes.
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        return channel;
    }

    @Override
    public synchronized void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        channels.clear();
    }
}
