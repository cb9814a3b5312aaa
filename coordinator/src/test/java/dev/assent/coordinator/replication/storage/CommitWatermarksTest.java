package dev.assent.coordinator.replication.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.assent.protocol.coordinator.NodeId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommitWatermarksTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final NodeId OTHER = new NodeId("n2");

    @TempDir
    private Path directory = Path.of("");

    /** An upgraded node must start and must still honor its earlier watermarks. */
    @Test
    void watermarksWithoutNodePrefixAreStillRead() throws Exception {
        Path file = directory.resolve("floors");
        String stored = "# How far the shards' logs must reach.\nformat = 1\nshard.0 = 12\n";
        CRC32C sum = new CRC32C();
        sum.update(stored.getBytes(StandardCharsets.ISO_8859_1));
        Files.writeString(file, stored + String.format("sum = %08x%n", sum.getValue()));

        CommitWatermarks watermarks = CommitWatermarks.read(file, SELF);
        assertThat(watermarks.watermark(SELF, 0)).isEqualTo(12);
        watermarks.raise(Map.of(OTHER, Map.of(0, 7L)), false);

        CommitWatermarks read = CommitWatermarks.read(file, SELF);
        assertThat(read.watermark(SELF, 0)).isEqualTo(12);
        assertThat(read.watermark(OTHER, 0)).isEqualTo(7);
    }
}
