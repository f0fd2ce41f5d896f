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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

    @Test
    void aClockThatJumpsAheadDoesNotPruneTheRetention() throws IOException {
        restartWith(Duration.ofSeconds(40), Duration.ofDays(1));
        work(12);
        Instant oldest = rig.archive().intervals().get(0).from();

        cluster.clock = () -> rig.now.minus(Duration.ofDays(365));
        rig.now = rig.now.plus(Duration.ofDays(365));
        work(6);

        assertThat(rig.archive().intervals().get(0).from()).isEqualTo(oldest);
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
        restartWith(Duration.ofSeconds(40), RETENTION);
        work(8);
        Instant from = rig.archive().intervals().get(0).from();
        Files.delete(rig.files("s-1.backup").get(1));
        work(11);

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
    void aCorruptLastSegmentIsCopiedAgain() throws IOException {
        work(4);
        rig.close();
        Path last = rig.files(".*segment").get(3);
        byte[] bytes = Files.readAllBytes(last);
        bytes[2] ^= 1;
        Files.write(last, bytes);
        work(1);

        assertThat(rig.events).anyMatch(event -> event.contains("is corrupt"));
        assertThat(rig.segments(0))
                .filteredOn(segment -> segment.sequence() == 4)
                .extracting(segment -> segment.parts().get(0).last().index())
                .contains((long) cluster.first.entries.size());
    }

    @Test
    void aMissingSegmentCallsForANewBase() throws IOException {
        work(5);
        rig.close();
        Files.delete(rig.files(".*segment").get(2));
        work(1);
        assertThat(rig.archiver().restorable()).isNull();

        work(1);
        assertThat(rig.archive().intervals()).extracting(Interval::until).contains(rig.now);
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
