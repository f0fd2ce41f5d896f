package io.murmuration.core.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.EntryId;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StallDetectorTest {
    private static final long T = 100;

    @Test
    void aCommitIsOverdueOnlyOnceItsPiecesMakeNoProgress() {
        StallDetector stalls = new StallDetector(T);
        for (int step = 0; step < 30; step++) {
            stalls.pieceProgress(Math.min(step, 20));
            stalls.logAnswered(new EntryId(2, 1), 1, false, 2, step * T);

            assertThat(stalls.nothingCommits(step * T)).isEqualTo(step >= 20 + StallDetector.GREY_TIMEOUTS);
        }
    }

    @Test
    void actorsThatWorkThroughLongMailboxesStallOnlyOnceTheyStop() {
        StallDetector stalls = new StallDetector(T);
        stalls.logAnswered(new EntryId(2, 1), 1, true, 2, 0);
        for (long now = 0; now < 30 * T; now += T) {
            stalls.asksLog(now);
            stalls.asksMachine(now);
            if (now <= 20 * T) {
                stalls.logWorked(now);
            }
            stalls.machineWorked(now <= 20 * T, () -> false, now);

            assertThat(List.of(stalls.logHangs(now), stalls.diskHangs(now), stalls.machineHangs(now)))
                    .containsOnly(now >= 24 * T);
            assertThat(stalls.nothingCommits(now)).isEqualTo(now >= 25 * T);
        }
    }

    @Test
    void busyActorsHideNeitherADiskThatHangsNorEntriesThatAreNeverApplied() {
        StallDetector stalls = new StallDetector(T);
        for (long now = 0; now <= 9 * T; now += T) {
            stalls.logWorked(now);
            stalls.machineWorked(true, () -> false, now);
            stalls.logAnswered(new EntryId(2, 1), 1, true, 2, now);
            stalls.machineAnswered(0, now);
            stalls.asksLog(now);
            stalls.asksMachine(now);
        }

        assertThat(stalls.diskHangs(9 * T)).isTrue();
        assertThat(stalls.machineHangs(9 * T)).isTrue();
    }
}
