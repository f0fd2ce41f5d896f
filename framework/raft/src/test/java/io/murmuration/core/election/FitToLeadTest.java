package io.murmuration.core.election;

import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.N3;
import static io.murmuration.core.election.Rig.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.election.Beats.Says;
import io.murmuration.core.model.ElectionRpc.Heartbeat;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.ElectionRpc.Slowness;
import io.murmuration.core.model.ElectionRpc.VoteReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.HandOverStep.Chosen;
import io.murmuration.core.model.HandOverStep.Wanted;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Fitness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests what makes a node unfit to lead, and how each kind of transfer treats such a node. */
final class FitToLeadTest {
    private static final Members THREE = Rig.THREE.withFeatureLevel(FeatureLevel.FLOOR);
    private static final EntryId END = new EntryId(9, 1);
    private static final Says N2_UNFIT = new Says(N2, END, 9, true, HeartbeatReply.UNFIT);
    private static final Says N3_UNFIT = new Says(N3, END, 9, true, HeartbeatReply.UNFIT);
    private static final Says N3_FIT = new Says(N3, END, 9, true, 0);

    private final Fitness node = new Fitness();
    private final Rig leader = onNode(Rig.leading(THREE));
    private final Beats beats = new Beats(leader);
    private long committed = 9;

    @Test
    void aStallMakesTheNodeUnfitInItsOtherGroupsForALimitedTime() {
        Rig other = preferredFollower(THREE);
        assertThat(announcedBy(other)).isEqualTo(5);

        beats.pass(T.multipliedBy(5), applied(6), N3_FIT);

        assertThat(announcedBy(other)).isEqualTo(HeartbeatReply.UNFIT);
        assertThat(other.election.view(other.now).whyUnfit()).startsWith("a fold or query stalled while it led");
        leader.passes(T.multipliedBy(Fitness.UNFIT_TIMEOUTS));
        assertThat(announcedBy(other)).isEqualTo(5);
    }

    @Test
    void aStalledDiskMakesTheNodeUnfit() {
        Consumer<Election> writing = election -> {
            election.logPulse(END, 9, true, 5, leader.now);
            election.machinePulse(9, leader.now);
        };
        beats.pass(T.multipliedBy(5), writing, N2_UNFIT, N3_FIT);

        assertThat(node.problem(leader.now)).startsWith("its disk stalled");
        assertThat(beats.only(Effect.Warn.class).get(0).what()).endsWith("to n3.");
    }

    @Test
    void theWaitBeginsOnlyWhenTheStallHasEnded() {
        beats.pass(T.multipliedBy(5), applied(6), N3_FIT);

        for (int round = 1; round < 4 * Fitness.UNFIT_TIMEOUTS; round++) {
            leader.passes(T.dividedBy(2));
            leader.receivesAndSettles(N3, new Heartbeat(2, round));
        }

        assertThat(node.isFit(leader.now)).isFalse();
    }

    @Test
    void eachFailedTrialDoublesTheWaitUpToALimit() {
        List<Long> waits = new ArrayList<>();
        long now = 0;
        for (int trial = 0; trial < 7; trial++) {
            now += trial == 6 ? 10_000 : 0;
            long from = now;
            node.stalled("group", "", 1, now);
            while (!node.isFit(now)) {
                now++;
            }
            waits.add(now - from);
        }

        assertThat(waits).containsExactly(60L, 120L, 240L, 480L, 960L, 960L, 60L);
    }

    @Test
    void drainedAndStarvedNodesAreUnfit() {
        Rig drained = preferredFollower(THREE);
        Rig starved = preferredFollower(THREE);
        drained.election.suspendPriority(true);
        starved.election.extendTimeouts(3 * T.toNanos());

        assertThat(List.of(announcedBy(drained), announcedBy(starved))).containsOnly(HeartbeatReply.UNFIT);
    }

    @Test
    void aStalledLeaderPrefersAFitVoter() {
        beats.pass(T.multipliedBy(5), applied(6), N2_UNFIT, new Says(N3, END, 8, true, 0));

        assertThat(chosen()).containsExactly(N3);
        assertThat(leader.election.isReplaceable(leader.now)).isTrue();
    }

    @Test
    void anUnfitVoterTakesOverFromAStalledLeaderIfNoOtherCan() {
        beats.pass(T.multipliedBy(5), applied(6), N2_UNFIT);

        assertThat(chosen()).containsExactly(N2);
        assertThat(leader.election.isReplaceable(leader.now)).isFalse();
    }

    @Test
    void aShutdownPrefersAFitVoterButFindsAnUnfitOne() {
        beats.pass(T, applied(9), N2_UNFIT, N3_FIT);
        assertThat(leader.election.retire(leader.now)).containsExactly(new Effect.HandOver(1, new Chosen(N3)));

        beats.pass(T.multipliedBy(2), applied(9), N2_UNFIT, N3_UNFIT);
        leader.election.handOver(1, new HandOverStep.GivenUp(), leader.now);
        beats.pass(T, applied(9), N2_UNFIT, N3_UNFIT);
        assertThat(chosen()).containsExactly(N2);
    }

    @Test
    void anOperatorMayTransferToAnUnfitVoter() {
        beats.pass(T, applied(9), N2_UNFIT, N3_FIT);

        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    @Test
    void aDrainPassesOverAnUnfitVoterOnlyWhileAnotherIsFit() {
        leader.election.suspendPriority(true);
        beats.pass(T, applied(9), N2_UNFIT, N3_FIT);
        assertThat(transferTo("n2")).isInstanceOf(HandOverStep.Nobody.class);

        beats.pass(T, applied(9), N2_UNFIT, N3_UNFIT);
        assertThat(transferTo("n2")).isEqualTo(new Chosen(N2));
    }

    @Test
    void stallsInOtherGroupsMoveNoHealthyLeader() {
        beats.pass(T, applied(9), N3_FIT);
        stallIn("one");
        stallIn("two");

        beats.pass(T.multipliedBy(20), applied(9), N3_FIT);

        assertThat(chosen()).isEmpty();
    }

    @Test
    void foldsThatWereSlowUnderThePredecessorAreToleratedWhileTheyRecur() {
        leadsAfter(Slowness.SLOW_FOLDS, T);

        for (int burst = 0; burst < 3; burst++) {
            slowFolds(5, N3_FIT);
            beats.pass(T.multipliedBy(SlowLeaders.REMEMBERED_TIMEOUTS / 2), applied(9), N3_FIT);
        }
        assertThat(chosen()).isEmpty();

        beats.pass(T.multipliedBy(SlowLeaders.REMEMBERED_TIMEOUTS / 2), applied(9), N3_FIT);
        slowFolds(4, N3_FIT);
        assertThat(chosen()).containsExactly(N3);
    }

    @Test
    void aPredecessorThatWasSlowLongAgoExcusesNothing() {
        leadsAfter(Slowness.SLOW_FOLDS, T.multipliedBy(Fitness.UNFIT_TIMEOUTS));

        slowFolds(4, N3_FIT);

        assertThat(chosen()).containsExactly(N3);
    }

    @Test
    void aLongFoldOfThePredecessorExcusesOnlyLongFolds() {
        leadsAfter(Slowness.LONG_STEP, T);
        assertThat(leader.election.isReplaceable(leader.now)).isTrue();
        slowFolds(4, N3_FIT);
        assertThat(chosen()).containsExactly(N3);

        beats.pass(T.multipliedBy(5), election -> election.logPulse(END, 9, false, 9, leader.now), N3_FIT);
        assertThat(leader.election.isReplaceable(leader.now)).isFalse();
    }

    @Test
    void aStallInWorkThatIsKnownToBeSlowLeavesNoMark() {
        leadsAfter(Slowness.LONG_STEP, T);

        Says ahead = new Says(N3, END, 10, true, 0);
        beats.pass(T.multipliedBy(5), election -> election.logPulse(END, 9, false, 9, leader.now), ahead);

        assertThat(chosen()).containsExactly(N3);
        assertThat(node.isFit(leader.now)).isTrue();
    }

    @Test
    void aNodeIsFitAgainOnceItsSuccessorsAreAsSlowInEachGroup() {
        slowFolds(4, N3_FIT);
        stallIn("another group");
        node.withdraw("another group");
        leader.receivesAndSettles(N3, new Heartbeat(2, 1));
        assertThat(node.isFit(leader.now)).isFalse();

        leader.receivesAndSettles(N3, new Heartbeat(2, 2, false, Slowness.SLOW_FOLDS));
        assertThat(node.isFit(leader.now)).isTrue();
    }

    @Test
    void aLeaderAnnouncesItsSlowness() {
        slowFolds(3, N3_UNFIT);
        assertThat(announcedSlowness()).containsOnly(Slowness.NONE, Slowness.SLOW_FOLDS);
    }

    @Test
    void aLeaderGivesWayAfterThreeSlowFoldsInARow() {
        slowFolds(2, N3_FIT);
        beats.pass(T.multipliedBy(3), applied(9), N3_FIT);
        slowFolds(2, N3_FIT);
        assertThat(chosen()).isEmpty();

        slowFolds(2, N3_FIT);
        assertThat(chosen()).containsExactly(N3);
        assertThat(node.isFit(leader.now)).isFalse();
    }

    @Test
    void slowQueriesAndWaitsForAThreadMoveNoLeadership() {
        for (int step = 0; step < 10; step++) {
            beats.pass(
                    T.multipliedBy(2),
                    election -> {
                        election.logPulse(END, 9, false, 9, leader.now);
                        election.machineIsNotFolding(leader.now);
                    },
                    N3_FIT);
            leader.election.machinePulse(9, leader.now);
        }

        assertThat(chosen()).isEmpty();
        assertThat(leader.election.view(leader.now).whyUnfit()).isNull();
    }

    @Test
    void aLeaderWhoseDiskStaysBehindTheQuorumGivesWayToAFitVoter() {
        writesBehind(3, N3_FIT);
        writesBehind(6, N3_UNFIT);
        assertThat(chosen()).isEmpty();

        writesBehind(6, N3_FIT);
        assertThat(chosen()).startsWith(N3);
        assertThat(node.problem(leader.now)).startsWith("its disk fell behind");
    }

    @Test
    void aLeaderWhoseDiskIsExhaustedGivesWayOnlyToAVoterWithSpace() {
        leader.election.handOver(1, new HandOverStep.Yielding(List.of(Rig.N1, N2, N3)), leader.now);
        beats.pass(T.multipliedBy(3), applied(9), N2_UNFIT, N3_FIT);
        assertThat(chosen()).isEmpty();

        leader.election.handOver(1, new HandOverStep.Yielding(List.of(Rig.N1, N3)), leader.now);
        beats.pass(T, applied(9), N2_UNFIT, N3_FIT);
        assertThat(chosen()).containsExactly(N2);
    }

    @Test
    void aLeaderWithoutAStateGivesWayAtOnceToAVoterThatCouldServe() {
        leader.election.machineHasState(false);
        beats.pass(T, applied(0), new Says(N2, END, 0, true, 0));
        assertThat(chosen()).isEmpty();

        beats.pass(T, applied(0), new Says(N2, END, 0, true, 0), new Says(N3, new EntryId(10, 1), 10, true, 0));
        assertThat(chosen()).containsExactly(N3);
        assertThat(beats.only(Effect.Warn.class).get(0).what()).startsWith("This node has no state");
    }

    @Test
    void aLeaderWhoseLogStaysFullPrefersAFitVoter() {
        assertThat(logStaysFull(N2_UNFIT, N3_FIT)).containsExactly(N3);
    }

    @Test
    void aLeaderWhoseLogStaysFullKeepsTryingAnUnfitVoterThatCouldServe() {
        Says behind = new Says(N3, END, 3, true, 0);
        assertThat(logStaysFull(N2_UNFIT, behind)).containsExactly(N2);
        assertThat(logStaysFull(N2_UNFIT, behind)).containsExactly(N2);

        leader.election.handOver(1, new HandOverStep.Yielding(List.of(N2)), leader.now);
        assertThat(logStaysFull(N2_UNFIT, behind)).isEmpty();
    }

    @Test
    void anUnfitVoterThatKeepsReturningTheLeadershipToAFullLogGetsItEverMoreRarely() {
        int transfers = 0;
        for (int timeouts = 0; timeouts < 500; timeouts += 10) {
            if (!logStaysFull(N3_UNFIT).isEmpty()) {
                transfers++;
                leader.receivesAndSettles(N3, new Heartbeat(leader.term() + 1, 1));
                leader.settle(leader.runsFor(T.multipliedBy(3)));
                leader.standsUntilCandidate();
                leader.receives(N2, new VoteReply(leader.term(), true));
            }
        }

        assertThat(transfers).as("after pauses of 60, 120 and 240 T").isEqualTo(4);
        assertThat(logStaysFull(N3_FIT)).containsExactly(N3);
    }

    @Test
    void aSlowLeaderStaysWhileNoVoterIsFit() {
        slowFolds(20, N3_UNFIT);

        assertThat(chosen()).isEmpty();
    }

    /** It runs the folds of a plain state too, so it would be as slow as its leader. */
    @Test
    void aFollowerIsBrieflyUnfitAfterASlowFold() {
        Rig follower = preferredFollower(THREE);
        for (int beat = 0; beat < 4; beat++) {
            follower.passes(T.dividedBy(2));
            announcedBy(follower);
        }
        follower.election.machinePulse(9, follower.now);
        assertThat(announcedBy(follower)).isEqualTo(HeartbeatReply.UNFIT);

        follower.passes(T.multipliedBy(3));
        assertThat(announcedBy(follower)).isEqualTo(5);
    }

    @Test
    void anUnfitNodeCampaignsAfterTheFitOnes() {
        stallIn("another group");
        Rig timedOut = preferredFollower(THREE);
        Rig hinted = preferredFollower(THREE);

        timedOut.settle(timedOut.runsFor(T.multipliedBy(2).minusNanos(1)));
        hinted.settle(hinted.election.gone("n2", hinted.now));
        assertThat(List.of(timedOut.role(), hinted.role())).containsOnly(Role.FOLLOWER);

        timedOut.settle(timedOut.runsFor(T));
        hinted.settle(hinted.runsFor(T.dividedBy(2)));
        assertThat(List.of(timedOut.role(), hinted.role())).containsOnly(Role.PRE_CANDIDATE);
    }

    /** The target may be of an earlier release, which forgets that it has stalled. */
    @Test
    void aPreferredVoterThatKeepsReturningTheLeadershipGetsItEverMoreRarely() {
        Says preferred = new Says(N3, END, 9, true, 7);
        for (int timeouts = 0; timeouts < 100; timeouts++) {
            int before = chosen().size();
            beats.pass(T, applied(9), preferred);
            if (chosen().size() > before) {
                leader.receivesAndSettles(N3, new Heartbeat(leader.term() + 1, 1));
                leader.standsUntilCandidate();
                leader.receives(N2, new VoteReply(leader.term(), true));
            }
        }

        assertThat(chosen()).hasSize(4);
    }

    @Test
    void aStarvedLeaderDoesNotBlameItselfForCostlyFolds() {
        beats.pass(T, applied(9), N3_FIT);
        leader.election.extendTimeouts(T.toNanos() / 2);
        assertThat(foldsStayCostly()).isEmpty();

        leader.election.extendTimeouts(0);
        assertThat(foldsStayCostly()).contains(new Effect.HandOver(1, new Chosen(N3)));
    }

    @Test
    void costlyFoldsMoveTheLeadershipOnlyToAFitVoter() {
        beats.pass(T, applied(9), N2_UNFIT, N3_UNFIT);

        assertThat(foldsStayCostly()).isEmpty();
        assertThat(node.isFit(leader.now)).isTrue();
    }

    @Test
    void aNodeWithCostlyFoldsIsFitAgainIfItsSuccessorCommitsNoFaster() {
        beats.pass(T, applied(9), N3_FIT);
        foldsStayCostly();
        assertThat(node.isFit(leader.now)).isFalse();

        for (int round = 1; round < 44; round++) {
            leader.passes(T.dividedBy(2));
            leader.receivesAndSettles(N3, new Heartbeat(2, round));
        }
        assertThat(node.isFit(leader.now)).isTrue();
    }

    /** Returns the successor, if any, that is chosen when Log reports this after 10 T. */
    private List<Peer> logStaysFull(Says... voters) {
        beats.pass(T.multipliedBy(10), applied(9), voters);
        List<Effect> effects = leader.election.handOver(leader.term(), new HandOverStep.LogStaysFull(), leader.now);
        return Rig.only(Effect.HandOver.class, effects).stream()
                .map(effect -> ((Chosen) effect.step()).to())
                .toList();
    }

    private List<Effect> foldsStayCostly() {
        return leader.election.handOver(
                1, new HandOverStep.AnswersSlowly(20 * T.toNanos(), 20 * T.toNanos(), T.toNanos(), 20), leader.now);
    }

    /** Follows a slow leader, succeeds it, and leads for some time. */
    private void leadsAfter(Slowness slow, Duration time) {
        leader.receivesAndSettles(N2, new Heartbeat(leader.term() + 1, 1, false, slow));
        leader.standsUntilCandidate();
        leader.receives(N2, new VoteReply(leader.term(), true));
        beats.pass(time, applied(9), N3_FIT);
    }

    private List<Slowness> announcedSlowness() {
        return beats.only(Effect.Send.class).stream()
                .map(Effect.Send::message)
                .filter(Heartbeat.class::isInstance)
                .map(message -> ((Heartbeat) message).slow())
                .toList();
    }

    /** Each fold takes 2 T, after which the Machine answers its probe. */
    private void slowFolds(int count, Says voter) {
        for (int fold = 0; fold < count; fold++) {
            beats.pass(T.multipliedBy(2), election -> election.logPulse(END, 9, false, 9, leader.now), voter);
            leader.election.machinePulse(9, leader.now);
        }
    }

    /** In each T, the quorum commits one entry, and this node writes the one that was committed some T earlier. */
    private void writesBehind(int timeouts, Says voter) {
        for (int step = 0; step < 15; step++) {
            long commit = ++committed;
            Says current = new Says(voter.peer(), new EntryId(commit, 1), commit, true, voter.priority());
            beats.pass(
                    T,
                    election -> {
                        election.logIsDurable(commit - timeouts);
                        election.logPulse(current.last(), commit, true, commit, leader.now);
                        election.machinePulse(commit, leader.now);
                    },
                    current);
        }
    }

    private void stallIn(String group) {
        node.stalled(group, "its disk stalled", T.toNanos(), leader.now);
    }

    private Rig onNode(Rig rig) {
        rig.election.shareFitness(node);
        return rig;
    }

    private Rig preferredFollower(Members members) {
        return onNode(Rig.following(members, 1, END, new ElectionSettings(T, 5, OptionalInt.empty())));
    }

    private int announcedBy(Rig follower) {
        follower.now = Math.max(follower.now, leader.now);
        return ((HeartbeatReply)
                        Rig.said(follower.receives(N2, new Heartbeat(1, 2))).get(0))
                .priority();
    }

    private Consumer<Election> applied(long index) {
        return election -> {
            election.logPulse(END, 9, false, 9, leader.now);
            election.machinePulse(index, leader.now);
        };
    }

    private HandOverStep transferTo(@Nullable String to) {
        return Rig.one(Effect.HandOver.class, leader.election.handOver(1, new Wanted(to), leader.now))
                .step();
    }

    private List<Peer> chosen() {
        return beats.only(Effect.HandOver.class).stream()
                .map(Effect.HandOver::step)
                .filter(Chosen.class::isInstance)
                .map(step -> ((Chosen) step).to())
                .toList();
    }
}
