package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.model.FeatureLevel.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader activates the floor before it accepts any work. */
final class FloorActivationTest {
    private static final Members THREE = Logs.members("a", "b", "l");
    private static final List<ClientRpc.Refusal> BOTH_RETRY =
            List.of(ClientRpc.Refusal.OVERLOADED, ClientRpc.Refusal.OVERLOADED);

    private static List<Members> configurations(ReplicatedLog log) {
        return LongStream.rangeClosed(1, log.last().index())
                .mapToObj(index -> log.entry(index).payload())
                .filter(Payload.MembersSet.class::isInstance)
                .map(payload -> ((Payload.MembersSet) payload).members())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7})
    void aMajorityActivatesItAfterTheStoredTail(int level) {
        ActivatingLeader leader = new ActivatingLeader(THREE.withFeatureLevel(level), Logs.entries(1, 1, 1), 0);
        leader.down.add("b");
        leader.log.holdActivationWhile(() -> true);

        leader.lead();

        assertThat(leader.log.entry(3).payload()).isEqualTo(new Payload.NoOp());
        assertThat(leader.log.entry(4).payload()).isEqualTo(new Payload.MembersSet(THREE.withFeatureLevel(FLOOR)));
        assertThat(leader.log.commit()).isEqualTo(4);
        assertThat(leader.refusals()).isEmpty();
    }

    @Test
    void aReleaseThatHasNotReplayedTheLogActivatesNothing() {
        ActivatingLeader leader = new ActivatingLeader(THREE.withFeatureLevel(7), Logs.entries(1, 1, 1), 0);
        leader.applies = false;
        leader.lead().tick();

        assertThat(leader.log.commit()).isEqualTo(3);
        assertThat(leader.level()).isEqualTo(7);
        assertThat(leader.refusals()).isEqualTo(BOTH_RETRY);
    }

    @Test
    void workWaitsUntilTheActivationIsApplied() {
        ActivatingLeader leader = new ActivatingLeader(THREE, List.of(), 0);
        leader.applies = false;
        leader.lead();
        leader.respond(leader.log.applied(1));
        leader.respond(leader.log.folded(0, 0));
        assertThat(leader.level()).isEqualTo(FLOOR);
        assertThat(leader.log.commit()).isEqualTo(2);
        assertThat(leader.refusals()).isEqualTo(BOTH_RETRY);

        leader.respond(leader.log.applied(2));

        assertThat(leader.refusals()).isEmpty();
    }

    @Test
    void anUnfinishedMembershipChangeEndsFirst() {
        Members joint = THREE.then(List.of(peer("a"), peer("c"), peer("l")), THREE.voters(), List.of());
        Members changed = Logs.members("a", "c", "l");
        List<Entry> stored = List.of(new Entry(Logs.id(1, 1), 0, new Payload.MembersSet(joint)));

        ActivatingLeader leader = new ActivatingLeader(THREE, stored, 0).lead();

        assertThat(configurations(leader.log)).containsExactly(joint, changed, changed.withFeatureLevel(FLOOR));
    }

    @Test
    void aStoredActivationIsNotRepeated() {
        Members active = THREE.withFeatureLevel(FLOOR);
        List<Entry> stored = List.of(new Entry(Logs.id(1, 1), 0, new Payload.MembersSet(active)));

        ActivatingLeader leader = new ActivatingLeader(THREE, stored, 0).lead();

        assertThat(configurations(leader.log)).containsExactly(active);
        assertThat(leader.refusals()).isEmpty();
    }

    @Test
    void aMachineVersionFollowsOnceAllMembersHaveConfirmedIt() {
        ActivatingLeader leader = new ActivatingLeader(THREE, List.of(), 1).lead();
        leader.announce("a", 0, 1);
        assertThat(leader.refusals()).as("the first command waits").containsExactly(ClientRpc.Refusal.OVERLOADED);

        leader.announce("b", 0, 1);

        Members active = THREE.withFeatureLevel(FLOOR);
        assertThat(configurations(leader.log)).containsExactly(active, active.withMachineVersion(1));
    }

    @Test
    void nothingFollowsAStoredDeletion() {
        Members deleted = THREE.withFeatureLevel(3).asDeleted();
        List<Entry> stored = List.of(new Entry(Logs.id(1, 1), 0, new Payload.MembersSet(deleted)));

        ActivatingLeader leader = new ActivatingLeader(THREE.withFeatureLevel(3), stored, 0).lead();

        assertThat(configurations(leader.log)).containsExactly(deleted);
    }

    @Test
    void theDeletionOfANewGroupWaitsForTheActivation() {
        ActivatingLeader leader = new ActivatingLeader(THREE, List.of(), 0);
        leader.applies = false;
        leader.lead();

        assertThat(Logs.answers(Logs.ordered(leader.log, 1, new AdminRequest.DeleteGroup(), new Moment(0, 1_000))))
                .singleElement()
                .extracting(answer -> ((ClientRpc.ControlReply) answer).response())
                .isInstanceOf(AdminResponse.InProgress.class);
        assertThat(configurations(leader.log)).isEmpty();
    }
}
