package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.persistence.DyingDisk;
import io.murmuration.persistence.OfflineStorage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Runs the offline commands on entities in the heap, without RocksDB on the class path. */
@Tag("slow")
@Tag("parallel")
final class OfflineEntitiesIT {

    private static final String FAST = "-Dmurmuration.election-timeout=200ms";

    /** Its snapshot has the keys a and b, and its log adds c. */
    private static Path original;

    private static Path backup;

    record Add(String key, long amount) implements Command<Long> {}

    @TempDir
    private Path root;

    private static Group<Entities<Long>> sums() {
        return Group.of(
                "sums",
                Entities.startingFrom(0L, Add.class, Add::key)
                        .on(Add.class, (sum, add, meta) -> Applied.of(sum + add.amount(), sum + add.amount()))
                        .build());
    }

    @BeforeAll
    static void backUp(@TempDir Path folder) throws IOException {
        original = folder.resolve("n1");
        backup = folder.resolve("sums.backup");
        try (AdminNodes nodes = new AdminNodes(folder, "n1")) {
            Replica<Entities<Long>> sums =
                    nodes.start("n1", FAST, "-Dmurmuration.tail-bytes-max=0").start(sums());
            result(sums.ask(new Add("a", 1), LONG));
            result(sums.ask(new Add("b", 2), LONG));
            nodes.run("n1", "backup --group sums --out", backup).exits(0);
            result(sums.ask(new Add("c", 3), LONG));
        }
    }

    @Test
    void aRestoreThatIsInterruptedAnywhereCanBeRepeated() throws IOException {
        for (int changes = 0; ; changes++) {
            delete(directory());
            try (DyingDisk disk = DyingDisk.after(changes)) {
                CommandRun attempt = restore();
                if (!disk.died()) {
                    attempt.exits(0);
                    break;
                }
                assertThat(attempt.code()).isNotZero();
            }
            if (Files.exists(directory().resolve("restore.incomplete"))) {
                assertThatThrownBy(() -> OfflineStorage.open(directory(), "n1")).hasMessageContaining("interrupted");
                restore().exits(0);
            }
            if (Files.exists(directory().resolve("tables"))) {
                assertThat(tableFiles()).containsExactly(rowsFile());
            }
        }
        assertThat(CommandRun.of("check-backup", backup).exits(0).out()).contains("2 entities");
        assertStartsWith(1, 2, 0);
    }

    @Test
    void aRecoveryThatIsInterruptedAnywhereLosesNothingAndLeavesOneFile() throws IOException {
        Set<String> started = new HashSet<>();
        for (int changes = 0; ; changes++) {
            copyOriginal();
            try (DyingDisk disk = DyingDisk.after(changes)) {
                CommandRun attempt = recover();
                if (!disk.died()) {
                    attempt.exits(0);
                    break;
                }
            }
            int snapshots = inspect().path("snapshots").size();
            recover().exits(0);
            assertThat(tableFiles()).containsExactly(rowsFile());
            if (started.add(snapshots + " " + Files.size(snapshotFile()))) {
                assertStartsWith(1, 2, 3);
            }
        }
        assertThat(started).as("before and after the switch").hasSizeGreaterThan(2);
        assertStartsWith(1, 2, 3);
    }

    @Test
    void aCorruptOrMissingFileOfEntitiesIsNamedByTheCommandsAndTheNode() throws IOException {
        copyOriginal();
        recover().exits(0);
        Path rows = rowsFile();
        byte[] intact = Files.readAllBytes(rows);
        byte[] changed = intact.clone();
        changed[changed.length - 5] ^= 1;

        Files.write(rows, changed);
        assertRefused(rows, "is truncated or corrupt", "its checksum does not match");
        Files.delete(rows);
        assertRefused(rows, "is missing", "is missing");

        Files.write(rows, intact);
        assertStartsWith(1, 2, 3);
    }

    private void assertRefused(Path rows, String byCommands, String byNode) throws IOException {
        assertThat(CommandRun.of("journal", "verify", directory()).exits(1).out())
                .contains("damaged: " + rows, byCommands);
        assertThat(recover().exits(1).err()).contains(rows + ", which " + byCommands, "Nothing was changed");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.murmuration.actor.group");
        logger.addAppender(log);
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            Replica<Entities<Long>> sums = nodes.start("n1", FAST).start(sums());
            await().atMost(LONG)
                    .untilAsserted(
                            () -> assertThat(result(sums.status()).problem()).contains("has no state"));
            assertThat(log.list)
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .anySatisfy(
                            line -> assertThat(line).contains(rows.getFileName().toString(), byNode));
        } finally {
            logger.detachAppender(log);
        }
    }

    private void assertStartsWith(long a, long b, long c) throws IOException {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            Replica<Entities<Long>> sums = nodes.start("n1", FAST).start(sums());
            assertThat(Stream.of("a", "b", "c").map(key -> result(sums.ask(new Add(key, 0), LONG))))
                    .containsExactly(a, b, c);
        }
    }

    private Path directory() {
        return root.resolve("n1");
    }

    private CommandRun restore() {
        return CommandRun.of("restore", backup, "--data-dir", directory(), "--node=n1", "--members=n1");
    }

    private CommandRun recover() {
        return CommandRun.of("recover", "--data-dir", directory(), "--group=sums", "--confirm=sums");
    }

    private JsonNode inspect() {
        return CommandRun.of("journal", "inspect", directory(), "--json")
                .exits(0)
                .json();
    }

    /** The file that the only snapshot names. */
    private Path rowsFile() {
        JsonNode snapshots = inspect().path("snapshots");
        assertThat(snapshots).hasSize(1);
        assertThat(snapshots.get(0).path("entities").asLong()).isEqualTo(2);
        return Path.of(snapshots.get(0).path("entitiesIn").asText());
    }

    private Path snapshotFile() {
        return Path.of(inspect().path("snapshots").get(0).path("file").asText());
    }

    private List<Path> tableFiles() throws IOException {
        return tree(directory().resolve("tables")).stream()
                .filter(Files::isRegularFile)
                .toList();
    }

    private void copyOriginal() throws IOException {
        delete(directory());
        for (Path path : tree(original)) {
            Files.copy(path, directory().resolve(original.relativize(path)));
        }
    }

    private static void delete(Path folder) throws IOException {
        for (Path path : tree(folder).stream().sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(path);
        }
    }

    private static List<Path> tree(Path folder) throws IOException {
        try (Stream<Path> all = Files.exists(folder) ? Files.walk(folder) : Stream.empty()) {
            return all.toList();
        }
    }
}
