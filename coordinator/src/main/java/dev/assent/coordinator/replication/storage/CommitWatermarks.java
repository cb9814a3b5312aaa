package dev.assent.coordinator.replication.storage;

import dev.assent.protocol.coordinator.NodeId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Stores a watermark for each member and shard: an index that is known to be committed in that member's log.
 *
 * <p>A truncated log is indistinguishable from a log that was always shorter. A node that lost an acknowledged entry
 * could help to elect a leader without that entry, which would lose a decision.
 *
 * <p>A node's own watermarks are stored beside its logs, so restoring an old copy reverts both. The watermarks that its
 * peers keep detect that case. Only committed entries count, because Raft may truncate other entries. Not thread-safe.
 */
public final class CommitWatermarks {
    private static final String FORMAT = "1";
    /** The node prefix is optional, because earlier releases stored only their own watermarks. */
    private static final Pattern LINE = Pattern.compile("(?:([a-z0-9-]{1,32})\\.)?shard\\.(\\d{1,9}) = (\\d{1,18})");

    private static final Pattern SUM = Pattern.compile("(?s)(.*\n)sum = ([0-9a-f]{8})\n");

    private final Path file;
    private final Map<NodeId, Map<Integer, Long>> watermarks;

    private CommitWatermarks(Path file, Map<NodeId, Map<Integer, Long>> watermarks) {
        this.file = file;
        this.watermarks = watermarks;
    }

    /**
     * Reads the file. A missing file, as on a newly initialized node, means no watermarks.
     *
     * @param self the node that owns the directory
     * @throws ReplicationException if the file is damaged
     */
    public static CommitWatermarks read(Path file, NodeId self) throws ReplicationException {
        if (!Files.exists(file)) {
            return new CommitWatermarks(file, new TreeMap<>());
        }
        try {
            // ISO-8859-1 decodes every byte, so the checksum detects corruption, not the decoder.
            return new CommitWatermarks(file, parse(Files.readString(file, StandardCharsets.ISO_8859_1), self));
        } catch (IOException | IllegalArgumentException e) {
            throw new ReplicationException(
                    DamagedLogException.withRemedy("File " + file + " cannot be read: " + e.getMessage()), e);
        }
    }

    /** Returns the index that the node's log for the shard must reach, or -1 if unknown. */
    public long watermark(NodeId node, int shard) {
        return of(node).getOrDefault(shard, -1L);
    }

    /** Returns the node's known watermarks by shard. */
    Map<Integer, Long> of(NodeId node) {
        return Map.copyOf(watermarks.getOrDefault(node, Map.of()));
    }

    /**
     * Raises the watermarks durably.
     *
     * @param committed an index that is committed and synced, by node and shard; lower values than the stored values
     *     are ignored
     * @param alwaysWrite whether to write the file even if no watermark rises
     * @throws IOException if the write fails; the previous watermarks are kept
     */
    public void raise(Map<NodeId, Map<Integer, Long>> committed, boolean alwaysWrite) throws IOException {
        Map<NodeId, Map<Integer, Long>> raised = new TreeMap<>();
        watermarks.forEach((node, logs) -> raised.put(node, new TreeMap<>(logs)));
        committed.forEach((node, logs) -> logs.forEach((shard, index) -> {
            if (index >= 0) {
                raised.computeIfAbsent(node, unknown -> new TreeMap<>()).merge(shard, index, Math::max);
            }
        }));
        if (alwaysWrite || !raised.equals(watermarks)) {
            DurableFiles.replace(file, text(raised).getBytes(StandardCharsets.ISO_8859_1));
            watermarks.putAll(raised);
        }
    }

    private static String text(Map<NodeId, Map<Integer, Long>> watermarks) {
        StringBuilder text = new StringBuilder("# How far the nodes' logs must reach. Never edit or copy it.\n");
        text.append("format = ").append(FORMAT).append('\n');
        watermarks.forEach((node, logs) -> logs.forEach((shard, index) -> text.append(node)
                .append(".shard.")
                .append(shard)
                .append(" = ")
                .append(index)
                .append('\n')));
        return text + "sum = " + sum(text.toString()) + "\n";
    }

    private static Map<NodeId, Map<Integer, Long>> parse(String text, NodeId self) {
        Matcher whole = SUM.matcher(text);
        if (!whole.matches() || !sum(whole.group(1)).equals(whole.group(2))) {
            throw new IllegalArgumentException("the checksum does not match");
        }
        Map<NodeId, Map<Integer, Long>> watermarks = new TreeMap<>();
        for (String line : whole.group(1).lines().toList()) {
            Matcher watermark = LINE.matcher(line);
            if (watermark.matches()) {
                NodeId node = watermark.group(1) == null ? self : new NodeId(watermark.group(1));
                watermarks
                        .computeIfAbsent(node, unknown -> new TreeMap<>())
                        .put(Integer.valueOf(watermark.group(2)), Long.valueOf(watermark.group(3)));
            } else if (!line.startsWith("#") && !line.equals("format = " + FORMAT)) {
                throw new IllegalArgumentException("unknown line '" + line + "'");
            }
        }
        return watermarks;
    }

    private static String sum(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.ISO_8859_1));
        return String.format("%08x", crc.getValue());
    }
}
