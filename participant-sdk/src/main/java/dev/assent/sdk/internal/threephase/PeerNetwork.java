package dev.assent.sdk.internal.threephase;

import dev.assent.api.InstanceId;
import dev.assent.proto.tls.TlsSource;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.BranchSettings;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.protocol.threephase.TerminationTimeouts;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.concurrent.CoreDriver.Clocks;
import dev.assent.sdk.internal.fault.FaultHook;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The server and client channels that connect this instance to other participants for three-phase commit. Thread-safe.
 */
public final class PeerNetwork implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerNetwork.class);

    private final TerminationTimeouts times;
    private final FaultHook faults;
    private final PeerTransport transport;
    private final String address;
    private final GrpcPeerClient channels;
    // Null until the cluster is known. A peer whose request arrives earlier retries it.
    private volatile @Nullable AcceptorDriver acceptors;

    /** The address, the certificate if there is one, and the timeouts of the termination protocol. */
    public record Config(PeerAddress address, Optional<TlsSource> tls, TerminationTimeouts times) {}

    private PeerNetwork(Config config, FaultHook faults) throws IOException {
        this.times = config.times();
        this.faults = faults;
        this.transport = new PeerTransport(config.tls());
        this.channels = new GrpcPeerClient(transport);
        Duration longest = Duration.ofNanos(times.ballotTimeoutNanos(Integer.MAX_VALUE));
        PeerService service = new PeerService(new PeerFaultHooks(faults).inbound(this::onPeerRequest), longest);
        try {
            this.address =
                    config.address().advertised(transport.serve(config.address().listen(), service));
        } catch (IOException e) {
            transport.close();
            throw e;
        }
        LOG.info(
                "Listening for 3PC peers: address={}, tls={}",
                address,
                config.tls().isPresent());
    }

    /**
     * Starts listening. Returns empty if three-phase commit is disabled, or if binding fails, which adds a problem to
     * the list.
     */
    public static Optional<PeerNetwork> open(Optional<Config> config, FaultHook faults, List<String> problems) {
        if (config.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new PeerNetwork(config.get(), faults));
        } catch (IOException e) {
            problems.add("Could not bind the 3PC peer address "
                    + config.get().address().listen() + ": " + e.getMessage() + ".");
            return Optional.empty();
        }
    }

    /** Returns the {@code host:port} that is advertised to other participants. */
    public String address() {
        return address;
    }

    /** Creates the acceptor driver and starts passing peer requests to it. Called once the cluster is known. */
    public AcceptorDriver join(
            PeerAuthorization admission,
            InstanceId instance,
            ThreePhaseBranches joined,
            BranchDriver branches,
            Clocks clocks) {
        AcceptorDriver.Config setting = new AcceptorDriver.Config(
                instance,
                admission,
                new PeerFaultHooks(faults).outbound(channels),
                address(),
                times,
                BranchSettings.DEFAULTS.recoveryEveryNanos(),
                faults);
        AcceptorDriver driver = new AcceptorDriver(setting, joined, new LocalBranches(branches), clocks);
        acceptors = driver;
        return driver;
    }

    private CompletableFuture<List<AcceptorAnswer>> onPeerRequest(PeerRequest request) {
        AcceptorDriver driver = acceptors;
        return driver == null
                ? CompletableFuture.failedFuture(new IllegalStateException("The cluster ID is not known yet."))
                : driver.onRequest(request);
    }

    @Override
    public void close() {
        transport.close();
        channels.close();
    }

    private record LocalBranches(BranchDriver driver) implements BranchAccess {
        @Override
        public void deliver(Command command) {
            driver.onCommand(command);
        }

        @Override
        public LocalBranchStatus stateOf(BranchRef branch) throws SQLException {
            return driver.localStatus(branch);
        }
    }
}
