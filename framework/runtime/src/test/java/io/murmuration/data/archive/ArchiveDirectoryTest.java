package io.murmuration.data.archive;

import static io.murmuration.data.archive.ArchiverRig.INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how an archiver prunes its directory, and what it does with one that it finds. */
class ArchiveDirectoryTest {
    private static final Duration RETENTION = Duration.ofSeconds(100);

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ArchiverRig rig = new ArchiverRig(cluster);

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    private void restartWith(Duration baseEvery, Duration retention) throws IOException {
        rig.close();
        rig.settings = new Archiver.Settings("s", INTERVAL, baseEvery, retention, 1 << 20);
    }

    private void work(int rounds) throws IOException {
        for (int i = 0; i < rounds; i++) {
            cluster.first.write(3);
            rig.rounds(1);
        }
    }

    @Test
    void theWholeRetentionStaysRestorableAndNoMoreIsKept() throws IOException {
        restartWith(Duration.ofSeconds(40), RETENTION);
        work(12);
        for (int i = 0; i < 20; i++) {
            work(1);
            if (i % 3 == 0) {
                rig.close();
            }
            assertThat(rig.archive().problems()).isEmpty();
            assertThat(rig.archive().intervals())
                    .singleElement()
                    .satisfies(interval -> assertThat(interval.from())
                            .isBetween(rig.now.minus(RETENTION).minusSeconds(50), rig.now.minus(RETENTION)));
        }
        assertThat(rig.files(".*segment")).hasSizeLessThan(17);
    }

    @ParameterizedTest(name = "archiver {0} s, nodes {1} s, with a restart: {2}")
    @CsvSource({
        "31536000, 0, false",
        "90, 0, false",
        "90, 0, true",
        "0, 31536000, false",
        "0, 31536000, true",
        "0, -31536000, false",
        "31536000, 31536000, false"
    })
    void aClockThatJumpsNeitherPrunesTheRetentionNorEndsThePruning(long own, long nodes, boolean restarts)
            throws IOException {
        restartWith(Duration.ofSeconds(40), RETENTION);
        work(10);
        Instant oldest = rig.archive().intervals().get(0).from();
        cluster.clock = () -> rig.now.plusSeconds(nodes - own);
        rig.now = rig.now.plusSeconds(own);
        if (restarts) {
            rig.close();
        }
        work(6);
        assertThat(rig.archive().intervals().get(0).from()).isEqualTo(oldest);
        assertThat(rig.progress.contains("clock is")).isEqualTo(own != nodes);

        work(20);
        assertThat(rig.files("base-.*")).hasSizeLessThan(5);
    }

    @Test
    void aClockThatIsAheadAtARestartPrunesNothing() throws IOException {
        aClockThatJumpsNeitherPrunesTheRetentionNorEndsThePruning(31_536_000, 0, true);
    }

    @Test
    void aClockThatRunsSlowlyPostponesNoBase() throws IOException {
        restartWith(Duration.ofSeconds(40), Duration.ofDays(1));
        for (int i = 0; i < 12; i++) {
            rig.now = rig.now.minusSeconds(9);
            work(1);
        }

        assertThat(rig.archive().bases()).hasSize(3);
    }

    @Test
    void theReportedAgeGrowsWhileNothingIsArchivedWhateverTheClockShows() throws IOException {
        work(3);
        cluster.second.hasQuorum = false;
        rig.now = rig.now.plusSeconds(3_600);
        work(3);

        assertThat(cluster.pins.get("a").age()).isEqualTo(INTERVAL.multipliedBy(3));
    }

    @Test
    void anArchiverKeepsItsIdAndACopyGetsAnother(@TempDir Path copy) throws IOException {
        work(2);
        String id = cluster.pins.get("a").archiver();
        rig.close();
        cluster.second.id = UUID.randomUUID();
        work(3);
        assertThat(cluster.pins.get("a").archiver()).isEqualTo(id).matches(ArchiveSource.Pins.ARCHIVER);

        Path other = copy.resolve("archive");
        rig.copyTo(other);
        Files.copy(rig.out.resolve(".lock"), other.resolve(".lock"));
        try (ArchiverRig second = new ArchiverRig(cluster, other)) {
            second.now = rig.now;
            second.rounds(1);
        }
        assertThat(cluster.pins.get("a").archiver()).isNotEqualTo(id);
    }

    @Test
    void anEndedTimelineStaysUntilALaterBaseIsOldEnough() throws IOException {
        restartWith(Duration.ofDays(1), RETENTION);
        work(2);
        cluster.withoutBackups.add("s-0");
        cluster.first.write(1);
        cluster.first.compact(ScriptedCluster.NODES);
        work(30);
        assertThat(rig.archive().intervals()).hasSize(1);

        cluster.withoutBackups.clear();
        rig.close();
        work(11);
        assertThat(rig.archive().intervals()).hasSize(2);
        work(1);
        assertThat(ArchivePaths.timelines(rig.out)).hasSize(1);
        rig.assertCurrent();
    }

    @Test
    void aBaseThatHasLostAFileReplacesNoOther() throws IOException {
        requireOlderBaseKept(FileAuditTest.Harm.DELETED);
    }

    @Test
    void aCorruptBaseReplacesNoOther() throws IOException {
        requireOlderBaseKept(FileAuditTest.Harm.LAST_BYTE);
    }

    private void requireOlderBaseKept(FileAuditTest.Harm harm) throws IOException {
        restartWith(Duration.ofSeconds(40), RETENTION);
        work(12);
        Instant from = rig.archive().intervals().get(0).from();
        harm.apply(rig.files("s-1.backup").get(1));
        work(7);

        assertThat(rig.archive().intervals()).extracting(Interval::from).containsExactly(from);
    }

    @Test
    void anInterruptedPruningIsFinished() throws IOException {
        restartWith(Duration.ofSeconds(40), Duration.ofDays(1));
        work(8);
        for (Path segment : rig.files(".*segment").subList(0, 6)) {
            Files.delete(segment);
        }
        restartWith(Duration.ofDays(1), INTERVAL);
        work(1);

        assertThat(rig.files("base-.*")).hasSize(1);
        rig.assertCurrent();
    }

    @Test
    void aFullDiskEndsTheRunAndLeavesNoUnfinishedBase() throws IOException {
        cluster.diskIsFull = true;
        assertThatThrownBy(() -> work(2)).isInstanceOf(IOException.class).hasMessageContaining("No space");
        rig.close();
        assertThat(rig.files("base-.*|.*partial")).isEmpty();

        cluster.diskIsFull = false;
        work(2);
        rig.assertCurrent();
    }

    @Test
    void refusesADirectoryThatIsInUseOrHoldsSomethingElse(@TempDir Path other) throws IOException {
        work(2);
        assertRefused(rig.out, "Another murmuration backup");
        rig.close();
        List<Path> files = rig.files(".*");
        assertRefused(rig.out, "holds the archive of s.");
        assertThat(rig.files(".*")).isEqualTo(files);

        assertRefused(other.resolve("a/b"), "does not exist");
        assertRefused(Files.createFile(other.resolve("manifest.json")), "is not a directory");
        assertRefused(other, "holds an ordinary backup");
    }

    private static void assertRefused(Path out, String why) {
        assertThatThrownBy(() -> ArchiveDirectory.open(out, "other", warning -> {}))
                .isInstanceOf(ArchiveRefused.class)
                .hasMessageContaining(why);
    }
}
