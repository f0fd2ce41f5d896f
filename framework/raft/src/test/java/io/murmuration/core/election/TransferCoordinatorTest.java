package io.murmuration.core.election;

import static io.murmuration.core.election.Rig.N1;
import static io.murmuration.core.election.Rig.N2;
import static io.murmuration.core.election.Rig.N3;
import static io.murmuration.core.election.Rig.T;
import static io.murmuration.core.election.Rig.THREE;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.election.Beats.Says;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ElectionRpc;
import io.murmuration.core.model.ElectionRpc.CampaignNow;
import io.murmuration.core.model.ElectionRpc.Heartbeat;
import io.murmuration.core.model.ElectionRpc.HeartbeatReply;
import io.murmuration.core.model.ElectionRpc.RequestVote;
import io.murmuration.core.model.ElectionRpc.VoteReply;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.HandOverStep.Chosen;
import io.murmuration.core.model.HandOverStep.GivenUp;
import io.murmuration.core.model.HandOverStep.Level;
import io.murmuration.core.model.HandOverStep.Nobody;
import io.murmuration.core.model.HandOverStep.Wanted;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.time.Fitness;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Tests when leadership is transferred, and to which node. */
final class TransferCoordinatorTest {
    private static final EntryId END = new EntryId(9, 1);
    private static final EntryId SHORT = new EntryId(5, 1);
    private static final Says N2_WELL = Says.well(N2, END);
    private static final Says N3_SHORT = Says.well(N3, SHORT);
    private static final Effect TELL_N2 = new Effect.Send("n2", new CampaignNow(1, 0));

    private final Rig rig = Rig.leading(THREE);
    private final Beats beats = new Beats(rig);

    /** A healthy node: Log, disk and Machine respond and nothing is pending. */
    private Consumer<Election> well() {
        return healthProbes(END, 9, 9, 9);
    }

    private Consumer<Election> healthProbes(EntryId last, long commit, long durable, long applied) {
        return healthProbes(rig, last, commit, durable, applied);
    }

    private static Consumer<Election> healthProbes(Rig of, EntryId last, long commit, long durable, long applied) {
        return election -> {
            election.logPulse(last, commit, last.index() > durable, durable, of.now);
            election.machinePulse(applied, of.now);
        };
    }

    private Effect.HandOver says(HandOverStep step) {
        return new Effect.HandOver(1, step);
    }

    private static List<Effect.HandOver> transferSteps(Beats of) {
        return of.only(Effect.HandOver.class).stream()
                .filter(each -> !(each.step() instanceof HandOverStep.Lagging))
                .filter(each -> !(each.step() instanceof HandOverStep.Stalled))
                .toList();
    }

    private List<Effect> step(HandOverStep step) {
        return Beats.withoutRounds(rig.election.handOver(1, step, rig.now));
    }

    private List<Effect.Send> campaigns(Beats of) {
        return of.only(Effect.Send.class).stream()
                .filter(sent -> sent.message() instanceof CampaignNow)
                .toList();
    }

    @Test
    void leaderRepeatsCampaignNowToACaughtUpTargetUntilTheTransferIsAborted() {
        beats.pass(T, well(), N2_WELL, N3_SHORT);

        List<Effect> wanted = step(new Wanted("n2"));
        List<Effect> level = step(new Level(N2));
        Beats before = new Beats(rig).pass(T.dividedBy(2), well(), N2_WELL);
        step(new GivenUp());
        Beats after = new Beats(rig).pass(T, well(), N2_WELL);

        assertThat(wanted).containsExactly(says(new Chosen(N2)));
        assertThat(level).containsExactly(TELL_N2);
        assertThat(campaigns(before)).hasSize(5).containsOnly((Effect.Send) TELL_N2);
        assertThat(campaigns(after)).isEmpty();
    }

    @Test
    void successorIsToldToCampaignAlthoughLogGaveUpAnEarlierOneAfterTheChoice() {
        beats.pass(T, well(), N2_WELL);
        assertThat(rig.election.retire(rig.now)).containsExactly(says(new Chosen(N2)));

        step(new GivenUp());

        assertThat(step(new Level(N2))).containsExactly(TELL_N2);
    }

    @Test
    void leaderRepeatsCampaignNowForAtMostOneElectionTimeout() {
        beats.pass(T, well(), N2_WELL);
        step(new Wanted("n2"));
        step(new Level(N2));

        Beats after = new Beats(rig).pass(T.multipliedBy(3), well(), N2_WELL);

        assertThat(after.when(TELL_N2)).hasSizeBetween(8, 10).allMatch(beat -> beat <= 10);
    }

    @Test
    void oneVoterAtATimeIsToldToCampaignAndOnlyInTheCurrentTerm() {
        beats.pass(T, well(), N2_WELL, Says.well(N3, END));
        step(new Wanted("n2"));

        assertThat(rig.election.handOver(2, new Level(N2), rig.now)).isEmpty();
        assertThat(step(new Level(N2))).containsExactly(TELL_N2);
        assertThat(step(new Level(N3))).isEmpty();
    }

    @Test
    void silentOrUnhealthyVoterIsRefusedAsTransferTarget() {
        beats.pass(T, well(), N2_WELL, new Says(N3, END, 9, false, 0));
        List<Effect> ill = step(new Wanted("n3"));
        new Beats(rig).pass(T, well(), new Says(N3, END, 9, false, 0));
        List<Effect> silent = step(new Wanted("n2"));
        List<Effect> best = step(new Wanted(List.of()));

        assertThat(ill)
                .containsExactly(says(new Nobody(
                        "n3 reports that it is shutting down, or that its disk, Log or fold is stalled, so it should"
                                + " not lead. Check that node, or choose another voter.")));
        assertThat(silent)
                .containsExactly(says(new HandOverStep.NotYet(
                        "n2 does not answer heartbeats, so it cannot lead. Check that it is"
                                + " running, or choose another voter.",
                        true)));
        assertThat(best).hasSize(1);
        assertThat(((Effect.HandOver) best.get(0)).step()).isInstanceOf(Nobody.class);
    }

    @Test
    void newLeaderWaitsForTheFirstHeartbeatReplyOfTheTransferTarget() {
        assertThat(step(new Wanted("n2"))).isEmpty();

        beats.pass(T.dividedBy(2), well(), N2_WELL);

        assertThat(transferSteps(beats)).containsExactly(says(new Chosen(N2)));
    }

    @Test
    void newLeaderDeclinesATransferWhoseTargetDoesNotReplyInTime() {
        assertThat(step(new Wanted("n2"))).isEmpty();

        beats.pass(T, well(), N3_SHORT);

        assertThat(transferSteps(beats))
                .singleElement()
                .extracting(Effect.HandOver::step)
                .isInstanceOfSatisfying(
                        HandOverStep.NotYet.class,
                        step -> assertThat(step.silent()).isTrue());
    }

    @Test
    void starvedNewLeaderWaitsLongerForTheTargetsFirstReply() {
        rig.election.extendTimeouts(T.toNanos());
        step(new Wanted("n2"));

        beats.pass(T, well(), N3_SHORT).pass(T, well(), new Says(N2, END, 9, true, 0), N3_SHORT);

        assertThat(transferSteps(beats)).containsExactly(says(new Chosen(N2)));
    }

    @Test
    void newLearnerCountsAsReplayingUntilItReportsItsAppliedIndex() {
        beats.pass(T.multipliedBy(3), well(), N2_WELL);
        rig.members = new Members(THREE.voters(), List.of(), List.of(Rig.N4));

        List<Effect> added = rig.election.membersChanged(rig.members, true, rig.now);
        Beats later = new Beats(rig).pass(T, well(), N2_WELL, new Says(Rig.N4, END, 9, true, 0));

        assertThat(added).contains(says(new HandOverStep.Replaying(List.of(Rig.N4))));
        assertThat(later.only(Effect.HandOver.class)).containsExactly(says(new HandOverStep.Replaying(List.of())));
    }

    @Test
    void namedTargetIsChosenOnlyWhenItHasReplayedItsLog() {
        beats.pass(T.multipliedBy(3), well(), new Says(N2, END, 2, true, 0));
        List<Effect> replaying = step(new Wanted("n2"));
        beats.pass(T, well(), new Says(N2, END, 9, true, 0));

        assertThat(replaying)
                .containsExactly(says(new HandOverStep.NotYet(
                        "n2 has applied the log only up to index 2. The transfer starts when it has caught up.",
                        false)));
        assertThat(step(new Wanted("n2"))).containsExactly(says(new Chosen(N2)));
    }

    @Test
    void transferWithoutATargetChoosesTheVoterWithTheLongestLog() {
        beats.pass(T, well(), N3_SHORT, N2_WELL);

        assertThat(step(new Wanted(List.of()))).containsExactly(says(new Chosen(N2)));
        assertThat(step(new Wanted("n3")))
                .containsExactly(says(new Nobody(
                        "A leadership transfer to n2 is already in progress. Retry when it" + " has finished.")));
    }

    @Test
    void learnersAndOutgoingVotersAreNeverChosenAsTarget() {
        Members joint = new Members(List.of(N1, N3), List.of(N1, N2), List.of(Rig.N4));
        Rig other = Rig.leading(THREE);
        other.members = joint;
        other.election.membersChanged(joint, true, other.now);
        new Beats(other).pass(T, healthProbes(other, END, 9, 9, 9), N2_WELL, N3_SHORT, Says.well(Rig.N4, END));

        assertThat(other.election.handOver(1, new Wanted(List.of()), other.now)).containsExactly(says(new Chosen(N3)));
    }

    @Test
    void leaderWithAStalledLogTransfersToTheLongestLogAfterFourTimeouts() {
        beats.pass(T, well(), N2_WELL, N3_SHORT);

        Beats hung = new Beats(rig).pass(T.multipliedBy(6), election -> {}, N2_WELL, N3_SHORT);

        assertThat(hung.when(TELL_N2).get(0)).isBetween(40L, 42L);
        assertThat(transferSteps(hung)).isEmpty();
        assertThat(hung.only(Effect.Warn.class))
                .containsExactly(new Effect.Warn(
                        "This node's Log has not answered for 2000 ms. Check this node's disk. Transferring"
                                + " leadership to n2."));
    }

    @Test
    void stalledLeaderStaysIfNoVoterCouldWinWithoutIt() {
        beats.pass(T, well(), N2_WELL, N3_SHORT);

        Beats hung = new Beats(rig).pass(T.multipliedBy(30), election -> {}, N2_WELL);

        assertThat(campaigns(hung)).isEmpty();
        assertThat(rig.role()).isEqualTo(Role.LEADER);
        assertThat(hung.only(Effect.Warn.class))
                .containsExactly(
                        new Effect.Warn("This node's Log has not answered for 2000 ms. Check this node's disk. No"
                                + " healthy voter can take over, so this node remains leader."));
    }

    @Test
    void leaderWithAStalledDiskTransfersAlthoughItsLogAnswersProbes() {
        Beats hung = beats.pass(T.multipliedBy(6), healthProbes(END, 9, 5, 9), N2_WELL, N3_SHORT);

        assertThat(hung.when(TELL_N2).get(0)).isBetween(40L, 43L);
        assertThat(hung.only(Effect.Warn.class).get(0).what()).startsWith("This node's disk has finished no write");
    }

    @Test
    void stalledLeaderThatGetsItsRepliesLateNamesItsCurrentRound() {
        List<Object> said = new ArrayList<>();
        for (int beat = 0; beat < 45; beat++) {
            said.addAll(Rig.said(rig.runsFor(T.dividedBy(10))));
            healthProbes(END, 9, 5, 9).accept(rig.election);
            said.addAll(Rig.said(rig.receives(N2, new HeartbeatReply(1, 1, END, 9, true, 0))));
            said.addAll(Rig.said(rig.receives(N3, new HeartbeatReply(1, 1, SHORT, 0, true, 0))));
        }

        assertThat(said)
                .filteredOn(CampaignNow.class::isInstance)
                .isNotEmpty()
                .allMatch(order -> ((CampaignNow) order).round() >= 40);
    }

    @Test
    void idleDiskIsNoStall() {
        beats.pass(T.multipliedBy(30), healthProbes(END, 9, 9, 9), N2_WELL, N3_SHORT);

        assertThat(campaigns(beats)).isEmpty();
        assertThat(beats.only(Effect.Warn.class)).isEmpty();
    }

    @Test
    void diskThatTakesThreeTimeoutsPerWriteCausesNoTransfer() {
        for (int write = 0; write < 40; write++) {
            EntryId last = new EntryId(9 + write, 1);
            beats.pass(
                    T.multipliedBy(3),
                    healthProbes(last, 8 + write, 8 + write, 8 + write),
                    Says.well(N2, last),
                    Says.well(N3, last));
        }

        assertThat(campaigns(beats)).isEmpty();
        assertThat(transferSteps(beats)).isEmpty();
        assertThat(beats.only(Effect.Warn.class)).isEmpty();
    }

    @Test
    void leaderWithAStalledFoldTransfersToAVoterThatHasAppliedMore() {
        Says ahead = new Says(N3, SHORT, 8, true, 0);
        Says behind = new Says(N2, END, 6, true, 0);

        Beats hung = beats.pass(T.multipliedBy(5), healthProbes(END, 9, 9, 6), behind, ahead);

        assertThat(hung.when(says(new Chosen(N3)))).hasSize(1).allMatch(beat -> beat >= 40 && beat <= 43);
        assertThat(campaigns(hung)).isEmpty();
        assertThat(step(new Level(N3))).containsExactly(new Effect.Send("n3", new CampaignNow(1, 0)));
    }

    /** A leader is elected with 100 entries, and applies one of them in each T. */
    private static Beats replaying(int from, long appliedByN2, boolean healthy) {
        Rig restarted = Rig.leading(THREE, ElectionSettings.of(T), new EntryId(100, 1));
        Beats replay = new Beats(restarted);
        EntryId end = new EntryId(120, 1);
        for (int applied = from; applied < from + 8; applied++) {
            replay.pass(T, healthProbes(restarted, end, 120, 120, applied), new Says(N2, end, appliedByN2, healthy, 0));
        }
        return replay;
    }

    @Test
    void leaderThatStillReplaysItsLogTransfersToAVoterThatHasAppliedIt() {
        assertThat(replaying(1, 120, true).when(says(new Chosen(N2))))
                .hasSize(1)
                .allMatch(beat -> beat >= 40 && beat <= 43);
    }

    @Test
    void slowFoldOfANewLeaderIsNotTakenForAReplay() {
        Rig elected = Rig.leading(THREE, ElectionSettings.of(T), new EntryId(100, 1));
        EntryId end = new EntryId(101, 1);
        healthProbes(elected, end, 101, 101, 99).accept(elected.election);
        Consumer<Election> folding = election -> {
            election.logPulse(end, 101, false, 101, elected.now);
            election.machineWorked(false, () -> true, elected.now);
        };

        Beats slow = new Beats(elected).pass(T.multipliedBy(8), folding, new Says(N2, end, 101, true, 0));

        assertThat(transferSteps(slow)).isEmpty();
    }

    @Test
    void replayingLeaderStaysIfItFinishesSoonOrNoVoterCouldServe() {
        assertThat(transferSteps(replaying(97, 120, true))).isEmpty();
        assertThat(transferSteps(replaying(1, 90, true))).isEmpty();
        assertThat(transferSteps(replaying(1, 120, false))).isEmpty();
    }

    @Test
    void leaderWithAStalledFoldStaysIfNoHealthyVoterHasAppliedMore() {
        beats.pass(
                T.multipliedBy(30),
                healthProbes(END, 9, 9, 6),
                new Says(N2, END, 6, true, 0),
                new Says(N3, END, 8, false, 0));

        assertThat(transferSteps(beats)).isEmpty();
        assertThat(beats.only(Effect.Warn.class)).hasSize(1);
        assertThat(rig.role()).isEqualTo(Role.LEADER);
    }

    @Test
    void machineThatAnswersNoHealthProbeCountsAsStalled() {
        Beats hung = beats.pass(
                T.multipliedBy(5),
                election -> election.logPulse(END, 9, false, 9, rig.now),
                new Says(N2, END, 7, true, 0),
                N3_SHORT);

        assertThat(hung.only(Effect.HandOver.class)).containsExactly(says(new Chosen(N2)));
    }

    @Test
    void leaderThatCommitsNothingReportsItAndResignsOncePerStall() {
        Beats grey = beats.pass(T.multipliedBy(40), healthProbes(END, 5, 9, 5), Says.well(N2, SHORT), N3_SHORT);

        List<Effect.Send> told = campaigns(grey);
        assertThat(told).isNotEmpty().hasSizeLessThanOrEqualTo(11);
        assertThat(grey.only(Effect.Warn.class))
                .containsExactly(new Effect.Warn("Entries have waited for a majority for 2500 ms although a majority"
                        + " answers heartbeats. Check the followers' disks and the connections that carry the log."
                        + " Transferring leadership to " + told.get(0).node() + "."));
        assertThat(grey.when(told.get(0)).get(0)).isBetween(50L, 53L);
    }

    @Test
    void leaderThatCommitsNothingKeepsLookingForASuccessor() {
        beats.pass(T.multipliedBy(10), healthProbes(END, 5, 9, 5), N3_SHORT);
        assertThat(campaigns(beats)).isEmpty();

        Beats both = new Beats(rig).pass(T, healthProbes(END, 5, 9, 5), Says.well(N2, SHORT), N3_SHORT);

        assertThat(campaigns(both)).isNotEmpty();
    }

    @Test
    void leaderWhoseFollowerPullsALongSnapshotStays() {
        beats.pass(T.multipliedBy(40), healthProbes(END, 5, 9, 5), N3_SHORT);

        assertThat(campaigns(beats)).isEmpty();
        assertThat(beats.only(Effect.Warn.class)).hasSize(1);
    }

    @Test
    void leaderThatFoundNoSuccessorTriesAgainAtTheNextStall() {
        beats.pass(T.multipliedBy(6), healthProbes(END, 4, 9, 4), N3_SHORT);
        assertThat(campaigns(beats)).isEmpty();

        beats.pass(T.multipliedBy(6), healthProbes(END, 5, 9, 5), Says.well(N2, SHORT), N3_SHORT);

        assertThat(campaigns(beats)).isNotEmpty();
    }

    @Test
    void leaderThatIsCutFromTwoVotersAndWaitsForAThirdGivesWayOnce() {
        Rig five = Rig.of(Members.voting(List.of(N1, N2, N3, Rig.N4, Rig.N5)));

        assertThat(leadWithoutCommits(five)).isNotEmpty().allMatch(TELL_N2::equals);

        five.receivesAndSettles(N2, new Heartbeat(2, 1));
        five.election.shareFitness(new Fitness());
        assertThat(leadWithoutCommits(five)).isEmpty();
    }

    /** Wins an election with n2 and n3, of which only n2 receives the entries, and returns the orders to campaign. */
    private List<Effect.Send> leadWithoutCommits(Rig five) {
        five.standsUntilCandidate();
        five.receivesAndSettles(N3, new ElectionRpc.PreVoteReply(five.term(), five.term() + 1, true));
        List.of(N2, N3).forEach(voter -> five.receives(voter, new VoteReply(five.term(), true)));
        assertThat(five.role()).isEqualTo(Role.LEADER);
        return campaigns(new Beats(five).pass(T.multipliedBy(20), healthProbes(five, END, 5, 9, 5), N2_WELL, N3_SHORT));
    }

    @Test
    void automaticTransfersAreAtLeastTenElectionTimeoutsApart() {
        Beats hung = beats.pass(T.multipliedBy(8), election -> {}, N2_WELL, N3_SHORT);
        hung.pass(T.multipliedBy(11), healthProbes(END, 9, 9, 6), new Says(N2, END, 8, true, 0), N3_SHORT);

        long first = hung.when(TELL_N2).get(0);
        List<Long> second = hung.when(says(new Chosen(N2)));
        assertThat(second).isNotEmpty();
        assertThat(second.get(0) - first).isGreaterThanOrEqualTo(100);
    }

    @Test
    void aPauseOfTheWholeProcessIsNoStall() {
        beats.pass(T, healthProbes(END, 8, 8, 8), N2_WELL, N3_SHORT);
        rig.passes(T.multipliedBy(10));
        rig.election.wake(rig.now);
        rig.receives(N2, N2_WELL.reply(1, 10));
        rig.receives(N3, N3_SHORT.reply(1, 10));
        rig.election.drained(rig.now);

        Beats after = new Beats(rig).pass(T.multipliedBy(2), healthProbes(END, 8, 8, 8), N2_WELL, N3_SHORT);

        assertThat(rig.role()).isEqualTo(Role.LEADER);
        assertThat(campaigns(after)).isEmpty();
        assertThat(after.only(Effect.HandOver.class)).isEmpty();
    }

    @Test
    void newLeaderDoesNotCountACommitStallFromBeforeItsElection() {
        Rig other = Rig.following(THREE, 3, END);
        for (int round = 2; round <= 9; round++) {
            healthProbes(other, END, 5, 9, 5).accept(other.election);
            other.passes(T.dividedBy(2));
            other.receives(N2, new Heartbeat(3, round));
        }
        other.standsUntilCandidate();
        other.settle(other.receives(N2, new VoteReply(4, true)));

        Beats fresh = new Beats(other)
                .pass(T.multipliedBy(3), healthProbes(other, END, 5, 9, 5), new Says(N2, SHORT, 5, true, 0), N3_SHORT);

        assertThat(other.role()).isEqualTo(Role.LEADER);
        assertThat(campaigns(fresh)).isEmpty();
    }

    @Test
    void followerWithAStalledDiskReportsUnhealthy() {
        Rig follower = Rig.following(THREE, 3, END);
        for (int round = 2; round <= 10; round++) {
            follower.election.logPulse(END, 5, true, 6, follower.now);
            follower.election.machinePulse(5, follower.now);
            follower.passes(T.dividedBy(2));
            follower.receives(N2, new Heartbeat(3, round));
        }

        List<Effect> ill = follower.receives(N2, new Heartbeat(3, 11));
        follower.election.logPulse(END, 5, true, 7, follower.now);
        List<Effect> again = follower.receives(N2, new Heartbeat(3, 12));

        assertThat(healthy(ill)).containsExactly(false);
        assertThat(healthy(again)).containsExactly(true);
    }

    private static List<Boolean> healthy(List<Effect> effects) {
        return Rig.said(effects).stream()
                .map(said -> ((HeartbeatReply) said).healthy())
                .toList();
    }

    @Test
    void higherPriorityVoterTakesOverOnceCaughtUpForTwoTimeouts() {
        Says prefers = new Says(N3, END, 9, true, 7);
        ElectionSettings five = new ElectionSettings(T, 5, OptionalInt.empty());
        Rig leader = Rig.leading(THREE, five);

        Beats passed = new Beats(leader).pass(T.multipliedBy(5), healthProbes(leader, END, 9, 9, 9), N2_WELL, prefers);

        assertThat(passed.only(Effect.HandOver.class)).containsExactly(says(new Chosen(N3)));
        assertThat(passed.when(says(new Chosen(N3))).get(0)).isBetween(20L, 41L);
    }

    @Test
    void equalOrLowerPriorityCausesNoTransfer() {
        Rig leader = Rig.leading(THREE, new ElectionSettings(T, 5, OptionalInt.empty()));

        Beats passed = new Beats(leader)
                .pass(
                        T.multipliedBy(30),
                        healthProbes(leader, END, 9, 9, 9),
                        new Says(N2, END, 9, true, 5),
                        new Says(N3, END, 9, true, 4));

        assertThat(passed.only(Effect.HandOver.class)).isEmpty();
    }

    @Test
    void suspendedPriorityIsReportedAsUnfitUntilItIsRestored() {
        Rig follower = Rig.following(THREE, 1, END, new ElectionSettings(T, 5, OptionalInt.empty()));

        follower.election.suspendPriority(true);
        assertThat(reportedPriorities(follower, 2)).containsExactly(HeartbeatReply.UNFIT);

        follower.election.suspendPriority(false);
        assertThat(reportedPriorities(follower, 3)).containsExactly(5);
    }

    private static List<Integer> reportedPriorities(Rig follower, long round) {
        return follower.receives(N2, new ElectionRpc.Heartbeat(1, round)).stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> ((ElectionRpc.HeartbeatReply) ((Effect.Send) effect).message()).priority())
                .toList();
    }

    @Test
    void unhealthyOrLaggingVoterWithAHigherPriorityCausesNoTransfer() {
        beats.pass(T.multipliedBy(30), well(), new Says(N2, END, 9, false, 7), new Says(N3, SHORT, 5, true, 7));

        assertThat(transferSteps(beats)).isEmpty();
    }

    @Test
    void higherPriorityVoterTakesOverOnlyAfterItsReplay() {
        beats.pass(T.multipliedBy(30), well(), N2_WELL, new Says(N3, END, 2, true, 7));
        assertThat(transferSteps(beats)).isEmpty();

        beats.pass(T.multipliedBy(3), well(), N2_WELL, new Says(N3, END, 9, true, 7));
        assertThat(transferSteps(beats)).containsExactly(says(new Chosen(N3)));
    }

    @Test
    void logLearnsOfLaggingFoldsOnlyWhileNoQuorumKeepsUp() {
        Says level = new Says(N3, END, 9, true, 0);
        Says lagging = new Says(N2, END, 5, true, 0);
        beats.pass(T.multipliedBy(8), well(), level, lagging);
        beats.pass(T.multipliedBy(8), well(), new Says(N2, END, 2, false, 0));
        beats.pass(T.multipliedBy(8), well(), new Says(N2, SHORT, 5, true, 0));
        beats.pass(T.multipliedBy(3), well(), lagging, new Says(N3, END, 5, true, 0));
        assertThat(reports(HandOverStep.Lagging.class)).isEmpty();

        beats.pass(T.multipliedBy(2), well(), lagging);
        beats.pass(T.multipliedBy(2), well(), lagging, level);
        assertThat(reports(HandOverStep.Lagging.class))
                .containsExactly(new HandOverStep.Lagging(true), new HandOverStep.Lagging(false));
    }

    @Test
    void logLearnsOfAVoterThatIsUnhealthyOrHasBeenBehindForFourTimeouts() {
        Says level = new Says(N3, END, 9, true, 0);
        beats.pass(T.multipliedBy(3), well(), level, new Says(N2, END, 9, true, 0));
        beats.pass(T.multipliedBy(3), well(), level, new Says(N2, END, 0, true, 0));
        assertThat(reports(HandOverStep.Stalled.class)).isEmpty();

        beats.pass(T.multipliedBy(2), well(), level, new Says(N2, END, 0, true, 0));
        beats.pass(T, well(), level, new Says(N2, END, 9, true, 0));
        beats.pass(T, well(), new Says(N3, END, 9, false, 0));
        assertThat(reports(HandOverStep.Stalled.class))
                .map(HandOverStep.Stalled::voters)
                .containsExactly(List.of(N2), List.of(), List.of(N3));
    }

    private <S extends HandOverStep> List<S> reports(Class<S> type) {
        return beats.only(Effect.HandOver.class).stream()
                .map(Effect.HandOver::step)
                .filter(type::isInstance)
                .map(type::cast)
                .toList();
    }

    @Test
    void voterThatIsStillReplayingIsTheLastChoiceOfASuccessor() {
        Says replaying = new Says(N2, END, 2, true, 0);
        beats.pass(T.multipliedBy(3), well(), replaying, new Says(N3, END, 9, true, 0));
        assertThat(step(new Wanted(List.of()))).containsExactly(says(new Chosen(N3)));

        step(new GivenUp());
        beats.pass(T.multipliedBy(2), well(), replaying);
        assertThat(step(new Wanted(List.of()))).containsExactly(says(new Chosen(N2)));
    }

    @Test
    void unhealthyReplyRestartsTheWaitBeforeAPriorityTransfer() {
        Says level = new Says(N2, END, 9, true, 7);
        Says ill = new Says(N2, END, 9, false, 7);
        beats.pass(T.multipliedBy(2), well(), level, N3_SHORT);
        for (int i = 0; i < 10; i++) {
            beats.pass(Beats.BEAT, well(), ill, N3_SHORT);
            beats.pass(T, well(), level, N3_SHORT);
        }

        assertThat(transferSteps(beats)).isEmpty();
    }

    @Test
    void backoffDoublesAfterEachFailedPriorityTransfer() {
        Says level = new Says(N2, END, 9, true, 7);
        for (int beat = 0; beat < 1_000; beat++) {
            int before = transferSteps(beats).size();
            beats.pass(Beats.BEAT, well(), level, N3_SHORT);
            if (transferSteps(beats).size() > before) {
                step(new GivenUp());
            }
        }

        List<Long> at = beats.when(says(new Chosen(N2)));
        assertThat(at).hasSizeGreaterThanOrEqualTo(4);
        assertThat(at.get(1) - at.get(0)).isBetween(99L, 125L);
        assertThat(at.get(2) - at.get(1)).isBetween(199L, 225L);
        assertThat(at.get(3) - at.get(2)).isBetween(399L, 425L);
    }

    @Test
    void priorityBackoffDoesNotDelayTheTransferOfAStalledLeader() {
        Says level = new Says(N2, END, 9, true, 7);
        for (int beat = 0; beat < 200; beat++) {
            int before = transferSteps(beats).size();
            beats.pass(Beats.BEAT, well(), level, N3_SHORT);
            if (transferSteps(beats).size() > before) {
                step(new GivenUp());
            }
        }
        List<Long> asked = beats.when(says(new Chosen(N2)));
        Beats hung = new Beats(rig).pass(T.multipliedBy(9), election -> {}, N2_WELL, N3_SHORT);

        // The second failure was at 14 T or so, and the next attempt is due 20 T later, at 34 T.
        assertThat(asked).hasSize(2);
        assertThat(hung.when(TELL_N2).get(0)).isBetween(40L, 42L);
    }

    @Test
    void stoppingLeaderTransfersLeadershipFirst() {
        beats.pass(T, well(), N2_WELL, N3_SHORT);

        List<Effect> asked = rig.election.retire(rig.now);
        List<Effect> level = step(new Level(N2));
        List<Effect> lost = rig.receives(N2, new VoteReply(2, false));

        assertThat(asked).containsExactly(says(new Chosen(N2)));
        assertThat(level).containsExactly(TELL_N2);
        assertThat(lost).contains(new Effect.Relieved());
    }

    @Test
    void stoppingLeaderRetriesAnAbortedTransfer() {
        beats.pass(T, well(), N2_WELL, N3_SHORT);
        rig.election.retire(rig.now);
        step(new GivenUp());

        Beats after = new Beats(rig).pass(Beats.BEAT, well(), N2_WELL, N3_SHORT);

        assertThat(after.only(Effect.HandOver.class)).containsExactly(says(new Chosen(N2)));
    }

    @Test
    void leaderWithoutAnotherHealthyVoterIsStoppedAtOnce() {
        beats.pass(T, well(), new Says(N2, END, 9, false, 0));

        assertThat(rig.election.retire(rig.now)).containsExactly(new Effect.Relieved());
    }

    @Test
    void aLoneVoterIsStoppedAtOnce() {
        Rig alone = Rig.of(Members.voting(List.of(N1)));
        alone.settle(alone.timerFires());

        assertThat(alone.election.retire(alone.now)).containsExactly(new Effect.Relieved());
    }

    @Test
    void stoppingFollowerReportsUnhealthySoThatItIsNotChosen() {
        Rig follower = Rig.following(THREE, 3, END);
        List<Effect> before = follower.settle(follower.receives(N2, new Heartbeat(3, 2)));
        follower.election.retire(follower.now);

        List<Effect> after = follower.settle(follower.receives(N2, new Heartbeat(3, 3)));

        assertThat(Rig.said(before)).containsExactly(new HeartbeatReply(3, 2, END, 0, true, 0));
        assertThat(Rig.said(after)).containsExactly(new HeartbeatReply(3, 3, END, 0, false, 0));
    }

    /** The request carries the latest round that the target answered, from which it can tell the request's age. */
    @Test
    void campaignNowCarriesTheLatestRoundThatTheTargetAnswered() {
        beats.pass(T, well(), N2_WELL);
        step(new Wanted("n2"));
        List<Effect> first = rig.election.handOver(1, new Level(N2), rig.now);
        long round = Rig.one(Effect.Send.class, first).message() instanceof CampaignNow order ? order.round() : -1;

        rig.runsFor(T.dividedBy(5));
        rig.receives(N2, new HeartbeatReply(1, round + 1, END, 0, true, 0));
        List<Effect> later = rig.runsFor(T.dividedBy(5));

        assertThat(round).isBetween(9L, 12L);
        assertThat(Rig.said(later)).contains(new CampaignNow(1, round + 1));
    }

    @Test
    void stoppingFollowerNeverCampaigns() {
        Rig follower = Rig.following(THREE, 3, END);

        List<Effect> asked = follower.election.retire(follower.now);
        List<Effect> later = follower.runsFor(T.multipliedBy(10));
        List<Effect> ordered = follower.settle(follower.receives(N2, new CampaignNow(3, 1)));

        assertThat(asked).containsExactly(new Effect.Relieved());
        assertThat(Rig.said(later)).isEmpty();
        assertThat(Rig.said(ordered)).isEmpty();
        assertThat(follower.term()).isEqualTo(3);
    }

    @Test
    void campaignNowSkipsPreVoteAndMarksTheVoteRequestAsATransfer() {
        Rig follower = Rig.of(THREE, new Ballot(3, null), END);
        follower.settle(follower.receives(N2, new Heartbeat(3, 1)));

        List<Effect> all = follower.settle(follower.receives(N2, new CampaignNow(3, 1)));

        assertThat(Rig.said(all)).contains(new RequestVote(4, END, true));
    }
}
