package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the offline commands on the backups of a real node. */
final class OfflineBackupTest {
    private static final String FAST = "-Dmurmuration.election-timeout=200ms";

    private static Path file;

    @TempDir
    private Path root;

    @BeforeAll
    static void backUp(@TempDir Path original) throws IOException {
        file = original.resolve("sums.backup");
        try (AdminNodes nodes = new AdminNodes(original, "n1")) {
            MurmurationNode node = nodes.start("n1", FAST);
            result(node.start(counter("sums")).ask(new AdminNodes.Add(7), LONG));
            nodes.run("n1", "backup --group sums --out", file).exits(0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n1/journal", "n1/snapshots"})
    void restoresOntoAnEmptyVolume(String volume) throws IOException {
        Path lostAndFound = Files.createDirectories(root.resolve(volume).resolve("lost+found"));

        CommandRun.of("restore", file, "--data-dir", root.resolve("n1"), "--node=n1", "--members=n1")
                .exits(0);

        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            Replica<Long> restored = nodes.start("n1", FAST).start(counter("sums"));
            assertThat(result(restored.readIndexed(sum -> sum, LONG)).value()).isEqualTo(7L);
        }
        assertThat(lostAndFound).isDirectory();
    }
}
