package io.murmuration.core.election;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.EntryId;
import org.junit.jupiter.api.Test;

final class FollowerContactTest {
    private final FollowerContact contact = new FollowerContact(0);
    private long stored;
    private long applied;
    private long now;

    /** Runs for so many election timeouts, in each of which the member stores and applies these entries. */
    private long unappliedAfter(int timeouts, int stores, int applies) {
        for (int i = 0; i < timeouts; i++) {
            stored += stores;
            applied = Math.min(stored, applied + applies);
            contact.sampleFolds(new HeartbeatReply(1, 1, new EntryId(stored, 1), applied, true, 0, false), 1, ++now);
        }
        return contact.unapplied;
    }

    @Test
    void aMemberThatLosesGroundIsReportedUntilItGainsAgain() {
        assertThat(unappliedAfter(50, 20, 20)).isZero();
        assertThat(unappliedAfter(50, 20, 5)).isGreaterThan(500);
        assertThat(unappliedAfter(50, 5, 5)).isPositive();
        assertThat(unappliedAfter(20, 1, 5)).isZero();
    }

    @Test
    void aMemberThatCatchesUpAfterARestartIsNotReported() {
        stored = 10_000;
        assertThat(unappliedAfter(50, 20, 30)).isZero();
    }
}
