package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.RunbookBlock;
import io.murmuration.data.archive.Archive;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the runbook's commands that copy an archive, with a real archiver, rclone and S3 server. */
@Tag("slow")
final class ArchiveCopyIT {
    private static final String REMOTE = "offsite:backups/bank";
    private static final String FAST = "-Dmurmuration.election-timeout=500ms";
    private static final Pattern RESTORABLE = Pattern.compile("It can restore bank from (\\S+) to (\\S+) in");
    private static final int RCLONE_TRANSFER_LIMIT = 8;

    record Account(long balance) {}

    record Deposit(String account, long amount) implements Command<Account> {}

    record Balance(String account) implements Query<Long> {}

    private record Written(Deposit deposit, Instant sent, Instant acknowledged) {}

    /** The sections' code blocks, in their order. */
    private enum Step {
        COPY,
        PRUNE,
        COPY_BACK,
        CHECK,
        RESTORE,
        CREATE_PASSWORD,
        ENCRYPT
    }

    @TempDir
    private Path root;

    private final List<Written> written = new CopyOnWriteArrayList<>();
    private List<String> scripts;
    private OperatorShell shell;
    private AdminNodes nodes;
    private Replica<?> bank;
    private int names;

    private static Group<Entities<Account>> group() {
        return Group.of(
                "bank",
                Entities.startingFrom(new Account(0), Deposit.class, Deposit::account)
                        .fold(Deposit.class, (account, deposit) -> new Account(account.balance() + deposit.amount()))
                        .answering(Balance.class, Balance::account, (account, query) -> account.balance())
                        .build());
    }

    @BeforeEach
    void readRunbook() throws IOException {
        scripts = RunbookBlock.allIn(Path.of("../docs/operations/runbook.md")).stream()
                .filter(block -> List.of(RunbookBlock.COPY_AN_ARCHIVE, RunbookBlock.ENCRYPT_THE_COPY)
                        .contains(block.heading()))
                .map(RunbookBlock::script)
                .toList();
        assertThat(scripts).hasSameSizeAs(Step.values());
    }

    /** Before 1.63, an interrupted rclone leaves the beginning of a file under its final name. */
    @Test
    void anEncryptedCopyOnADiskIsCompletedAfterInterruptionsAndRestores() throws Exception {
        Path disk = Files.createDirectory(root.resolve("disk"));
        String storage = "[storage]\ntype = alias\nremote = " + disk + "\n";
        shell = new OperatorShell(root, storage);
        try (AdminNodes cluster = new AdminNodes(root, "n1")) {
            nodes = cluster;
            bank = nodes.start("n1", FAST).start(group());
            result(bank.ready());
            whileArchiving("7d", this::deposit);
        }
        follow(Step.CREATE_PASSWORD).exits(0);
        follow(Step.CREATE_PASSWORD).exits(1);
        follow(Step.ENCRYPT).exits(0);
        follow(Step.COPY).exits(0);
        truncateLargestFile(disk);
        follow(Step.COPY).exits(0);
        follow(Step.PRUNE).exits(0);
        assertThat(filesIn(disk))
                .hasSameSizeAs(localFiles())
                .allSatisfy(file -> assertThat(file + Files.readString(disk.resolve(file), StandardCharsets.ISO_8859_1))
                        .doesNotContain(".segment", "timeline", "MURMBKUP"));
        truncateLargestFile(archive());
        follow(Step.COPY).exits(1);

        // Another machine has only the password.
        setAside(archive());
        shell = new OperatorShell(root, storage);
        follow(Step.ENCRYPT).exits(0);
        follow(Step.COPY_BACK).exits(0);
        truncateLargestFile(copy());
        follow(Step.COPY_BACK).exits(0);
        assertThat(follow(Step.CHECK).exits(0).out()).contains("an intact archive");
        follow(Step.RESTORE, "TIME=latest").exits(0);
        compare(root.resolve("bank.backup"), Instant.now());
    }

    private static void truncateLargestFile(Path directory) throws IOException {
        Path largest = filesIn(directory).stream()
                .map(directory::resolve)
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        byte[] bytes = Files.readAllBytes(largest);
        Files.write(largest, Arrays.copyOf(bytes, bytes.length / 2));
    }

    @Test
    void aCopyInObjectStorageOutlivesTheLocalArchiveAndRestoresWhatItPrints() throws Exception {
        try (S3Server s3 = new S3Server(root.resolve("s3"));
                AdminNodes cluster = new AdminNodes(root, "n1")) {
            shell = new OperatorShell(root, s3.rcloneConfiguration("offsite"));
            nodes = cluster;
            bank = nodes.start("n1", FAST).start(group());
            result(bank.ready());
            s3.awaitListening();
            shell.run("rclone mkdir offsite:backups").exits(0);

            copyWhileTheArchiverPrunes();
            pruneOnlyWhatIsOldAndGone();
            long oldBytes = bytesIn(archive());
            Instant recent = archiveMore();
            follow(Step.COPY).exits(0);
            interruptCopies(oldBytes, bytesIn(archive()) - oldBytes);
            replaceTheLocalArchive(recent);
        }
    }

    private void copyWhileTheArchiverPrunes() throws Exception {
        whileArchiving("2s", () -> {
            await().pollInSameThread().atMost(LONG.multipliedBy(3)).until(() -> {
                deposit();
                follow(Step.COPY);
                return remoteFiles().stream()
                                .filter(file -> file.endsWith(".backup")
                                        && !Files.exists(archive().resolve(file)))
                                .count()
                        >= 3;
            });
        });
        Path leftover = Files.writeString(archive().resolve("unfinished.partial"), "as after a SIGKILL");
        follow(Step.COPY).exits(0);
        Files.delete(leftover);
        assertThat(archive().resolve(".lock")).exists();
        assertThat(remoteFiles()).containsAll(localFiles()).allMatch(file -> file.matches(".*\\.(segment|backup)"));
        follow(Step.COPY_BACK).exits(0);
        assertThat(restoreAllThatIsPrinted()).isNotEmpty();
    }

    private void pruneOnlyWhatIsOldAndGone() throws Exception {
        Set<String> all = remoteFiles();
        follow(Step.PRUNE).exits(0);
        assertThat(remoteFiles()).isEqualTo(all).hasSizeGreaterThan(localFiles().size());

        // Ten days pass without an archiver.
        Instant past = Instant.now().minus(Duration.ofDays(10)).truncatedTo(ChronoUnit.SECONDS);
        shell.run("rclone touch --recursive " + REMOTE + "/ --timestamp "
                        + past.toString().replace("Z", ""))
                .exits(0);
        assertThat(shell.run("rclone lsf --recursive --files-only --max-age 9d " + REMOTE)
                        .exits(0)
                        .out())
                .isEmpty();
        for (String file : localFiles()) {
            Files.setLastModifiedTime(archive().resolve(file), FileTime.from(past));
        }
        Path aside = setAside(archive());
        follow(Step.PRUNE).exits(2);
        Files.createDirectory(archive());
        follow(Step.PRUNE).exits(1);
        assertThat(remoteFiles()).isEqualTo(all);

        Files.delete(archive());
        Files.move(aside, archive());
        follow(Step.PRUNE).exits(0);
        assertThat(remoteFiles()).isEqualTo(localFiles()).isNotEmpty();
    }

    /** Adds several bases without pruning, and returns a time that needs none of the earlier files. */
    private Instant archiveMore() throws Exception {
        List<Instant> times = new ArrayList<>();
        whileArchiving("7d", () -> {
            for (int round = 0; round < 2; round++) {
                int bases = readArchive().bases().size();
                await().pollInSameThread().atMost(LONG).until(() -> {
                    deposit();
                    return readArchive().bases().size() >= bases + 2;
                });
                times.add(Instant.now());
            }
        });
        return times.get(0);
    }

    /** Each order leaves other files out: the end, the beginning, and segments anywhere. */
    private void interruptCopies(long oldBytes, long newBytes) throws Exception {
        assertThat(copyBackUpTo(oldBytes + newBytes / 2, "modtime,ascending")).isNotEmpty();
        assertThat(copyBackUpTo(newBytes * 9 / 10, "modtime,descending")).isNotEmpty();
        assertThat(copyBackUpTo(1, "name")).isEmpty();
        copyBackUpTo((oldBytes + newBytes) * 9 / 10, "size,descending");

        follow(Step.COPY_BACK).exits(0);
        assertThat(follow(Step.CHECK).exits(0).out())
                .contains(readArchive().intervals().get(0).toString());
    }

    private List<Instant> copyBackUpTo(long bytes, String order) throws Exception {
        setAside(copy());
        follow(
                        Step.COPY_BACK,
                        "RCLONE_MAX_TRANSFER=" + bytes + "B",
                        "RCLONE_ORDER_BY=" + order,
                        "RCLONE_CHECK_FIRST=true",
                        "RCLONE_TRANSFERS=1")
                .exits(RCLONE_TRANSFER_LIMIT);
        assertThat(bytesIn(copy())).isLessThan(bytesIn(archive()));
        return restoreAllThatIsPrinted();
    }

    /** A new archiver in an empty directory is intact at once, so only the age protects the lost one's files. */
    private void replaceTheLocalArchive(Instant recent) throws Exception {
        setAside(archive());
        whileArchiving("7d", this::deposit);
        follow(Step.PRUNE).exits(0);

        setAside(archive());
        setAside(copy());
        follow(Step.COPY_BACK).exits(0);
        assertThat(follow(Step.CHECK).exits(0).out()).contains("an intact archive");
        follow(Step.RESTORE, "TIME=" + recent).exits(0);
        compare(root.resolve("bank.backup"), recent);
        setAside(root.resolve("bank.backup"));
        follow(Step.RESTORE, "TIME=latest").exits(0);
        compare(root.resolve("bank.backup"), Instant.now());
    }

    /** Restores both ends of each printed interval, which it returns. The times just outside must be refused. */
    private List<Instant> restoreAllThatIsPrinted() throws Exception {
        CommandRun check = follow(Step.CHECK);
        System.out.print(check.out());
        List<Instant> ends = RESTORABLE
                .matcher(check.out())
                .results()
                .flatMap(found -> Stream.of(found.group(1), found.group(2)))
                .map(Instant::parse)
                .toList();
        if (ends.isEmpty()) {
            check.exits(1);
            restore("latest", newPath()).exits(2);
        }
        for (int at = 0; at < ends.size(); at++) {
            Path backup = newPath();
            Instant outside = at % 2 == 0
                    ? earliestAccepted(ends.get(at)).minusMillis(1)
                    : ends.get(at).plusMillis(1);
            restore(outside, backup).exits(2);
            restore(ends.get(at), backup).exits(0);
            compare(backup, ends.get(at));
        }
        return ends;
    }

    /** An interval's first checkpoint takes a moment, and a time within it is restored with a warning. */
    private Instant earliestAccepted(Instant printed) throws IOException {
        return Archive.read(copy(), line -> {}).intervals().stream()
                .filter(interval -> interval.from().equals(printed))
                .findFirst()
                .orElseThrow()
                .earliest();
    }

    private CommandRun restore(Object time, Path backup) {
        return CommandRun.of("restore", copy(), "--until", time, "--out", backup);
    }

    /** Starts a node from the backup. A deposit that was in flight at that time may be in it or not. */
    private void compare(Path backup, Instant time) throws IOException {
        Path directory = Files.createDirectory(newPath());
        CommandRun.of("restore", backup, "--data-dir", directory.resolve("n1"), "--node", "n1", "--members", "n1")
                .exits(0);
        try (AdminNodes restored = new AdminNodes(directory, "n1")) {
            Replica<?> replica = restored.start("n1", FAST).start(group());
            result(replica.ready());
            for (Written each : written) {
                long balance = result(replica.query(new Balance(each.deposit().account()), LONG));
                long amount = each.deposit().amount();
                assertThat(balance)
                        .as("%s at %s", each, time)
                        .isIn(
                                each.acknowledged().toEpochMilli() < time.toEpochMilli() ? amount : 0,
                                each.sent().toEpochMilli() > time.toEpochMilli() ? 0 : amount);
            }
        }
    }

    private void deposit() {
        Deposit deposit = new Deposit("a" + written.size(), 1 + written.size());
        Instant sent = Instant.now();
        result(bank.ask(deposit, LONG));
        written.add(new Written(deposit, sent, Instant.now()));
    }

    private interface Work {
        void run() throws Exception;
    }

    /** The archive is restorable before the work begins, and has all its deposits in the end. */
    private void whileArchiving(String retention, Work work) throws Exception {
        ExecutorService thread = Executors.newSingleThreadExecutor();
        Future<CommandRun> archiver = thread.submit(() -> nodes.run(
                "n1",
                "backup --follow --group bank --interval 300ms --base-every 1s --retention " + retention,
                "--out",
                archive()));
        try {
            awaitRestorable(archiver);
            work.run();
            awaitRestorable(archiver);
        } finally {
            thread.shutdownNow();
            archiver.get(LONG.toSeconds(), TimeUnit.SECONDS).exits(0);
        }
    }

    private void awaitRestorable(Future<?> archiver) {
        Instant now = Instant.now();
        await().atMost(LONG)
                .failFast(archiver::isDone)
                .until(() -> readArchive().intervals().stream()
                        .anyMatch(interval -> interval.until().isAfter(now)));
    }

    private CommandRun follow(Step step, String... variables) throws IOException, InterruptedException {
        return shell.run(scripts.get(List.of(Step.values()).indexOf(step)), variables);
    }

    private Archive readArchive() throws IOException {
        return Archive.read(archive(), progress -> {});
    }

    private Set<String> remoteFiles() throws IOException, InterruptedException {
        return shell.run("rclone lsf --recursive --files-only " + REMOTE)
                .exits(0)
                .out()
                .lines()
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<String> localFiles() throws IOException {
        return filesIn(archive());
    }

    private static Set<String> filesIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> Files.isRegularFile(file) && !file.endsWith(".lock"))
                    .map(file -> directory.relativize(file).toString())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    private static long bytesIn(Path directory) throws IOException {
        return filesIn(directory).stream()
                .mapToLong(file -> directory.resolve(file).toFile().length())
                .sum();
    }

    private Path archive() {
        return root.resolve("bank.archive");
    }

    private Path copy() {
        return root.resolve("bank.copy");
    }

    private Path setAside(Path path) throws IOException {
        return Files.move(path, newPath());
    }

    private Path newPath() {
        return root.resolve("path" + ++names);
    }
}
