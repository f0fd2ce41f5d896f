package io.murmuration.actor.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.actor.disk.DiskSpace.Use;
import io.murmuration.actor.disk.DiskSpace.Volume;
import io.murmuration.core.model.DiskLevel;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DiskSpaceTest {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    private DiskSpace space = new DiskSpace(0);

    private DiskLevel levelAt(long total, long free) {
        Volume one = new Volume(total, free);
        space.measured(Map.of(Use.JOURNAL, one, Use.SNAPSHOTS, one, Use.TABLES, one));
        return space.status().level();
    }

    private DiskSpace.Claim claim(Use use, long bytes) {
        DiskSpace.Claim claim = space.claim(use, () -> {});
        claim.set(bytes);
        return claim;
    }

    @Test
    void aLargeVolumeMayBeNearlyFull() {
        for (int shard = 0; shard < 128; shard++) {
            claim(Use.TABLES, 7 * GIB);
        }
        assertThat(levelAt(1_000 * GIB, 10 * GIB)).isEqualTo(DiskLevel.AMPLE);
        assertThat(levelAt(1_000 * GIB, 7 * GIB)).isEqualTo(DiskLevel.LOW);
        assertThat(space.status().sentence()).contains("second copy");
        assertThat(levelAt(1_000 * GIB, 4_500 * MIB)).isEqualTo(DiskLevel.FULL);
        assertThat(levelAt(1_000 * GIB, 4 * GIB)).isEqualTo(DiskLevel.EXHAUSTED);
    }

    @Test
    void theSnapshotsOfAllRunningReplicasMustFit() {
        claim(Use.SNAPSHOTS, 20 * MIB);
        DiskSpace.Claim second = claim(Use.SNAPSHOTS, 20 * MIB);
        assertThat(levelAt(128 * MIB, 57 * MIB)).isEqualTo(DiskLevel.LOW);
        assertThat(levelAt(128 * MIB, 55 * MIB)).isEqualTo(DiskLevel.FULL);
        assertThat(space.logBytesMax()).isEqualTo(8 * MIB);
        assertThat(levelAt(128 * MIB, 57 * MIB)).as("just above the reserve").isEqualTo(DiskLevel.FULL);
        second.release();
        assertThat(levelAt(128 * MIB, 57 * MIB)).isEqualTo(DiskLevel.AMPLE);
    }

    @Test
    void eachVolumeNeedsRoomOnlyForWhatItHolds() {
        claim(Use.TABLES, GIB);
        Volume small = new Volume(GIB, GIB / 2);
        space.measured(Map.of(Use.JOURNAL, small, Use.TABLES, new Volume(10 * GIB, 9 * GIB)));
        assertThat(space.status().level()).isEqualTo(DiskLevel.AMPLE);
        space.measured(Map.of(Use.JOURNAL, small, Use.TABLES, new Volume(10 * GIB, GIB)));
        assertThat(space.status().level()).isEqualTo(DiskLevel.EXHAUSTED);
    }

    @Test
    void theVolumeOfTheSnapshotsNeedsRoomForWhatTheLogAddsToThem() {
        claim(Use.JOURNAL, GIB);
        space.measured(Map.of(Use.JOURNAL, new Volume(20 * GIB, 9 * GIB), Use.SNAPSHOTS, new Volume(10 * GIB, GIB)));
        assertThat(space.status().level()).isEqualTo(DiskLevel.EXHAUSTED);
    }

    @Test
    void savingASnapshotNeitherBeginsNorEndsAShortage() {
        DiskSpace.Claim claim = claim(Use.SNAPSHOTS, 30 * MIB);
        assertThat(levelAt(128 * MIB, 50 * MIB)).isEqualTo(DiskLevel.LOW);
        claim.beginSave(30 * MIB);
        assertThat(levelAt(128 * MIB, 50 * MIB)).isEqualTo(DiskLevel.LOW);
        assertThat(levelAt(128 * MIB, 20 * MIB)).isEqualTo(DiskLevel.LOW);
        claim.endSave();
        assertThat(levelAt(128 * MIB, 20 * MIB)).isEqualTo(DiskLevel.LOW);
        assertThat(levelAt(128 * MIB, 15 * MIB)).as("other files").isEqualTo(DiskLevel.FULL);
        for (int measurement = 0; measurement < 5; measurement++) {
            levelAt(128 * MIB, 20 * MIB);
        }
        assertThat(space.status().level()).as("the old snapshot stays").isEqualTo(DiskLevel.EXHAUSTED);
    }

    @Test
    void aDownloadThatDidNotFitWaitsForASmallerSnapshotOrAnHour() {
        levelAt(100 * GIB, 100 * MIB);
        space.postponeDownload("a", 5 * GIB, 5 * GIB);
        space.postponeDownload("b", 5 * GIB, 5 * GIB);
        assertThat(levelAt(100 * GIB, 5 * GIB)).isEqualTo(DiskLevel.LOW);
        assertThat(space.mayDownload("a", 4 * GIB)).isTrue();
        assertThat(space.mayDownload("b", 6 * GIB)).isFalse();
        for (int measurement = 0; measurement < 36_000; measurement++) {
            space.measured(Map.of());
        }
        assertThat(levelAt(100 * GIB, 5 * GIB)).isEqualTo(DiskLevel.AMPLE);
        assertThat(space.mayDownload("b", 6 * GIB)).isTrue();
    }

    @Test
    void aSnapshotMustLeaveRoomForTheJournal() {
        assertThat(space.fitsSnapshot(GIB)).as("on an unknown volume").isTrue();
        levelAt(96 * MIB, 20 * MIB);
        assertThat(space.fitsSnapshot(19 * MIB)).isFalse();
        assertThat(space.fitsSnapshot(18 * MIB)).isTrue();
    }

    @Test
    void aFixedReserveReplacesTheDerivedOne() {
        space = new DiskSpace(10 * GIB);
        assertThat(levelAt(100 * GIB, 9 * GIB)).isEqualTo(DiskLevel.FULL);
        space = new DiskSpace(1);
        claim(Use.TABLES, GIB);
        assertThat(levelAt(100 * GIB, 0)).isEqualTo(DiskLevel.AMPLE);
    }

    @Test
    void aVolumeOfUnknownSizeLimitsNothing() {
        claim(Use.TABLES, GIB);
        assertThat(levelAt(0, 0)).isEqualTo(DiskLevel.AMPLE);
        assertThat(space.isFilledBy(GIB)).isFalse();
    }

    @Test
    void onlyALargeDownloadEndsForTheLastSpace() {
        levelAt(100 * GIB, 100 * MIB);
        assertThat(space.isFilledBy(MIB)).isFalse();
        assertThat(space.isFilledBy(GIB)).isTrue();
    }
}
