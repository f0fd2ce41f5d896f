package io.murmuration.core.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.EntryId;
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
}
