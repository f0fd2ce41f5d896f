package io.murmuration.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Entities;
import io.murmuration.tool.MurmurationCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Damages each file of a data directory in each way. The node has every acknowledged command, or refuses to serve. */
@Tag("slow")
@Tag("parallel")
final class DamagedDirectoryIT {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final int ACCOUNTS = 5;
    private static final long ROUNDS = 12;

    /** Named after where their snapshots have the entities. */
    private static final List<String> GROUPS = List.of("inline", "rows", "checkpoint");

    private enum Damage {
        CUT_SHORT,
        EMPTIED,
        ZEROED,
        END_ZEROED,
        MISSING,
        OLDER
    }

    @TempDir
    private Path root;

    /** Copies of the directory from earlier moments, newest first. */
    private final List<Path> older = new ArrayList<>();

    @TestFactory
    Stream<DynamicTest> theNodeIsRightOrRefuses() throws IOException {
        Path original = record();
        List<Path> paths =
                tree(original).stream().skip(1).map(original::relativize).toList();
        assertThat(paths.toString())
                .contains(
                        ".wal,", ".spare", "durable.mark", "node.id", "lock", ".snapshot", ".rows", ".sst", "MANIFEST");
        return paths.stream()
                .flatMap(path -> Stream.of(Damage.values())
                        .filter(damage -> damage == Damage.MISSING || Files.isRegularFile(original.resolve(path)))
                        .map(damage ->
                                DynamicTest.dynamicTest(path + " " + damage, () -> check(original, path, damage))));
    }

    /** Leaves each group with a snapshot that its log needs, and with commands after it. */
    private Path record() throws IOException {
        try (LocalCluster cluster = new LocalCluster(root, 1)) {
            Path directory = cluster.dataDirectory(1);
            for (int run = 0; run < 2; run++) {
                for (String group : GROUPS) {
                    Replica<Entities<Account>> replica =
                            replica(start(cluster, group.equals("checkpoint") ? "disk" : "heap"), group);
                    deposit(replica, 5);
                    join(replica.admin().snapshot(LONG));
                    cluster.stop(1);
                }
                assertThat(run("recover", "--data-dir=" + directory, "--group=rows", "--confirm=rows"))
                        .isZero();
                older.add(0, copy(directory));
            }
            for (String group : GROUPS) {
                Replica<Entities<Account>> replica =
                        replica(start(cluster, group.equals("checkpoint") ? "disk" : "heap"), group);
                deposit(replica, 1);
                Path running = Files.createTempDirectory(root, "running");
                Files.copy(directory.resolve("durable.mark"), running.resolve("durable.mark"));
                copyTo(directory.resolve("journal"), running.resolve("journal"));
                older.add(0, running);
                deposit(replica, 1);
                cluster.stop(1);
            }
            addSpare(directory);
            return directory;
        }
    }

    /** Whether the node has left a spare depends on timing, so this keeps a reclaimed segment as one. */
    private void addSpare(Path directory) throws IOException {
        Path reclaimed =
                Collections.min(LocalCluster.entries(older.get(older.size() - 1).resolve("journal"), ".wal"));
        Files.write(
                directory.resolve("journal").resolve(reclaimed.getFileName() + ".spare"),
                Files.readAllBytes(reclaimed));
    }

    private void check(Path original, Path path, Damage damage) throws IOException {
        Path directory = copy(original);
        inflict(damage, directory, path);
        int verified = run("journal", "verify", directory.toString());
        boolean dispensable = path.toString().matches("lock|durable.mark|.*\\.spare");
        try (LocalCluster cluster = new LocalCluster(directory.resolve("..").normalize(), 1)) {
            MurmurationNode node;
            try {
                node = start(cluster, "disk");
            } catch (RuntimeException refusal) {
                assertThat(refusal).hasMessageContaining("The journal is corrupt in");
                assertThat(dispensable).isFalse();
                assertThat(verified).as("journal verify").isEqualTo(1);
                return;
            }
            List<String> refusing = GROUPS.stream()
                    .filter(group -> !serves(replica(node, group)))
                    .toList();
            if (!path.startsWith("snapshots") && !path.startsWith("tables")) {
                assertThat(refusing).isEmpty();
                assertThat(verified).as("journal verify").isZero();
            } else if (!refusing.isEmpty() && !path.toString().contains(".checkpoint")) {
                // The tool runs without RocksDB, so it cannot look into a checkpoint.
                assertThat(verified).as("journal verify").isEqualTo(1);
            }
        }
    }

    /** Waits until the replica either gives the right balances, or reports that its state is unusable. */
    private static boolean serves(Replica<Entities<Account>> replica) {
        List<CompletableFuture<Long>> balances = IntStream.range(0, ACCOUNTS)
                .mapToObj(n ->
                        replica.ask(new Account.Deposit("a" + n, 0, ""), LONG).toCompletableFuture())
                .toList();
        await().atMost(LONG).pollInterval(Duration.ofMillis(10)).untilAsserted(() -> {
            if (!balances.stream().allMatch(DamagedDirectoryIT::succeeded)) {
                assertThat(join(replica.status()).problem()).containsAnyOf("has no state", "is corrupt");
            }
        });
        List<Long> answers = balances.stream()
                .filter(DamagedDirectoryIT::succeeded)
                .map(CompletableFuture::join)
                .toList();
        assertThat(answers).allMatch(balance -> balance == ROUNDS);
        return answers.size() == ACCOUNTS;
    }

    private static boolean succeeded(CompletableFuture<Long> answer) {
        return answer.isDone() && !answer.isCompletedExceptionally();
    }

    private void inflict(Damage damage, Path directory, Path path) throws IOException {
        Path file = directory.resolve(path);
        byte[] bytes = Files.isDirectory(file) ? new byte[0] : Files.readAllBytes(file);
        int used = bytes.length;
        while (used > 0 && bytes[used - 1] == 0) {
            used--;
        }
        byte[] half = Arrays.copyOf(bytes, used / 2);
        switch (damage) {
            case CUT_SHORT -> Files.write(file, half);
            case EMPTIED -> Files.write(file, new byte[0]);
            case ZEROED -> Files.write(file, new byte[bytes.length]);
            case END_ZEROED -> Files.write(file, Arrays.copyOf(half, bytes.length));
            case MISSING -> Files.move(file, directory.resolveSibling("missing"));
            case OLDER -> Files.write(file, olderVersion(path, bytes));
        }
    }

    /** An earlier content of the file, or else that of its predecessor under another name. Some files have neither. */
    private byte[] olderVersion(Path path, byte[] current) throws IOException {
        for (boolean sameName : List.of(true, false)) {
            for (Path copy : older) {
                for (Path file : tree(copy)) {
                    Path other = copy.relativize(file);
                    if ((sameName ? other.equals(path) : kind(other).equals(kind(path)))
                            && !Arrays.equals(Files.readAllBytes(file), current)) {
                        return Files.readAllBytes(file);
                    }
                }
            }
        }
        return current;
    }

    private static String kind(Path path) {
        return path.toString().replaceAll("[0-9a-f]{8}-[0-9a-f-]{27}", "").replaceAll("[0-9]", "");
    }

    private static MurmurationNode start(LocalCluster cluster, String storage) {
        return cluster.start(
                1,
                storage,
                "-Dmurmuration.journal.segment-bytes=4KiB",
                "-Dmurmuration.election-timeout=200ms",
                "-Dpekko.cluster.seed-nodes=[]");
    }

    private static Replica<Entities<Account>> replica(MurmurationNode node, String group) {
        return node.start(Group.of(group, Account.machine()));
    }

    private static void deposit(Replica<Entities<Account>> replica, int rounds) {
        for (int n = 0; n < rounds * ACCOUNTS; n++) {
            join(replica.ask(new Account.Deposit("a" + n % ACCOUNTS, 1, ""), LONG));
        }
    }

    private static int run(String... arguments) {
        return new CommandLine(MurmurationCommand.class)
                .setOut(new PrintWriter(Writer.nullWriter()))
                .execute(arguments);
    }

    private Path copy(Path directory) throws IOException {
        return copyTo(directory, Files.createTempDirectory(root, "copy").resolve("n1"));
    }

    private static Path copyTo(Path from, Path to) throws IOException {
        for (Path path : tree(from)) {
            try {
                Files.copy(path, to.resolve(from.relativize(path)));
            } catch (NoSuchFileException reclaimed) {
                // A running node has removed the segment since it was listed.
            }
        }
        return to;
    }

    private static List<Path> tree(Path directory) throws IOException {
        try (Stream<Path> paths = Files.walk(directory)) {
            return paths.sorted().toList();
        }
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
