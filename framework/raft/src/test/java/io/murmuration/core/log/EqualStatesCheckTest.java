package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.model.FeatureLevel.FLOOR;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.admin.AdminRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stored group of entities activates the floor only if its members have equal states. */
final class EqualStatesCheckTest {

    private static final long T = ActivatingLeader.T;
    private static final Members THREE = Logs.members("a", "b", "l");
    private static final Map<String, String> EQUAL = Map.of("a", "1", "b", "1", "l", "1");
    private static final Map<String, String> B_DIFFERS = Map.of("a", "1", "b", "2", "l", "1");
    private static final Map<String, String> B_LACKS = Map.of("a", "1", "l", "1");

    private ActivatingLeader leader;
    private ReplicatedLog log;
    private boolean entities = true;
    private boolean overridden;
    private Set<String> down = Set.of();

    @Test
    void newGroupsSingleMembersLoggedResultsAndPlainStatesAreNotDelayed() {
        for (Members members : List.of(THREE, Logs.members("l").withFeatureLevel(6), THREE.withFeatureLevel(7))) {
            lead(members);
            assertThat(leader.level()).isEqualTo(FLOOR);
        }
        entities = false;
        lead(THREE.withFeatureLevel(6));
        assertThat(leader.level()).isEqualTo(FLOOR);
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 6})
    void nothingIsAcceptedOrActivatedWhileMembersDiffer(int level) {
        lead(THREE.withFeatureLevel(level));
        compare(B_DIFFERS);
        assertThat(problem()).contains("accepts no command", "the state of b differs", "murmuration reseed");
        assertThat(log.members().inForce()).isEqualTo(THREE.withFeatureLevel(level));
        assertThat(leader.refusals()).hasSize(2);

        pause();
        compare(EQUAL);

        assertThat(log.members().inForce())
                .isEqualTo(THREE.withFeatureLevel(FLOOR).withMachineVersion(1));
        assertThat(problem()).isNull();
        assertThat(leader.refusals()).isEmpty();
    }

    @Test
    void thePauseDoublesUpToALimitUntilAMemberHasAnotherState() {
        lead(THREE.withFeatureLevel(6));
        for (long expected : List.of(2L, 4L, 8L, 16L, 32L, 64L, 64L)) {
            compare(B_LACKS);
            assertThat(pause()).isEqualTo(expected);
        }
        assertThat(problem()).contains("b: It is broken. Fix", FoldedEntries.OVERRIDE);
        compare(B_DIFFERS);
        announce(1);
        assertThat(pause()).isEqualTo(EqualStatesCheck.DIFFERENCE_RETRY_TIMEOUTS);

        compare(B_DIFFERS);
        announce(3);
        assertThat(pause()).isEqualTo(EqualStatesCheck.RETRY_TIMEOUTS);
    }

    @Test
    void aMemberThatStartsLateIsComparedSoon() {
        down = Set.of("b");
        lead(THREE.withFeatureLevel(6));
        for (int attempt = 0; attempt < 5; attempt++) {
            compare(B_LACKS);
            pause();
        }
        compare(B_LACKS);

        leader.announce("b", 1, 1);

        assertThat(pause()).isEqualTo(EqualStatesCheck.RETRY_TIMEOUTS);
    }

    @Test
    void theOverrideAcceptsAHashThatIsMissingTwice() {
        overridden = true;
        lead(THREE.withFeatureLevel(6));
        compare(B_LACKS);
        assertThat(leader.level()).isEqualTo(6);
        pause();
        compare(B_LACKS);
        assertThat(leader.level()).isEqualTo(FLOOR);
    }

    @Test
    void theOverrideAcceptsNoDifferenceEvenIfThatMemberFallsSilent() {
        overridden = true;
        lead(THREE.withFeatureLevel(6));
        Map<String, String> split = Map.of("a", "2", "l", "1");
        for (Map<String, String> hashes : List.of(B_DIFFERS, B_LACKS, B_LACKS, split, split)) {
            compare(hashes);
            assertThat(leader.level()).isEqualTo(6);
            pause();
        }
        assertThat(problem()).contains("a, l differ, and none has a majority");
    }

    @Test
    void aHashDoesNotCountOnceItsMemberHasRestarted() {
        lead(THREE.withFeatureLevel(6));
        long earlier = log.comparison();
        announce(3);
        leader.respond(log.compared(earlier, EQUAL, Map.of(), leader.now));
        assertThat(leader.level()).isEqualTo(6);

        pause();
        compare(EQUAL);
        assertThat(leader.level()).isEqualTo(FLOOR);
    }

    @Test
    void aMemberThatIsGoneCanBeRemovedAndTheOthersAreComparedAgain() {
        down = Set.of("b");
        lead(THREE.withFeatureLevel(6));
        long earlier = log.comparison();

        leader.respond(Logs.ordered(log, 1, new AdminRequest.RemoveMembers(List.of("b")), new Moment(0, 1_000)));
        leader.tick();
        leader.respond(log.compared(earlier, EQUAL, Map.of(), leader.now));
        assertThat(log.members().inForce().voters()).containsExactly(peer("a"), peer("l"));
        assertThat(leader.level()).isEqualTo(6);

        compare(B_LACKS);
        assertThat(leader.level()).isEqualTo(FLOOR);
    }

    @Test
    void aComparisonOutlastsACompaction() {
        lead(THREE.withFeatureLevel(6));
        long running = log.comparison();
        leader.respond(log.compact(new Held(new SnapshotId(peer("l"), log.commit(), 7), log.last(), 1_000), 0));
        assertThat(log.base()).isEqualTo(log.last());

        leader.respond(log.compared(running, EQUAL, Map.of(), 0));

        assertThat(leader.level()).isEqualTo(FLOOR);
    }

    @Test
    void aSnapshotIsRequestedAgainUntilItCoversTheActivation() {
        lead(THREE.withFeatureLevel(6));
        leader.applies = false;
        compare(EQUAL);
        assertThat(log.retireFolded(0)).isEmpty();
        log.applied(log.commit());
        assertThat(log.retireFolded(0)).containsExactly(new Effect.TakeSnapshot());
        assertThat(log.retireFolded(T)).isEmpty();
        assertThat(log.retireFolded(FoldedEntries.ASK_TIMEOUTS * T)).containsExactly(new Effect.TakeSnapshot());

        lead(THREE);
        assertThat(log.retireFolded(0)).as("a new group has folded nothing").isEmpty();
    }

    private void lead(Members members) {
        leader = new ActivatingLeader(members, List.of(), 1);
        log = leader.log;
        leader.down.addAll(down);
        if (entities) {
            log.holdEntities(overridden);
        }
        leader.lead();
        announce(1);
    }

    private void announce(long stamp) {
        List.of("a", "b").stream()
                .filter(node -> !down.contains(node))
                .forEach(node -> leader.announce(node, stamp, 1));
    }

    private void compare(Map<String, String> hashes) {
        assertThat(log.comparison()).isPositive();
        leader.respond(log.compared(log.comparison(), hashes, Map.of("b", "It is broken"), leader.now));
    }

    /** Returns the election timeouts until the next comparison. */
    private long pause() {
        long began = leader.now;
        while (log.comparison() == 0 && leader.now - began < 2_000 * T) {
            leader.tick();
        }
        return (leader.now - began) / T;
    }

    private String problem() {
        return log.view(leader.now).leading().unverified();
    }
}
