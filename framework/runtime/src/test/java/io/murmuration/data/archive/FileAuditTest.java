package io.murmuration.data.archive;

import static io.murmuration.data.archive.ArchiverRig.INTERVAL;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that an archiver reports no time that needs a damaged file, and replaces the base. */
class FileAuditTest {
    private final ScriptedCluster cluster = new ScriptedCluster();
    private final ArchiverRig rig = new ArchiverRig(cluster);

    enum Harm {
        FIRST_BYTE,
        LAST_BYTE,
        TRUNCATED,
        DELETED,
        UNREADABLE;

        void apply(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            Files.delete(file);
            bytes[this == FIRST_BYTE ? 0 : bytes.length - 1] ^= 1;
            switch (this) {
                case FIRST_BYTE, LAST_BYTE -> Files.write(file, bytes);
                case TRUNCATED -> Files.write(file, Arrays.copyOf(bytes, bytes.length / 2));
                case UNREADABLE -> Files.createDirectory(file);
                case DELETED -> {}
            }
        }
    }

    @AfterEach
    void close() throws IOException {
        rig.close();
    }

    private void work(int rounds) throws IOException {
        for (int i = 0; i < rounds; i++) {
            cluster.first.write(3);
            rig.rounds(1);
        }
    }

    private long reported() {
        return cluster.pins.get("a").restorableMillis();
    }

    /** The second segment names the base. */
    static Stream<Arguments> damage() {
        return Stream.of("0+2-.*segment", "0+3-.*segment", "s-1.backup", "s-placement.backup")
                .flatMap(file -> Stream.of(Harm.values())
                        .flatMap(harm -> Stream.of(true, false)
                                .filter(restarts -> harm != Harm.UNREADABLE || !restarts)
                                .map(restarts -> Arguments.of(file, harm, restarts))));
    }

    @ParameterizedTest(name = "{0} {1}, with a restart: {2}")
    @MethodSource("damage")
    void damageWithdrawsTheReportUntilThereIsANewBase(String name, Harm harm, boolean restarts) throws IOException {
        work(4);
        Path file = rig.files(name).get(0);
        harm.apply(file);
        if (restarts) {
            rig.close();
        }
        work(1);
        assertThat(rig.archiver().restorable()).isNull();
        assertThat(reported()).isZero();

        work(2);
        assertThat(reported()).isEqualTo(rig.now.toEpochMilli());
        assertThat(cluster.backups).hasSize(6);
        Files.deleteIfExists(file);
        assertThat(rig.archive().intervals()).extracting(Interval::until).contains(rig.now);
    }

    @Test
    void aCorruptLastSegmentIsFollowedAndNotForked() throws IOException {
        work(4);
        rig.close();
        Harm.FIRST_BYTE.apply(rig.files(".*segment").get(3));
        work(2);

        assertThat(rig.events).anyMatch(event -> event.contains("is corrupt"));
        assertThat(new Intervals(rig.archive(), null).latest().until()).isEqualTo(rig.now);
        assertThat(cluster.backups).hasSize(6);
    }

    @Test
    void aRestartedArchiverCopiesButReportsNothingUntilItHasReadItsFiles() throws IOException {
        work(4);
        rig.close();
        rig.checksWait = true;
        work(3);
        assertThat(reported()).isZero();
        assertThat(cluster.pins.get("a").indices()).containsEntry("s-0", 22L);

        rig.checks.remove().run();
        work(1);
        rig.assertCurrent();
        assertThat(cluster.backups).hasSize(3);
    }

    @Test
    void damageBeforeTheNewestBaseCostsNoFurtherOne() throws IOException {
        damageWithdrawsTheReportUntilThereIsANewBase("0+3-.*segment", Harm.FIRST_BYTE, false);
        rig.close();
        work(3);

        assertThat(reported()).isEqualTo(rig.now.toEpochMilli());
        assertThat(cluster.backups).hasSize(6);
    }

    @Test
    void aBaseThatNeedsADamagedSegmentIsNotNamed() throws IOException {
        rig.settings = new Archiver.Settings("s", INTERVAL, Duration.ofSeconds(30), Duration.ofDays(1), 1 << 20);
        work(2);
        rig.downloadsWait = true;
        work(4);
        Harm.DELETED.apply(rig.files(".*segment").get(5));
        rig.downloadsWait = false;
        work(2);

        assertThat(reported()).isEqualTo(rig.now.toEpochMilli());
        assertThat(rig.archive().intervals()).extracting(Interval::until).contains(rig.now);
    }

    @Test
    void aDiskThatCorruptsEveryBaseGetsThemMoreAndMoreRarely() throws IOException {
        for (int i = 0; i < 100; i++) {
            work(1);
            for (Path file : rig.files("s-0.backup")) {
                Files.write(file, new byte[1]);
            }
        }

        assertThat(cluster.backups.size() / 3).isBetween(4, 9);
    }

    @Test
    void readingIsPacedButAMissingFileShowsAtOnce() throws IOException {
        Duration interval = Duration.ofMillis(100);
        rig.settings = new Archiver.Settings("s", interval, Duration.ofDays(1), Duration.ofDays(7), 1 << 20);
        cluster.stateBytes = (int) FileAudit.BYTES_PER_SECOND / 2;
        work(2);
        Harm.LAST_BYTE.apply(rig.files("s-placement.backup").get(0));
        int rounds = 0;
        for (; reported() > 0 && rounds < 100; rounds++) {
            var _ = rig.stepAfter(interval);
        }
        assertThat(rounds).as("rounds that pay for the two files before it").isBetween(10, 14);

        work(1);
        List<Path> backups = rig.files("s-placement.backup");
        Harm.DELETED.apply(backups.get(1));
        var _ = rig.stepAfter(interval);
        assertThat(reported()).isZero();
    }
}
