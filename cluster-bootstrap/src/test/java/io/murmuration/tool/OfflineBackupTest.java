package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.backup.BackupManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the offline commands on the backups of a real node. */
final class OfflineBackupTest {
    private static final String FAST = "-Dmurmuration.election-timeout=200ms";

    private static Path file;
    private static Path directory;

    @TempDir
    private Path root;

    @BeforeAll
    static void backUp(@TempDir Path original) throws IOException {
        file = original.resolve("sums.backup");
        directory = original.resolve("service");
        try (AdminNodes nodes = new AdminNodes(original, "n1")) {
            MurmurationNode node = nodes.start("n1", FAST);
            result(node.start(counter("sums")).ask(new AdminNodes.Add(7), LONG));
            nodes.run("n1", "backup --group sums --out", file).exits(0);
            node.start(ShardedGroup.of(
                    "s",
                    counter("any").machine(),
                    AdminNodes.Add.class,
                    add -> "key",
                    ShardSettings.ofShards(3).withReplicationFactor(1)));
            nodes.run("n1", "shards --wait").exits(0);
            nodes.run("n1", "backup --service s --out", directory).exits(0);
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

    @Test
    void describesIntactBackups() {
        assertThat(CommandRun.of("check-backup", file, directory).exits(0).out())
                .contains(file + " is intact: group sums", directory + " is intact: service s with 3 shards");
    }

    @Test
    void findsAChangedByteAnywhereAndEveryTruncation() throws IOException {
        byte[] whole = Files.readAllBytes(file);
        List<Object> arguments = new ArrayList<>(List.of("check-backup", "--json", file));
        for (int i = 0; i < whole.length; i++) {
            byte[] changed = whole.clone();
            changed[i] ^= 1;
            arguments.add(Files.write(root.resolve("changed-" + i), changed));
            arguments.add(Files.write(root.resolve("truncated-" + i), Arrays.copyOf(whole, i)));
        }

        JsonNode result = CommandRun.of(arguments.toArray()).exits(1).json();

        assertThat(result.path("intact").asBoolean()).isFalse();
        assertThat(result.path("backups"))
                .hasSize(1 + 2 * whole.length)
                .filteredOn(backup -> backup.path("intact").asBoolean())
                .extracting(backup -> backup.path("path").asText())
                .containsExactly(file.toString());
    }

    @Test
    void namesEveryBadFileOfAService() throws IOException {
        UUID id = BackupManifest.read(directory).id();
        Files.copy(directory.resolve(BackupManifest.FILE), root.resolve(BackupManifest.FILE));
        Files.createDirectory(root.resolve(BackupManifest.FILES_PREFIX + id));
        Files.copy(BackupManifest.file(directory, id, "s-placement"), BackupManifest.file(root, id, "s-placement"));
        Files.copy(BackupManifest.file(directory, id, "s-2-of-3"), BackupManifest.file(root, id, "s-0-of-3"));
        Files.createFile(BackupManifest.file(root, id, "s-1-of-3"));

        assertThat(CommandRun.of("check-backup", root).exits(1).out())
                .contains("is not usable", "s-0-of-3.backup does not belong here", "s-1-of-3.backup is truncated")
                .contains("There is no file " + BackupManifest.file(root, id, "s-2-of-3"))
                .doesNotContain("s-placement");
    }

    @Test
    void tellsAWrongPathFromAnIncompleteBackup() {
        CommandRun.of("check-backup", root.resolve("missing")).exits(2);
        CommandRun.of("check-backup", directory.resolve(BackupManifest.FILE)).exits(2);
        assertThat(CommandRun.of("check-backup", root).exits(1).out()).contains("without manifest.json");
    }
}
