package io.murmuration.core.election;

import static io.murmuration.core.model.FeatureLevel.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.murmuration.core.election.OlderPeerCheck.OlderPeer;
import io.murmuration.core.log.Logs;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica does not run beside a member that keeps the group below the floor. */
final class OlderPeerCheckTest {
    private static final long GRACE = OlderPeerCheck.NEW_GROUP_TIMEOUTS * Logs.T.toNanos();
    private static final Members OLD = Rig.THREE.withFeatureLevel(7);
    private static final ElectionRpc HEARTBEAT = new ElectionRpc.Heartbeat(1, 1);
    private static final List<ElectionRpc> WITHOUT_CLOCKS = List.of(
            HEARTBEAT,
            new ElectionRpc.HeartbeatReply(1, 1, EntryId.NONE, 0, true, 0),
            new ElectionRpc.VoteReply(1, true));

    private static OlderPeerCheck started(Members members, EntryId base, List<Entry> entries) {
        return new OlderPeerCheck(new Recovered(null, Logs.GATEWAY_ID, Ballot.NONE, base, members, entries), Logs.T);
    }

    private static Throwable refusal(OlderPeerCheck check, ElectionRpc message, Members members, long now) {
        return catchThrowable(() -> check.received(Rig.N2, message, members, now));
    }

    @Test
    void aReplicaWithCommandsOrASnapshotStopsAtTheFirstMessage() {
        for (ElectionRpc message : WITHOUT_CLOCKS) {
            assertThat(refusal(started(OLD, EntryId.NONE, Logs.entries(1, 1)), message, OLD, 5))
                    .isInstanceOf(OlderPeer.class)
                    .hasMessageStartingWith("n2 runs this group below feature level 8. Stop all nodes");
            assertThat(refusal(started(OLD, Logs.id(9, 1), List.of()), message, OLD, 5))
                    .isInstanceOf(OlderPeer.class);
        }
    }

    @Test
    void membersOfThisReleaseAreAccepted() {
        OlderPeerCheck check = started(OLD, EntryId.NONE, Logs.entries(1, 1));

        WITHOUT_CLOCKS.forEach(message ->
                assertThat(refusal(check, message.withClock(1), OLD, 0)).isNull());
        assertThat(refusal(check, new ElectionRpc.RequestVote(2, EntryId.NONE, false), OLD, 0))
                .as("no release sends a clock with this")
                .isNull();
    }

    @Test
    void aMemberThatOnlyLacksTheActivationIsAccepted() {
        OlderPeerCheck check = started(OLD, EntryId.NONE, Logs.entries(1, 1));

        assertThat(refusal(check, HEARTBEAT, OLD.withFeatureLevel(FLOOR), 0)).isNull();
    }

    @Test
    void aNewGroupHasTimeForItsActivation() {
        OlderPeerCheck check =
                started(Rig.THREE, EntryId.NONE, List.of(new Entry(Logs.id(1, 1), 0, new Payload.NoOp())));

        assertThat(refusal(check, HEARTBEAT, Rig.THREE, GRACE)).isNull();
        assertThat(refusal(check, HEARTBEAT, Rig.THREE, 2 * GRACE - 1)).isNull();
        assertThat(refusal(check, HEARTBEAT, Rig.THREE, 2 * GRACE)).isInstanceOf(OlderPeer.class);
    }
}
