package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** An existing group of entities activates logged results only if its members have equal states. */
final class EqualStatesCheckTest {

    private static final long T = Logs.T.toNanos();
    private static final Members THREE = Logs.members("a", "b", "l");
    private static final Map<String, String> EQUAL = Map.of("a", "1", "b", "1", "l", "1");
    private static final Map<String, String> B_DIFFERS = Map.of("a", "1", "b", "2", "l", "1");
    private static final Map<String, String> B_LACKS = Map.of("a", "1", "l", "1");

    private ReplicatedLog log;
    private long now;
    private boolean entities = true;
    private boolean overridden;
    private int followersVersion;
    private String down = "";

    @Test
    void newGroupsSingleMembersAndPlainStatesAreNotDelayed() {
        lead(THREE);
        assertThat(level()).isEqualTo(7);
        lead(Logs.members("l").withFeatureLevel(6));
        assertThat(level()).isEqualTo(7);
        entities = false;
        lead(THREE.withFeatureLevel(6));
        assertThat(level()).isEqualTo(7);
    }

    @Test
    void lowerLevelsAndVersionsActivateWhileMembersDiffer() {
        lead(THREE.withFeatureLevel(5));
        compare(B_DIFFERS);
        assertThat(problem()).contains("the state of b differs", "murmuration reseed");

        followersVersion = 1;
        announce(1);

        assertThat(log.members().inForce()).isEqualTo(THREE.withFeatureLevel(6).withMachineVersion(1));
        compare(EQUAL);
        assertThat(level()).isEqualTo(7);
        assertThat(problem()).isNull();
    }

    @Test
    void thePauseDoublesUntilAMemberHasAnotherState() {
        lead(THREE.withFeatureLevel(6));
        for (long expected : List.of(2L, 4L, 8L)) {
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
    void theOverrideAcceptsAHashThatIsMissingTwice() {
        overridden = true;
        lead(THREE.withFeatureLevel(6));
        compare(B_LACKS);
        assertThat(level()).isEqualTo(6);
        pause();
        compare(B_LACKS);
        assertThat(level()).isEqualTo(7);
    }

    @Test
    void theOverrideAcceptsNoDifferenceEvenIfThatMemberFallsSilent() {
        overridden = true;
        lead(THREE.withFeatureLevel(6));
        Map<String, String> split = Map.of("a", "2", "l", "1");
        for (Map<String, String> hashes : List.of(B_DIFFERS, B_LACKS, B_LACKS, split, split)) {
            compare(hashes);
            assertThat(level()).isEqualTo(6);
            pause();
        }
        assertThat(problem()).contains("a, l differ, and none has a majority");
    }

    @Test
    void equalHashesExpireAndNothingIsHashedWhileAMemberIsDown() {
        lead(THREE.withFeatureLevel(6));
        down = "b";
        compare(EQUAL);
        while (now < 2 * EqualStatesCheck.VALID_TIMEOUTS * T) {
            tick();
        }
        assertThat(log.comparison()).isZero();

        down = "";
        announce(1);
        assertThat(level()).isEqualTo(6);
        compare(EQUAL);
        assertThat(level()).isEqualTo(7);
    }

    @Test
    void aHashDoesNotCountOnceItsMemberHasRestarted() {
        lead(THREE.withFeatureLevel(6));
        long earlier = log.comparison();
        announce(3);
        respond(log.compared(earlier, EQUAL, Map.of(), now));
        assertThat(level()).isEqualTo(6);

        pause();
        down = "b";
        compare(EQUAL);
        down = "";
        announce(5);
        pause();
        assertThat(level()).isEqualTo(6);
        compare(EQUAL);
        assertThat(level()).isEqualTo(7);
    }

    @Test
    void aComparisonFromBeforeAConfigurationDoesNotCount() {
        lead(THREE.withFeatureLevel(6));
        long earlier = log.comparison();
        followersVersion = 1;
        announce(1);

        respond(log.compared(earlier, EQUAL, Map.of(), now));

        assertThat(level()).isEqualTo(6);
        assertThat(log.comparison()).isGreaterThan(earlier);
    }

    @Test
    void aComparisonOutlastsACompaction() {
        lead(THREE.withFeatureLevel(6));
        long running = log.comparison();
        log.applied(log.commit());
        respond(log.compact(new Held(new SnapshotId(peer("l"), log.commit(), 7), log.last(), 1_000), now));
        assertThat(log.base()).isEqualTo(log.last());

        respond(log.compared(running, EQUAL, Map.of(), now));

        assertThat(level()).isEqualTo(7);
    }

    @Test
    void aSnapshotIsRequestedAgainUntilItCoversTheActivation() {
        lead(THREE.withFeatureLevel(6));
        compare(EQUAL);
        assertThat(log.retireFolded(0)).isEmpty();
        log.applied(log.commit());
        assertThat(log.retireFolded(0)).containsExactly(new Effect.TakeSnapshot());
        assertThat(log.retireFolded(T)).isEmpty();
        assertThat(log.retireFolded(FoldedEntries.ASK_TIMEOUTS * T)).containsExactly(new Effect.TakeSnapshot());

        lead(THREE);
        log.applied(log.commit());
        assertThat(log.retireFolded(0)).as("a new group has folded nothing").isEmpty();
    }

    private void lead(Members members) {
        Capabilities capabilities = new Capabilities(8, Set.of(), command -> Set.of(), Map.of(), true, 1);
        log = new ReplicatedLog(
                peer("l"),
                new LogSettings(Logs.T, 64 << 20, 0, false, command -> true, Set.of(), capabilities),
                new Recovered(peer("l").incarnation(), Logs.GATEWAY_ID, Ballot.NONE, EntryId.NONE, members, List.of()));
        if (entities) {
            log.holdEntities(overridden);
        }
        log.machineReady(0);
        respond(log.fence(1, 1, now));
        respond(log.lead(1, new Moment(now, 1_000)));
        announce(1);
    }

    private void announce(long stamp) {
        Set<String> names = new CapabilityAnnouncement(Set.of(), 7, followersVersion, Map.of()).toNames();
        List.of("a", "b")
                .forEach(node -> respond(log.receive(peer(node), new LogRpc.TypesKnown(1, stamp, names), now)));
    }

    /** Plays the disk and the followers. */
    private void respond(List<Effect> first) {
        ArrayDeque<Effect> effects = new ArrayDeque<>(first);
        for (Effect effect = effects.poll(); effect != null; effect = effects.poll()) {
            if (effect instanceof Effect.Write write) {
                effects.addAll(log.written(write.sequence(), now));
            } else if (effect instanceof Effect.Send send && !send.node().equals(down)) {
                if (send.message() instanceof LogRpc.AppendEntries append) {
                    effects.addAll(log.receive(
                            peer(send.node()),
                            new LogRpc.Matched(
                                    1, append.sequence(), append.verified().index()),
                            now));
                } else if (send.message() instanceof LogRpc.ConfirmLevel asked) {
                    effects.addAll(log.receive(
                            peer(send.node()),
                            new LogRpc.LevelConfirmed(1, asked.sequence(), 7, followersVersion),
                            now));
                }
            }
        }
    }

    private void compare(Map<String, String> hashes) {
        assertThat(log.comparison()).isPositive();
        respond(log.compared(log.comparison(), hashes, Map.of("b", "It is broken"), now));
    }

    /** Returns the election timeouts until the next comparison. */
    private long pause() {
        long began = now;
        while (log.comparison() == 0 && now - began < 2_000 * T) {
            tick();
        }
        return (now - began) / T;
    }

    private void tick() {
        now += T;
        respond(log.wake(now));
    }

    private int level() {
        return log.members().inForce().featureLevel();
    }

    private String problem() {
        return log.view(now).leading().unverified();
    }
}
