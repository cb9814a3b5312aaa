package dev.assent.coordinator.admin.client;

import dev.assent.api.ClusterId;
import dev.assent.coordinator.admin.AdminErrors;
import dev.assent.coordinator.config.NodeConfig;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches this node's commit watermarks from its peers before it opens its logs. A data directory that was restored
 * from an old copy looks consistent. But the node could vote again and help to elect a leader that lacks entries it had
 * acknowledged.
 *
 * <p>An unreachable peer does not block the start, because after a power failure all nodes start together.
 */
public final class StaleLogCheck {
    private static final Logger LOG = LoggerFactory.getLogger(StaleLogCheck.class);
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    private StaleLogCheck() {}

    /**
     * The watermarks that peers hold for this node.
     *
     * @param logs by shard, an index that the node's log has contained
     * @param isServing whether at least one responding peer is in the cluster and has all entries committed before the
     *     current leaders' terms
     */
    public record PeerWatermarks(Map<Integer, Long> logs, boolean isServing) {
        public PeerWatermarks {
            logs = Map.copyOf(logs);
        }

        private PeerWatermarks merge(PeerWatermarks other) {
            Map<Integer, Long> furthest = new TreeMap<>(logs);
            other.logs.forEach((shard, index) -> furthest.merge(shard, index, Math::max));
            return new PeerWatermarks(furthest, isServing || other.isServing);
        }
    }

    /**
     * Queries the peers in order, with a timeout of two seconds each.
     *
     * @param self this node's configuration
     * @param others the peers' client addresses, as {@code host:port}
     * @throws IOException if this node's certificate cannot be read
     */
    public static PeerWatermarks fetch(NodeConfig self, ClusterId cluster, Collection<String> others)
            throws IOException {
        PeerWatermarks known = new PeerWatermarks(Map.of(), false);
        try (AdminChannels channels = AdminChannels.of(self, DEADLINE)) {
            for (String address : others) {
                try {
                    known = known.merge(
                            channels.admin(address).watermarksOf(self.node().id(), cluster));
                } catch (StatusRuntimeException e) {
                    LOG.debug(
                            "Could not fetch this node's commit watermarks from a peer: address={}, cause={}",
                            address,
                            AdminErrors.text(e));
                }
            }
        }
        return known;
    }
}
