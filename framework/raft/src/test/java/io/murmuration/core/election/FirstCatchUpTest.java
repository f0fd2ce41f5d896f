package io.murmuration.core.election;

import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.T;
import static io.murmuration.core.election.Rig.said;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ElectionRpc.Heartbeat;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;

/** Tests when a follower tells its leader that it is catching up. Ten entries are committed in each T. */
final class FirstCatchUpTest {
    private static final Members THREE = Rig.THREE.withFeatureLevel(FeatureLevel.FLOOR);

    private Rig rig = following(THREE);
    private long commit = 100;

    @Test
    void itLastsUntilTheFollowerIsLessThanATimeoutBehind() {
        assertThat(announcedAfter(3, commit -> commit - 50)).isEqualTo(HeartbeatReply.CATCHING_UP);
        assertThat(announcedAfter(3, commit -> commit - 5)).isZero();
        assertThat(announcedAfter(3, commit -> commit - 50)).as("a later lag").isZero();
    }

    @Test
    void aLogThatLacksCommittedEntriesCountsAlthoughAllOfItIsApplied() {
        rig.election.logIsStarting(true);

        assertThat(announcedAfter(3, commit -> commit)).isEqualTo(HeartbeatReply.CATCHING_UP);
    }

    @Test
    void aFollowerThatNeverCatchesUpDoesNotKeepItsNodeFromLeadingForEver() {
        assertThat(announcedAfter(AppliedLag.CATCH_UP_TIMEOUTS_MAX - 1, commit -> commit - 50))
                .isEqualTo(HeartbeatReply.CATCHING_UP);
        assertThat(announcedAfter(3, commit -> commit - 50)).isZero();
    }

    @Test
    void aStalledFollowerIsNotCatchingUp() {
        assertThat(announcedAfter(StallDetector.STALL_TIMEOUTS + 2, commit -> 1))
                .isZero();
    }

    private static Rig following(Members members) {
        return Rig.following(members, 3, new EntryId(100, 3));
    }

    private int announcedAfter(int timeouts, LongUnaryOperator applied) {
        int announced = 0;
        for (int round = 0; round < 10 * timeouts; round++) {
            rig.passes(T.dividedBy(10));
            commit++;
            rig.election.logPulse(new EntryId(commit, 3), commit, false, commit, rig.now);
            rig.election.machinePulse(applied.applyAsLong(commit), rig.now);
            var replies = said(rig.election.received(N2, new Heartbeat(3, commit), rig.now));
            announced = ((HeartbeatReply) replies.get(0)).priority();
        }
        return announced;
    }
}
