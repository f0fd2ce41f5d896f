package io.murmuration.core.log;

import static io.murmuration.core.log.ChangeRig.L;
import static io.murmuration.core.log.ChangeRig.left;
import static io.murmuration.core.log.Logs.all;
import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload.MembersSet;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminRequest.AddMembers;
import io.murmuration.core.model.admin.AdminRequest.RemoveMembers;
import io.murmuration.core.model.admin.AdminRequest.ReplaceMember;
import io.murmuration.core.model.admin.AdminRequest.SetMembers;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.AdminResponse.Completed;
import io.murmuration.core.model.admin.AdminResponse.Declined;
import io.murmuration.core.model.admin.AdminResponse.InProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** How the leader l changes the members (§6, thesis 4). */
class LogChangeTest {
    private static final Members THREE = members("a", "b", "l");
    private static final Effect.HandOver HANDS_OVER = new Effect.HandOver(5, new HandOverStep.Wanted(List.of()));
    private static final AddMembers ADD_C = new AddMembers(List.of("c"));

    private static Members with(Members members, List<Peer> outgoing, String... learners) {
        return new Members(
                members.voters(),
                outgoing,
                List.of(learners).stream().map(Logs::peer).toList());
    }

    /** §6: "the new servers join the cluster as non-voting members", then joint consensus, then the new members. */
    @Test
    void addsANodeAsLearnerThenThroughAJointConfigurationAsVoter() {
        ChangeRig rig = ChangeRig.leading(THREE);

        AdminResponse first = rig.orders(ADD_C);
        rig.met(peer("c"));
        rig.acks("a", "b");
        Members learning = rig.inForce();
        rig.acks("c");
        Members joint = rig.inForce();
        rig.acks("a", "c");
        Members last = rig.inForce();
        boolean settledEarly = rig.responses().stream().anyMatch(Completed.class::isInstance);
        rig.acks("a", "c");

        assertThat(first).isInstanceOf(InProgress.class);
        assertThat(all(rig.effects, Effect.Identify.class)).containsExactly(new Effect.Identify("c"));
        assertThat(learning).isEqualTo(with(THREE, List.of(), "c"));
        assertThat(joint).isEqualTo(with(members("a", "b", "c", "l"), THREE.voters()));
        assertThat(last).isEqualTo(members("a", "b", "c", "l"));
        assertThat(settledEarly).isFalse();
        assertThat(rig.responses()).endsWith(new Completed(last));
        assertThat(rig.log.members().change()).isNull();
    }

    @Test
    void growsFromOneToTwoToThreeAndBackToOne() {
        ChangeRig rig = ChangeRig.leading(members("l"));

        rig.orders(new AddMembers(List.of("a")));
        rig.met(peer("a"));
        for (int i = 0; i < 3; i++) {
            rig.acks("a");
        }
        Members two = rig.inForce();
        rig.orders(new SetMembers(List.of("l", "a", "b")));
        rig.met(peer("b"));
        for (int i = 0; i < 4; i++) {
            rig.acks("a", "b");
        }
        Members three = rig.inForce();
        rig.orders(new SetMembers(List.of("l")));
        for (int i = 0; i < 2; i++) {
            rig.acks("a", "b");
        }

        assertThat(two).isEqualTo(members("a", "l"));
        assertThat(three).isEqualTo(THREE);
        assertThat(rig.inForce()).isEqualTo(members("l"));
        assertThat(rig.responses().get(rig.responses().size() - 1)).isEqualTo(new Completed(members("l")));
    }

    @Test
    void replacesAllVotersOnlyWhenANewOneHasAppliedTheLog() {
        ChangeRig rig = ChangeRig.leading(members("l"));
        rig.orders(new SetMembers(List.of("a")));
        rig.met(peer("a"));
        rig.log.handOver(5, new HandOverStep.Replaying(List.of(peer("a"))), 0);

        rig.acks("a");
        rig.acks("a");
        assertThat(rig.inForce()).isEqualTo(with(members("l"), List.of(), "a"));

        rig.log.handOver(5, new HandOverStep.Replaying(List.of()), 0);
        assertThat(rig.inForce().voters()).containsExactly(peer("a"));
    }

    /** The Raft membership bug of 2015: a leader must commit in its own term before it appends a change. */
    @Test
    void changesNothingBeforeAnEntryOfItsOwnTermIsCommitted() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, List.of());

        AdminResponse response = rig.orders(new RemoveMembers(List.of("b")));
        List<Members> before = rig.history();
        rig.acks("a");
        AdminResponse later = rig.orders(new RemoveMembers(List.of("b")));

        assertThat(response).isEqualTo(new InProgress("The leader is waiting for the first commit of this term."));
        assertThat(before).isEmpty();
        assertThat(later).isInstanceOf(InProgress.class);
        assertThat(rig.inForce().joint()).isTrue();
    }

    @Test
    void requestThatChangesNothingCompletesByCommittingTheSameConfiguration() {
        ChangeRig rig = ChangeRig.leading(THREE);
        List<AdminRequest> orders = List.of(
                new AddMembers(List.of("a")), new RemoveMembers(List.of("x")), new SetMembers(List.of("l", "b", "a")));

        for (AdminRequest adminRequest : orders) {
            AdminResponse first = rig.orders(adminRequest);
            rig.acks("a");

            assertThat(first).isInstanceOf(InProgress.class);
            assertThat(rig.responses()).endsWith(new Completed(THREE));
        }
        assertThat(rig.history()).containsExactly(THREE, THREE, THREE);
    }

    @Test
    void declinesToRemoveTheLastVoter() {
        ChangeRig rig = ChangeRig.leading(members("l"));

        AdminResponse response = rig.orders(new RemoveMembers(List.of("l")));

        assertThat(response)
                .isInstanceOfSatisfying(
                        Declined.class, declined -> assertThat(declined.why()).contains("would remove all voters"));
        assertThat(rig.history()).isEmpty();
    }

    @Test
    void declinesToReplaceANonVoter() {
        ChangeRig rig = ChangeRig.leading(THREE);

        AdminResponse response = rig.orders(new ReplaceMember("c"));

        assertThat(response)
                .isInstanceOfSatisfying(
                        Declined.class,
                        declined -> assertThat(declined.why()).contains("c is not a voter", "Add it instead"));
    }

    @Test
    void declinesASecondChangeButMergesAnEquivalentOne() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);

        AdminResponse other = rig.orders(new RemoveMembers(List.of("b")));
        AdminResponse same = rig.orders(new SetMembers(List.of("a", "b", "c", "l")));
        rig.met(peer("c"));
        for (int i = 0; i < 4; i++) {
            rig.acks("a", "c");
        }

        assertThat(other)
                .isInstanceOfSatisfying(
                        Declined.class,
                        declined -> assertThat(declined.why())
                                .startsWith("Another membership change is in progress: the request to add c has not"
                                        + " completed"));
        assertThat(same).isInstanceOf(InProgress.class);
        assertThat(rig.responses()).endsWith(new Completed(rig.inForce()), new Completed(rig.inForce()));
    }

    /** The copy was in flight when the request completed, and another operator has since reverted the change. */
    @Test
    void lateDuplicateOfACompletedRequestStartsNoChange() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.repeats(100, new RemoveMembers(List.of("x")));
        rig.acks("a");
        rig.orders(new AddMembers(List.of("x")));
        rig.met(peer("x"));
        for (int i = 0; i < 4; i++) {
            rig.acks("a", "x");
        }
        Members now = rig.inForce();

        AdminResponse repeated = rig.repeats(100, new RemoveMembers(List.of("x")));

        assertThat(now).isEqualTo(members("a", "b", "l", "x"));
        assertThat(repeated).isEqualTo(new Completed(THREE));
        assertThat(rig.inForce()).isEqualTo(now);
    }

    @Test
    void declinesToAddANodeThatNeverAnswers() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);

        rig.passes(Logs.T.multipliedBy(19), () -> rig.acks("a", "b"));
        int asked = all(rig.effects, Effect.Identify.class).size();
        boolean early = rig.responses().stream().anyMatch(Declined.class::isInstance);
        rig.passes(Logs.T.multipliedBy(2), () -> rig.acks("a", "b"));

        assertThat(asked).isBetween(36, 40);
        assertThat(early).isFalse();
        assertThat(rig.responses().get(rig.responses().size() - 1))
                .isInstanceOfSatisfying(
                        Declined.class,
                        declined -> assertThat(declined.why())
                                .contains("c did not answer the request to join", "Start this group there"));
        assertThat(rig.history()).isEmpty();
    }

    /** It started as the only node in {@code murmuration.members} and bootstrapped its own group. */
    @Test
    void declinesToAddANodeThatBelongsToAnotherGroup() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);

        rig.log.members().foreignNode("c", new UUID(0, 5));
        rig.passes(Logs.T, () -> rig.acks("a", "b"));
        String waits = rig.log.members().change();
        rig.passes(Logs.T.multipliedBy(20), () -> rig.acks("a", "b"));

        assertThat(waits).contains("c belongs to another group of this name, 00000000-0000-0000-0000-000000000005");
        assertThat(rig.responses().get(rig.responses().size() - 1))
                .isInstanceOfSatisfying(
                        Declined.class,
                        declined -> assertThat(declined.why())
                                .contains("c belongs to another group", "may be serving", "with the URL of c")
                                .containsSubsequence("murmuration status", "Only if it is unused", "--force")
                                .endsWith("Then retry."));
    }

    @Test
    void removingANodeThatNeverAnsweredCancelsItsPendingAdd() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        AdminResponse other = rig.orders(new AddMembers(List.of("x")));

        rig.repeats(100, new RemoveMembers(List.of("c")));
        List<AdminResponse> withdrawn = rig.responses();
        rig.repeats(100, new RemoveMembers(List.of("c")));
        rig.acks("a");

        assertThat(other)
                .isInstanceOfSatisfying(
                        Declined.class, declined -> assertThat(declined.why()).endsWith("To cancel it, remove c."));
        assertThat(withdrawn)
                .endsWith(
                        new Declined("The change was canceled by the request to remove c."),
                        new InProgress("The request to add c is being canceled first."));
        assertThat(rig.responses()).endsWith(new Completed(THREE));
        assertThat(rig.orders(new AddMembers(List.of("x")))).isInstanceOf(InProgress.class);
    }

    @Test
    void cancelledAddIsReportedOnlyAfterItsLearnerIsRemoved() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));

        AdminResponse early = rig.repeats(100, new RemoveMembers(List.of("c")));
        rig.acks("a", "b");
        rig.repeats(100, new RemoveMembers(List.of("c")));
        boolean told = rig.responses().stream().anyMatch(Declined.class::isInstance);
        rig.acks("a", "b");

        assertThat(early).as("the learner is not committed yet").isInstanceOf(InProgress.class);
        assertThat(told).isFalse();
        assertThat(rig.responses()).endsWith(new Declined("The change was canceled by the request to remove c."));
        assertThat(rig.inForce()).isEqualTo(THREE);
    }

    @Test
    void changeCannotBeCancelledOnceTheConfigurationIsJoint() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));
        for (int i = 0; i < 10 && !rig.inForce().joint(); i++) {
            rig.acks(i % 2 == 0 ? "a" : "c");
        }
        assertThat(rig.inForce().joint()).isTrue();

        AdminResponse late = rig.orders(new RemoveMembers(List.of("c")));
        for (int i = 0; i < 4; i++) {
            rig.acks("a", "c");
        }

        assertThat(late)
                .isInstanceOfSatisfying(
                        Declined.class,
                        declined -> assertThat(declined.why()).endsWith("has not completed. Retry when it has."));
        assertThat(rig.responses()).endsWith(new Completed(members("a", "b", "c", "l")));
    }

    @Test
    void silentLearnerIsRemovedAndTheAddIsDeclinedOnceThatCommits() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));

        rig.passes(Logs.T.multipliedBy(19), () -> rig.acks("a", "b"));
        Members waiting = rig.inForce();
        rig.passes(Logs.T.multipliedBy(2));
        Members undone = rig.inForce();
        boolean early = rig.responses().stream().anyMatch(Declined.class::isInstance);
        rig.acks("a");

        assertThat(waiting.learners()).containsExactly(peer("c"));
        assertThat(undone).isEqualTo(THREE);
        assertThat(early).isFalse();
        assertThat(rig.responses().get(rig.responses().size() - 1))
                .isInstanceOfSatisfying(
                        Declined.class, declined -> assertThat(declined.why()).contains("has not answered for 10."));
    }

    @Test
    void learnerThatPullsASnapshotForMinutesIsNotAbandoned() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));
        rig.acks("a", "b");

        rig.passes(Duration.ofMinutes(3), () -> {
            rig.acks("a", "b");
            rig.perform(rig.log.pulled(peer("c"), 1, 0, rig.now));
        });

        assertThat(rig.inForce().learners()).containsExactly(peer("c"));
        assertThat(rig.responses()).noneMatch(Declined.class::isInstance);
    }

    @Test
    void learnerThatNeedsOneSlowDownloadAfterAnotherIsDropped() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));
        rig.acks("a", "b");

        for (long step = 0; step < 5 * (LearnerCatchUp.REPEATS_MAX + 1); step++) {
            assertThat(step > 5 * LearnerCatchUp.REPEATS_MAX
                            || rig.inForce().learners().size() == 1)
                    .isTrue();
            rig.perform(rig.log.propose(Logs.GATEWAY, propose(step + 1, 1_000, step + 1), rig.moment()));
            rig.perform(rig.log.flush(rig.now));
            rig.perform(rig.log.pulled(peer("c"), 1 + step / 5, step % 5 / 4.0, rig.now));
            rig.passes(Logs.T, () -> rig.acks("a", "b"));
        }

        assertThat(rig.inForce()).isEqualTo(THREE);
        assertThat(rig.responses().get(rig.responses().size() - 1))
                .isInstanceOfSatisfying(
                        Declined.class, declined -> assertThat(declined.why()).startsWith("c cannot keep up"));
    }

    /** Thesis 4.2.1: "If the last round lasts less than an election timeout, then the leader adds the new server". */
    @Test
    void aLearnerIsPromotedOnlyAfterARoundThatWasShort() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));
        rig.acks("a", "b");

        rig.passes(Logs.T.multipliedBy(2), () -> rig.acks("a", "b"));
        rig.perform(rig.log.propose(Logs.GATEWAY, propose(1, 8, 1), rig.moment()));
        long target = rig.log.last().index();
        rig.perform(rig.log.flush(rig.now));
        rig.perform(rig.log.receive(peer("c"), new Matched(5, 1, target), rig.now));
        Members afterALongRound = rig.inForce();
        rig.passes(Logs.T.dividedBy(2), () -> rig.acks("a", "b"));
        rig.acks("c");

        assertThat(afterALongRound.joint()).isFalse();
        assertThat(rig.inForce().joint()).isTrue();
    }

    @Test
    void aLearnerAsSlowAsTheVotersIsPromotedUnderLoad() {
        assertThat(isPromotedOnSlowDisks(Logs.T.dividedBy(2))).isTrue();
    }

    @Test
    void aLearnerThatTrailsSlowVotersByATimeoutIsNotPromoted() {
        assertThat(isPromotedOnSlowDisks(Logs.T)).isFalse();
    }

    /** The voters store each entry after 2 T, and the learner later. By then, the log has always grown. */
    private static boolean isPromotedOnSlowDisks(Duration learnerLag) {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        rig.met(peer("c"));
        rig.acks("a", "b");
        for (int round = 1; round <= 3; round++) {
            long stored = rig.log.last().index();
            rig.passes(Logs.T.multipliedBy(2));
            rig.acks("a", "b");
            rig.passes(learnerLag);
            rig.perform(rig.log.propose(Logs.GATEWAY, propose(round, 8, round), rig.moment()));
            rig.perform(rig.log.flush(rig.now));
            rig.perform(rig.log.receive(peer("c"), new Matched(5, round, stored), rig.now));
        }
        return rig.inForce().votes(peer("c"));
    }

    @Test
    void aLearnerNeverCounts() {
        ChangeRig rig = ChangeRig.leading(members("a", "l"));
        rig.orders(ADD_C);
        rig.met(peer("c"));
        long learners = rig.log.last().index();

        rig.acks("c");
        long byLearner = rig.log.commit();
        rig.acks("a");

        assertThat(byLearner).isLessThan(learners);
        assertThat(rig.log.commit()).isGreaterThanOrEqualTo(learners);
    }

    /** §6: "Agreement ... requires separate majorities from both the old and new configurations." */
    @Test
    void jointConfigurationNeedsBothMajoritiesAndTheFinalOneOnlyTheNew() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new SetMembers(List.of("l", "c", "d")));
        rig.met(peer("c"));
        rig.met(peer("d"));
        rig.acks("a", "b");
        rig.acks("c", "d");
        Members joint = rig.inForce();
        long index = rig.log.last().index();

        rig.acks("c", "d");
        long byTheNew = rig.log.commit();
        rig.acks("a");
        long byBoth = rig.log.commit();
        Members last = rig.inForce();
        rig.acks("a", "b");
        long byTheOld = rig.log.commit();
        rig.acks("c");

        assertThat(joint.joint()).isTrue();
        assertThat(byTheNew).isLessThan(index);
        assertThat(byBoth).isEqualTo(index);
        assertThat(last).isEqualTo(members("c", "d", "l"));
        assertThat(byTheOld).isEqualTo(index);
        assertThat(rig.log.commit()).isEqualTo(index + 1);
    }

    @Test
    void newLeaderCompletesAJointConfigurationOnceItsNoOpIsCommitted() {
        Members joint = with(members("a", "l", "z"), THREE.voters());
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(joint));

        List<Members> before = rig.history();
        AdminResponse meanwhile = rig.orders(ADD_C);
        rig.acks("a");
        Members after = rig.inForce();
        AdminResponse later = rig.orders(ADD_C);

        assertThat(before).containsExactly(joint);
        assertThat(meanwhile).isInstanceOf(InProgress.class);
        assertThat(after).isEqualTo(members("a", "l", "z"));
        assertThat(later)
                .isInstanceOfSatisfying(
                        InProgress.class,
                        underway -> assertThat(underway.how()).startsWith("Another change must finish first"));
    }

    /** The bug of 2015 again: even with the joint configuration committed, a leader must first commit its own no-op. */
    @Test
    void newLeaderWaitsForItsNoOpEvenIfTheJointConfigurationIsCommitted() {
        Members joint = with(members("a", "l", "z"), THREE.voters());
        ReplicatedLog log = Logs.closed("l", THREE, List.of());
        log.fence(4, 1, 0);
        log.receive(peer("a"), Logs.append(4, 1, EntryId.NONE, left(joint), 1), 0);
        log.fence(5, 2, 0);

        log.lead(5, new Moment(0, 0));
        log.receive(peer("a"), new Matched(5, 1, 2), Logs.T.toNanos());

        assertThat(log.commit()).isEqualTo(1);
        assertThat(log.last()).isEqualTo(Logs.id(2, 5));
        assertThat(log.members().inForce().bare()).isEqualTo(joint);
        log.receive(peer("b"), new Matched(5, 1, 2), Logs.T.toNanos());
        log.receive(peer("z"), new Matched(5, 1, 2), Logs.T.toNanos());
        assertThat(log.members().inForce().bare()).isEqualTo(members("a", "l", "z"));
    }

    @Test
    void newLeaderKeepsLearnersAndARepeatedRequestPromotesThem() {
        Members learning = with(THREE, List.of(), "c");
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(learning));
        rig.acks("a", "b");
        rig.passes(Logs.T.multipliedBy(30), () -> rig.acks("a", "b"));
        List<Members> left = rig.history();

        rig.orders(ADD_C);
        rig.met(peer("c"));
        List<Members> known = rig.history();
        rig.acks("c");

        assertThat(left).containsExactly(learning);
        assertThat(known).as("it is a learner already").containsExactly(learning);
        assertThat(rig.inForce().joint()).isTrue();
    }

    @Test
    void learnerOfAQuiescentGroupIsPromoted() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(with(THREE, List.of(), "c")));
        quiesced(rig);
        rig.passes(Logs.T.multipliedBy(30));

        rig.orders(ADD_C);
        rig.met(peer("c"));

        assertThat(rig.inForce().joint()).isTrue();
    }

    /** Election wakes the group then, and from there on its silence counts. */
    @Test
    void learnerThatDiesDuringQuiescenceIsNotPromoted() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(with(THREE, List.of(), "c")));
        quiesced(rig);
        rig.passes(Logs.T.multipliedBy(30));
        rig.perform(rig.log.doze(false, rig.now));
        rig.passes(Logs.T.multipliedBy(5), () -> rig.acks("a", "b"));

        rig.orders(ADD_C);
        rig.met(peer("c"));
        Members early = rig.inForce();
        rig.passes(Logs.T.multipliedBy(21), () -> rig.acks("a", "b"));

        assertThat(early).isEqualTo(with(THREE, List.of(), "c"));
        assertThat(rig.responses().get(rig.responses().size() - 1))
                .isInstanceOfSatisfying(
                        Declined.class, declined -> assertThat(declined.why()).contains("c#", "has not answered for"));
    }

    /** Makes the group quiescent: all members hold the log and know the commit index. */
    private static void quiesced(ChangeRig rig) {
        rig.acks("a", "b", "c");
        rig.passes(Logs.T, () -> rig.acks("a", "b", "c"));
        rig.acks("a", "b", "c");
        rig.perform(rig.log.doze(true, rig.now));
    }

    @Test
    void newIncarnationReplacesALeftoverLearnerOfTheSameNode() {
        Members learning = with(THREE, List.of(), "c");
        Peer wiped = new Peer("c", new UUID(9, 9));
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(learning));
        rig.acks("a", "b");

        rig.orders(ADD_C);
        rig.met(wiped);

        assertThat(rig.inForce()).isEqualTo(new Members(THREE.voters(), List.of(), List.of(wiped)));
    }

    @Test
    void aLearnerIsRemovedWithoutJointMembers() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(with(THREE, List.of(), "c")));
        rig.acks("a", "b");

        rig.orders(new RemoveMembers(List.of("c")));
        Members last = rig.inForce();
        rig.acks("a");

        assertThat(last).isEqualTo(THREE);
        assertThat(rig.responses()).endsWith(new Completed(THREE));
    }

    /** §6: "the leader ... replicates log entries but does not count itself in majorities". */
    @Test
    void removedLeaderDoesNotCountItselfAndTransfersOnceItsRemovalCommits() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new RemoveMembers(List.of("l")));
        rig.acks("a", "b");
        Members last = rig.inForce();
        long index = rig.log.last().index();

        rig.acks("a");
        long byHalf = rig.log.commit();
        List<Effect.HandOver> early = all(rig.effects, Effect.HandOver.class);
        rig.effects.clear();
        rig.acks("b");

        assertThat(last).isEqualTo(members("a", "b"));
        assertThat(byHalf).isEqualTo(index - 1);
        assertThat(early).isEmpty();
        assertThat(rig.log.commit()).isEqualTo(index);
        assertThat(rig.responses()).endsWith(new Completed(members("a", "b")));
        assertThat(all(rig.effects, Effect.HandOver.class)).containsExactly(HANDS_OVER);
        assertThat(all(rig.effects, Effect.SteppedDown.class)).isEmpty();
        assertThat(Logs.sent(rig.effects, "a", AppendEntries.class))
                .as("told the commit before the leader ends")
                .anyMatch(append -> append.commit() == index);
        rig.acks("a", "b");
        assertThat(all(rig.effects, Effect.HandOver.class)).as("once").hasSize(1);
        rig.passes(Logs.T.multipliedBy(3));
        assertThat(all(rig.effects, Effect.SteppedDown.class))
                .as("nobody took over")
                .containsExactly(new Effect.SteppedDown(5));
    }

    @Test
    void newLeaderOutsideTheConfigurationCommitsItAndTransfersLeadership() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, left(members("c", "d", "e")));

        rig.acks("c");
        List<Effect.HandOver> early = all(rig.effects, Effect.HandOver.class);
        rig.acks("d");

        assertThat(early).isEmpty();
        assertThat(all(rig.effects, Effect.HandOver.class)).containsExactly(HANDS_OVER);
        assertThat(rig.log.members().whyOutside()).contains("was removed from the group at index 1");
    }

    @Test
    void removedVoterIsNotCountedButReceivesEntriesUntilItLearnsOfTheCommit() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new RemoveMembers(List.of("b")));
        rig.acks("a");
        long index = rig.log.last().index();
        Members last = rig.inForce();

        rig.acks("b");
        long byTheRemoved = rig.log.commit();
        rig.acks("a");
        rig.effects.clear();
        rig.passes(Duration.ofMillis(20));
        boolean told =
                Logs.sent(rig.effects, "b", AppendEntries.class).stream().anyMatch(append -> append.commit() == index);
        rig.acks("b");
        rig.effects.clear();
        rig.passes(Logs.T.multipliedBy(5), () -> rig.acks("a"));

        assertThat(last).isEqualTo(members("a", "l"));
        assertThat(byTheRemoved).isLessThan(index);
        assertThat(told).isTrue();
        assertThat(rig.spokenTo()).containsExactly("a");
    }

    /** A restart loses the commit index, and the configuration at the base may not include the removed node. */
    @Test
    void newLeaderReplicatesToTheLastRemovedNodeEvenIfItWasNoInitialMember() {
        Members joint = new Members(members("a", "l").voters(), THREE.voters(), List.of());
        List<Entry> changes = new ArrayList<>();
        for (Members next : List.of(THREE, joint, members("a", "l"))) {
            changes.add(new Entry(Logs.id(changes.size() + 1, 4), 0, new MembersSet(next)));
        }

        ChangeRig rig = ChangeRig.fresh(Logs.settings(), members("a", "l"), changes);

        assertThat(rig.spokenTo()).containsExactly("a", "b");
    }

    @Test
    void leaderStopsReplicatingToASilentRemovedNode() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new RemoveMembers(List.of("b")));
        rig.acks("a");
        rig.acks("a");

        rig.passes(Logs.T.multipliedBy(9), () -> rig.acks("a"));
        boolean waitedFor = rig.spokenTo().contains("b");
        rig.passes(Logs.T.multipliedBy(2), () -> rig.acks("a"));
        rig.effects.clear();
        rig.passes(Logs.T.multipliedBy(5), () -> rig.acks("a"));

        assertThat(waitedFor).isTrue();
        assertThat(rig.spokenTo()).containsExactly("a");
    }

    @Test
    void quiescentPeriodsDoNotKeepASilentRemovedNode() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new RemoveMembers(List.of("b")));
        rig.acks("a");
        rig.acks("a");

        rig.passes(Logs.T.multipliedBy(11), () -> {
            rig.perform(rig.log.doze(true, rig.now));
            rig.perform(rig.log.doze(false, rig.now));
            rig.acks("a");
        });
        rig.effects.clear();
        rig.passes(Logs.T.multipliedBy(5), () -> rig.acks("a"));

        assertThat(rig.spokenTo()).containsExactly("a");
    }

    @Test
    void replaceSwapsAWipedVoterForItsNewIncarnation() {
        Peer wiped = new Peer("b", new UUID(9, 9));
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new ReplaceMember("b"));
        rig.met(wiped);
        Members learning = rig.inForce();

        rig.acks("a");
        rig.ack(wiped);
        Members joint = rig.inForce();
        for (int i = 0; i < 2; i++) {
            rig.acks("a");
            rig.ack(wiped);
        }

        Members last = Members.voting(List.of(peer("a"), wiped, L));
        assertThat(learning).isEqualTo(new Members(THREE.voters(), List.of(), List.of(wiped)));
        assertThat(joint).isEqualTo(new Members(last.voters(), THREE.voters(), List.of()));
        assertThat(rig.inForce()).isEqualTo(last);
        assertThat(rig.responses()).endsWith(new Completed(last));
        assertThat(all(rig.effects, Effect.Warn.class))
                .as("nobody is taken for damaged")
                .isEmpty();
    }

    @Test
    void replaceChangesNothingIfTheVoterStillHasItsDisk() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new ReplaceMember("b"));

        rig.met(peer("b"));
        rig.acks("a");

        assertThat(rig.responses()).endsWith(new Completed(THREE));
        assertThat(rig.history()).containsExactly(THREE);
    }

    @Test
    void automaticReplacementStartsOnlyOnceTheOldIncarnationIsSilent() {
        Peer wiped = new Peer("b", new UUID(9, 9));
        LogSettings automatic = new LogSettings(Logs.T, 64 << 20, 1 << 20, true);
        ChangeRig rig = ChangeRig.leading(automatic, THREE);
        ChangeRig manual = ChangeRig.leading(THREE);

        rig.passes(Logs.T.multipliedBy(9), () -> rig.acks("a"));
        rig.met(wiped);
        List<Members> early = rig.history();
        rig.passes(Logs.T.multipliedBy(3), () -> rig.acks("a"));
        rig.met(wiped);
        manual.passes(Logs.T.multipliedBy(12), () -> manual.acks("a"));
        manual.met(wiped);

        assertThat(early).isEmpty();
        assertThat(all(rig.effects, Effect.Identify.class)).contains(new Effect.Identify("b"));
        assertThat(rig.inForce().learners()).containsExactly(wiped);
        assertThat(manual.history()).isEmpty();
    }

    @Test
    void triesToReplaceALostDiskAtMostOnceInTwentyTimeouts() {
        Peer wiped = new Peer("b", new UUID(9, 9));
        Peer again = new Peer("b", new UUID(10, 10));
        LogSettings automatic = new LogSettings(Logs.T, 64 << 20, 1 << 20, true);
        ChangeRig rig = ChangeRig.leading(automatic, THREE);
        rig.passes(Logs.T.multipliedBy(11), () -> rig.acks("a"));
        rig.met(wiped);
        for (int i = 0; i < 3; i++) {
            rig.acks("a");
            rig.ack(wiped);
        }
        Members replaced = rig.inForce();

        rig.passes(Logs.T.multipliedBy(15), () -> rig.acks("a"));
        rig.met(again);
        Members tooSoon = rig.inForce();
        rig.passes(Logs.T.multipliedBy(6), () -> rig.acks("a"));
        rig.met(again);

        assertThat(replaced).isEqualTo(Members.voting(List.of(peer("a"), wiped, L)));
        assertThat(tooSoon).as("silent for 15 T, and replaced 15 T ago").isEqualTo(replaced);
        assertThat(rig.inForce().learners()).containsExactly(again);
    }

    @Test
    void invitesALearnerUntilItAnswers() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(ADD_C);
        List<Effect.Invite> early = all(rig.effects, Effect.Invite.class);
        rig.met(peer("c"));

        rig.passes(Logs.T.multipliedBy(2), () -> rig.acks("a", "b"));
        List<Effect.Invite> invited = all(rig.effects, Effect.Invite.class);
        rig.acks("c");
        rig.effects.clear();
        rig.passes(Logs.T.multipliedBy(2), () -> rig.acks("a", "b", "c"));

        assertThat(early).isEmpty();
        assertThat(invited).hasSizeGreaterThanOrEqualTo(3).containsOnly(new Effect.Invite(peer("c")));
        assertThat(all(rig.effects, Effect.Invite.class)).isEmpty();
    }

    @Test
    void configurationEntriesBypassTheLogSizeLimit() {
        ChangeRig rig = ChangeRig.leading(new LogSettings(Logs.T, 100, 0), THREE);
        rig.perform(rig.log.propose(Logs.GATEWAY, propose(1, 200, 1), rig.moment()));

        rig.orders(new RemoveMembers(List.of("b")));

        assertThat(rig.inForce().joint()).isTrue();
    }

    @Test
    void statusDescribesWhatEachStageOfAChangeWaitsFor() {
        ChangeRig rig = ChangeRig.leading(THREE);

        rig.orders(ADD_C);
        String asking = rig.log.members().change();
        rig.met(peer("c"));
        String pending = rig.log.members().change();
        rig.acks("a", "b");
        String catching = rig.log.members().change();
        rig.acks("c");
        String joint = rig.log.members().change();

        assertThat(asking).isEqualTo("To add c: Waiting for a reply from c, which must start this group.");
        assertThat(pending).isEqualTo("To add c: Waiting for a majority of the members (a, b, l) to store index 2.");
        assertThat(catching).contains("Waiting for the learners to catch up: c#", "is invited");
        assertThat(joint).contains("a majority of the new members (a, b, c, l) and a majority of the old (a, b, l)");
    }
}
