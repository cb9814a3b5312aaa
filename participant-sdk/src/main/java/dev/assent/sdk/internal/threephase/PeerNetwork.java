package dev.assent.sdk.internal.threephase;

import dev.assent.api.ClusterId;
import dev.assent.api.InstanceId;
import dev.assent.protocol.branch.BranchRef;
import dev.assent.protocol.branch.BranchSettings;
import dev.assent.protocol.rpc.Command;
import dev.assent.protocol.threephase.AcceptorAnswer;
import dev.assent.protocol.threephase.LocalBranchStatus;
import dev.assent.protocol.threephase.TerminationTimeouts;
import dev.assent.protocol.threephase.TicketKey;
import dev.assent.sdk.internal.branch.BranchDriver;
import dev.assent.sdk.internal.concurrent.CoreDriver.Clocks;
import dev.assent.sdk.internal.fault.FaultHook;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The server and client channels that connect this instance to other participants for three-phase commit. Thread-safe.
 */
public final class PeerNetwork implements AutoCloseable {
    private final TerminationTimeouts times;
    private final FaultHook faults;
    private final PeerServer server;
    private final GrpcPeerClient channels;
    // Null until the cluster is known. A peer whose request arrives earlier retries it.
    private volatile @Nullable AcceptorDriver acceptors;

    /**
     * The listen address and the timeouts of the termination protocol.
     *
     * @param address the listen address; port 0 selects a free port
     */
    public record Config(InetSocketAddress address, TerminationTimeouts times) {
        private static final Pattern ADDRESS = Pattern.compile("(?:\\[([^\\]\\s]+)]|([^:\\[\\]\\s/]+)):([0-9]{1,5})");
        private static final int MAX_PORT = 65_535;

        /**
         * Parses a listen address. Returns empty if the address is not set, or if it is invalid, which adds a problem
         * to the list.
         */
        public static Optional<Config> of(String address, TerminationTimeouts times, List<String> problems) {
            if (address.isEmpty()) {
                return Optional.empty();
            }
            Matcher form = ADDRESS.matcher(address);
            int port = form.matches() ? Integer.parseInt(form.group(3)) : -1;
            if (port < 0 || port > MAX_PORT) {
                problems.add("threePhaseCommit(…) requires <host>:<port> with a port from 0 to " + MAX_PORT + ", not '"
                        + address + "'.");
                return Optional.empty();
            }
            String host = form.group(1) != null ? form.group(1) : form.group(2);
            InetSocketAddress at = new InetSocketAddress(host, port);
            if (at.getAddress() != null && at.getAddress().isAnyLocalAddress()) {
                problems.add(
                        "threePhaseCommit(…) requires an address that other machines can connect to, not the wildcard"
                                + " address '"
                                + address + "'.");
                return Optional.empty();
            }
            return Optional.of(new Config(at, times));
        }
    }

    private PeerNetwork(Config config, FaultHook faults) throws IOException {
        this.times = config.times();
        this.faults = faults;
        this.channels = new GrpcPeerClient();
        Duration longest = Duration.ofNanos(times.ballotTimeoutNanos(Integer.MAX_VALUE));
        this.server = PeerServer.open(
                config.address(), new PeerService(new PeerFaultHooks(faults).inbound(this::onPeerRequest), longest));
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
            problems.add("Could not bind the 3PC peer address " + config.get().address() + ": " + e.getMessage() + ".");
            return Optional.empty();
        }
    }

    /** Returns the {@code host:port} that is advertised to other participants. */
    public String address() {
        return server.address();
    }

    /** Creates the acceptor driver and starts passing peer requests to it. Called once the cluster is known. */
    public AcceptorDriver join(
            PeerAuthorization admission, InstanceId instance, ThreePhaseBranches joined, BranchDriver branches, Clocks clocks) {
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
        server.close();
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
