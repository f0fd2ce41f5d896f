package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.Installation.ALL;
import static io.murmuration.bootstrap.Installation.LONG;
import static io.murmuration.bootstrap.Installation.await;
import static io.murmuration.bootstrap.Installation.failure;
import static io.murmuration.bootstrap.Installation.result;
import static io.murmuration.bootstrap.Tokens.GROUP;
import static io.murmuration.bootstrap.Tokens.contents;
import static io.murmuration.bootstrap.Tokens.issue;
import static io.murmuration.bootstrap.Tokens.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.Backup;
import io.murmuration.DeclinedException;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.persistence.DyingDisk;
import io.murmuration.persistence.OfflineStorage;
import io.murmuration.tool.OfflineCli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes backups, and restores them with the command-line tool. */
@Tag("extended")
@Tag("parallel")
class RestoreIT {
    @TempDir
    Path root;

    private Installation nodes;

    @BeforeEach
    void prepare() {
        nodes = new Installation(root);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private Replica<Tokens> start(String node, String... options) {
        return nodes.boot(node, options).start(Tokens.group());
    }

    private static Status status(Replica<?> replica) {
        return result(replica.status());
    }

    private OfflineCli restore(Path file, String node, String members, String... options) {
        Stream<Object> arguments =
                Stream.of("restore", file, "--data-dir", nodes.directory(node), "--node", node, "--members", members);
        return OfflineCli.run(Stream.concat(arguments, Stream.of(options)).toArray());
    }

    @Test
    void startsANewGroupThatNeitherTheOriginalNorAnEarlierRestoreMixesInto() throws IOException {
        List<Replica<Tokens>> original = ALL.stream().map(this::start).toList();
        issue(original.get(0));
        issue(original.get(1));
        Path file = Tokens.backUp(original.get(2), nodes, "backup");
        Tokens saved = read(original.get(0));
        long afterBackup = issue(original.get(0));
        String originalId = status(original.get(0)).groupId();
        nodes.stop("n1", "n2", "n3");

        // The old n3 keeps running, and the settings would forbid a bootstrap.
        for (String node : List.of("n1", "n2")) {
            nodes.wipe(node);
            restore(file, node, node.equals("n1") ? "n1,n2" : "n2, n1").succeeded();
        }
        start("n3");
        Replica<Tokens> first = start("n1", "-Dmurmuration.bootstrap-mode=never");
        await(() -> assertThat(status(first).problem()).contains("still missing: n2"));
        assertThat(read(start("n2", "-Dmurmuration.bootstrap-mode=never"))).isEqualTo(saved);
        assertThat(issue(first)).isGreaterThan(afterBackup);
        String firstId = status(first).groupId();
        assertThat(firstId).isNotEqualTo(originalId);
        await(() -> assertThat(result(first.explain()).toString()).contains("n3 still holds the group " + originalId));
        Tokens continued = read(first);

        // A member that is restored again has forgotten its votes, so it must be replaced like a lost disk.
        nodes.stop("n1", "n3");
        nodes.copy("n1", "n1-kept");
        nodes.wipe("n1");
        restore(file, "n1", "n1,n2").succeeded();
        Replica<Tokens> again = start("n1");
        await(() -> assertThat(status(again).problem())
                .contains("n2 belongs to a group that has already started" + " from this backup"));
        nodes.stop("n2");
        nodes.copy("n2", "n2-kept");
        nodes.wipe("n2");
        restore(file, "n2", "n1,n2").succeeded();
        start("n2");
        assertThat(read(again)).isEqualTo(saved);
        assertThat(status(again).groupId()).isNotIn(originalId, firstId);

        // The first restored group restarts from its first snapshot, and sends it to a new member.
        nodes.stop("n1", "n2");
        nodes.copy("n1-kept", "n1");
        nodes.copy("n2-kept", "n2");
        nodes.enableAdminApi("n1");
        nodes.wipe("n3");
        List<Replica<Tokens>> restarted = ALL.stream().map(this::start).toList();
        result(restarted.get(0).admin().members().set(Set.copyOf(ALL), LONG));
        assertThat(read(restarted.get(2))).isEqualTo(continued);
        replacesAMemberThatIsRestoredAgain(file, continued);
    }

    private void replacesAMemberThatIsRestoredAgain(Path file, Tokens expected) throws IOException {
        nodes.stop("n2");
        nodes.wipe("n2");
        restore(file, "n2", "n1,n2").succeeded();
        Replica<Tokens> again = start("n2");
        await(() -> assertThat(status(again).problem()).contains("has already started from this backup"));
        nodes.follow("n1", status(again).problem(), "members replace");
        assertThat(read(again)).isEqualTo(expected);
    }

    @Test
    void waitsForAMemberWithoutTheBackupAndFetchesASnapshotThatItCannotRead() throws IOException {
        Replica<Tokens> original = start("n1", "--members", "n1");
        issue(original);
        Path file = Tokens.backUp(original, nodes, "backup");
        Tokens saved = read(original);
        nodes.stop("n1");
        nodes.wipe("n1");

        restore(file, "n2", "n1,n2").succeeded();
        Replica<Tokens> restored = start("n2", "--members", "n1,n2");
        Replica<Tokens> empty = start("n1", "--members", "n1,n2");
        await(() -> assertThat(status(empty).problem())
                .contains("a backup was restored on n2", "needs a new data directory"));
        nodes.stop("n1");

        nodes.wipe("n1");
        restore(file, "n1", "n1,n2", "--advance-index", "5").succeeded();
        start("n1");
        await(() -> assertThat(status(restored).problem()).contains("n1 has restored another backup"));
        nodes.stop("n1");

        nodes.wipe("n1");
        restore(file, "n1", "n1,n2").succeeded();
        nodes.wipe("n1/snapshots");
        assertThat(read(start("n1"))).isEqualTo(saved);
    }

    @Test
    void discardsARestoredBackupOnlyWhenForced() throws IOException {
        Replica<Tokens> original = start("n1", "--members", "n1");
        issue(original);
        restore(Tokens.backUp(original, nodes, "backup"), "n2", "n2").succeeded();
        nodes.stop("n1");

        Murmuration node = nodes.boot("n2", "--members", "n2");
        assertThat(failure(node.host().removeReplica(GROUP, false))).hasMessageContaining("holds a restored backup");
        result(node.host().removeReplica(GROUP, true));

        assertThat(nodes.directory("n2/snapshots")).isEmptyDirectory();
        assertThat(read(node.start(Tokens.group())).issued()).isZero();
    }

    @Test
    void restoresSeveralGroupsAndChangesNothingWhenItRefusesOrIsInterrupted() throws IOException {
        Replica<Tokens> original = start("n1", "--members", "n1");
        nodes.startGroup("n1");
        issue(original);
        nodes.add("n1", 7);
        Path file = Tokens.backUp(original, nodes, "backup");
        Path second = Tokens.backUp(nodes.replica("n1"), nodes, "second");
        Tokens saved = read(original);
        nodes.stop("n1");

        Map<Path, Integer> before = contents(nodes.directory("n1"));
        restore(file, "n1", "n1").failed(2, "is not empty");
        assertThat(contents(nodes.directory("n1"))).isEqualTo(before);
        refusesBadInput(file);

        Path target = nodes.directory("n2");
        for (int changes = 0; ; changes++) {
            nodes.wipe("n2");
            try (DyingDisk disk = DyingDisk.after(changes)) {
                OfflineCli attempt = restore(file, "n2", "n2", second.toString());
                if (!disk.died()) {
                    attempt.succeeded();
                    break;
                }
                assertThat(attempt.code()).isNotZero();
            }
            if (Files.exists(target.resolve("restore.incomplete"))) {
                assertThatThrownBy(() -> OfflineStorage.open(target, "n2")).hasMessageContaining("interrupted");
                restore(file, "n2", "n2", second.toString()).succeeded();
            }
            if (Files.exists(target.resolve("journal"))) {
                assertThat(OfflineCli.run("journal", "inspect", target, "--json")
                                .succeeded()
                                .json()
                                .get("snapshots"))
                        .hasSize(2);
            }
        }
        assertThat(read(start("n2"))).isEqualTo(saved);
        nodes.startGroup("n2");
        assertThat(nodes.sum("n2")).isEqualTo(7);
    }

    private void refusesBadInput(Path file) throws IOException {
        byte[] whole = Files.readAllBytes(file);
        Path bad = nodes.directory("bad");
        for (int at = 0; at < whole.length; at++) {
            Files.write(bad, Arrays.copyOf(whole, at));
            assertThatThrownBy(() -> Backup.check(bad)).hasMessageContaining("is truncated");
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x10;
            Files.write(bad, flipped);
            assertThatThrownBy(() -> Backup.check(bad))
                    .hasMessageFindingMatch("is corrupt|is not a Murmuration" + " backup|is truncated");
        }
        Files.write(bad, Arrays.copyOf(whole, whole.length - 1));
        restore(bad, "n2", "n2").failed(2, "is truncated", "Nothing was changed");
        Files.write(bad, Arrays.copyOf(whole, whole.length + 1));
        restore(bad, "n2", "n2").failed(2, "other data follows");
        restore(nodes.directory("missing"), "n2", "n2").failed(2, "There is no file");
        restore(root, "n2", "n2").failed(2, "is a directory");
        restore(file, "n2", "n1,n3").failed(2, "does not list --node n2");
        restore(file, "n2", "n2,n2").failed(2, "twice");
        restore(file, "n2", "n2=host:1").failed(2, "invalid name");
        restore(file, "n2", "n2", "--advance-index=-1").failed(2, "must be between 0 and");
        restore(file, "n2", "n2", file.toString()).failed(2, "both backups of group " + GROUP);
        assertThat(nodes.directory("n2")).doesNotExist();
    }

    @Test
    void includesEveryCommandThatWasAcknowledgedBeforeTheBackupBegan() {
        List<Replica<Tokens>> replicas = ALL.stream().map(this::start).toList();
        for (int round = 0; round < 30; round++) {
            IntStream.range(0, 200).forEach(load -> replicas.get(0).ask(new Tokens.Issue(), LONG));
            long acknowledged = issue(replicas.get(round % 3));
            assertThat(result(replicas.get((round + 1) % 3).admin().backup(LONG))
                            .info()
                            .index())
                    .isGreaterThanOrEqualTo(acknowledged);
        }
        nodes.stop("n2", "n3");
        assertThat(failure(replicas.get(0).admin().backup(Duration.ofSeconds(1))))
                .isInstanceOf(NotAppliedException.NoLeader.class);
    }

    @Test
    void failsABackupWhoseSnapshotIsTooLargeOrUnreadable() throws IOException {
        Replica<Tokens> limited = start("n1", "--members", "n1", "-Dmurmuration.snapshot-bytes-max=10");
        issue(limited);
        assertThat(failure(limited.admin().backup(LONG)))
                .isInstanceOf(DeclinedException.class)
                .hasMessageContaining("snapshot-bytes-max");
        nodes.stop("n1");

        Replica<Tokens> replica = start("n1", "--members", "n1");
        issue(replica);
        long index = result(replica.admin().backup(LONG)).info().index();
        try (Stream<Path> snapshots = Files.list(nodes.directory("n1/snapshots"))) {
            for (Path snapshot : snapshots.toList()) {
                Files.write(snapshot, new byte[100]);
            }
        }
        assertThat(failure(replica.admin().backup(LONG))).hasMessageContaining("cannot be read back");
        assertThat(result(replica.admin().backup(LONG)).info().index()).isEqualTo(index);
    }
}
