package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.answers;
import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.admin.AdminRequest.RemoveMembers;
import io.murmuration.core.model.admin.AdminRequest.ReplaceMember;
import io.murmuration.core.model.admin.AdminRequest.SetMembers;
import io.murmuration.core.model.admin.AdminResponse;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests membership changes (§6) that are interrupted by a new leader, an earlier incarnation or a failing follower. */
class LogChangeStoriesTest {
    private static final Members THREE = members("a", "b", "l");
    private static final Peer WIPED = new Peer("b", new UUID(9, 9));

    private static Members learning(Peer learner) {
        return new Members(THREE.voters(), List.of(), List.of(learner));
    }

    /** An earlier leader added it automatically, so no client repeats the request. */
    @Test
    void newLeaderResumesAnAutomaticReplacementOfALostDisk() {
        LogSettings automatic = new LogSettings(Logs.T, 64 << 20, 1 << 20, true);
        ChangeRig rig = ChangeRig.fresh(automatic, THREE, ChangeRig.left(learning(WIPED)));
        ChangeRig manual = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(learning(WIPED)));

        for (ChangeRig each : List.of(rig, manual)) {
            each.passes(Logs.T.multipliedBy(9), () -> {
                each.acks("a");
                each.ack(WIPED);
            });
        }
        assertThat(rig.inForce()).as("b may be back").isEqualTo(learning(WIPED));
        for (ChangeRig each : List.of(rig, manual)) {
            each.passes(Logs.T.multipliedBy(5), () -> {
                each.acks("a");
                each.ack(WIPED);
            });
        }

        assertThat(rig.inForce().voters()).contains(WIPED).doesNotContain(peer("b"));
        assertThat(manual.inForce()).isEqualTo(learning(WIPED));
    }

    @Test
    void voterIsNotReplacedAutomaticallyWhileItsOldIncarnationAnswers() {
        LogSettings automatic = new LogSettings(Logs.T, 64 << 20, 1 << 20, true);
        ChangeRig rig = ChangeRig.fresh(automatic, THREE, ChangeRig.left(learning(WIPED)));

        rig.passes(Logs.T.multipliedBy(15), () -> {
            rig.acks("a", "b");
            rig.ack(WIPED);
        });

        assertThat(rig.inForce()).isEqualTo(learning(WIPED));
    }

    /** Two new members must be caught up at the same time, because the joint configuration waits for both. */
    @Test
    void promotionWaitsUntilAllLearnersAreCaughtUpAtTheSameTime() {
        ChangeRig rig = ChangeRig.leading(members("l"));
        rig.orders(new SetMembers(List.of("c", "d")));
        rig.met(peer("c"));
        rig.met(peer("d"));
        rig.acks("c");
        rig.perform(rig.log.propose(Logs.GATEWAY, Logs.propose(1, 8, 1), rig.moment()));
        rig.perform(rig.log.flush(rig.now));

        rig.passes(Logs.T.multipliedBy(3).dividedBy(4));
        rig.acks("d");
        Members withOneFallen = rig.inForce();
        rig.acks("c", "d");
        rig.passes(Logs.T.dividedBy(4), () -> rig.acks("c", "d"));

        assertThat(withOneFallen.joint()).isFalse();
        assertThat(rig.inForce().voters()).containsExactly(peer("c"), peer("d"));
    }

    /** The request to replace it arrived while it was alive and leading, so its name resolves to itself. */
    @Test
    void leaderSendsNothingToAnotherIncarnationOfItsOwnNode() {
        Peer other = new Peer("l", new UUID(8, 8));
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(learning(other)));

        rig.acks("a", "b");
        rig.passes(Logs.T.multipliedBy(3), () -> rig.acks("a", "b"));

        assertThat(rig.spokenTo()).containsExactly("a", "b");
    }

    /** "Overloaded" must not persist because of a member that was removed for being slow. */
    @Test
    void removedMemberDoesNotBlockLogCompaction() {
        ChangeRig rig = ChangeRig.leading(new LogSettings(Logs.T, 64 << 20, 0, false), THREE);
        rig.perform(rig.log.pulled(peer("b"), 1, 0, rig.now));
        rig.orders(new RemoveMembers(List.of("b")));
        rig.acks("a");
        rig.acks("a");
        long last = rig.log.commit();
        rig.perform(rig.log.pulled(peer("b"), 1, 0, rig.now));
        rig.perform(rig.log.applied(last));

        rig.perform(rig.log.compact(held(last), rig.now));

        assertThat(rig.inForce()).isEqualTo(members("a", "l"));
        assertThat(rig.log.base().index()).isEqualTo(last);
    }

    /** A node removed early knows only nodes that were removed later, so each redirects to the voters that it knows. */
    @Test
    void removedNodeRedirectsClientsToEachKnownVoterInTurn() {
        ReplicatedLog removed = Logs.closed("x", members("a", "b"), List.of());
        removed.fence(7, 1, 0);
        ReplicatedLog voter = Logs.closed("a", members("a", "b"), List.of());
        voter.fence(7, 1, 0);

        Set<String> hints = new TreeSet<>();
        for (long id = 1; id <= 2; id++) {
            hints.add(hint(removed, id));
        }

        assertThat(hints).containsExactly("a", "b");
        assertThat(hint(voter, 1)).isEqualTo("nobody");
    }

    /** That node may be gone, and a removed node is not told who leads now. */
    @Test
    void removedNodeDoesNotRedirectClientsToItsLastLeader() {
        ReplicatedLog removed = Logs.closed("x", members("a", "b"), List.of());
        removed.fence(7, 1, 0);
        removed.follow(7, "l");

        assertThat(List.of(hint(removed, 1), hint(removed, 2))).containsExactlyInAnyOrder("a", "b");
    }

    private static String hint(ReplicatedLog log, long id) {
        List<ClientRpc> answers = answers(log.readIndex(Logs.GATEWAY, new ClientRpc.ReadIndex(Logs.GATEWAY_ID, id), 0));
        String leader = ((ClientRpc.ReadRefused) answers.get(0)).leader();
        return leader == null ? "nobody" : leader;
    }

    /** "Replace b" was requested too early: its old disk returns and a dies, so the group needs b. */
    @Test
    void oldIncarnationCountsTowardsCommitWhileItsReplacementIsALearner() {
        ChangeRig rig = ChangeRig.leading(THREE);
        rig.orders(new ReplaceMember("b"));
        rig.met(WIPED);
        long index = rig.log.last().index();

        rig.ack(peer("b"));

        assertThat(rig.inForce()).isEqualTo(learning(WIPED));
        assertThat(rig.log.commit()).isEqualTo(index);
    }

    @Test
    void newLeaderReplicatesToTheOldIncarnationOfAVoterBeingReplaced() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(learning(WIPED)));
        ChangeRig settled = ChangeRig.fresh(Logs.settings(), learning(WIPED), List.of());

        rig.passes(Logs.T, () -> rig.ack(peer("b")));
        settled.passes(Logs.T, () -> settled.ack(peer("b")));

        assertThat(rig.log.commit()).isEqualTo(rig.log.last().index());
        assertThat(settled.log.commit()).isEqualTo(settled.log.last().index());
    }

    /** Both incarnations share one name, so a message reaches whichever is running. */
    @Test
    void replyToAnAppendThatWasMeantForAnotherIncarnationIsIgnored() {
        ChangeRig rig = ChangeRig.fresh(Logs.settings(), THREE, ChangeRig.left(learning(WIPED)));
        List<Long> numbers = Logs.sent(rig.effects, "b", LogRpc.AppendEntries.class).stream()
                .map(LogRpc.AppendEntries::sequence)
                .toList();
        long toTheOne = numbers.get(0);
        long toTheOther = numbers.get(1);
        rig.effects.clear();

        List<Peer> lives = List.of(peer("b"), WIPED).stream().sorted().toList();
        rig.perform(rig.log.receive(lives.get(0), new LogRpc.Mismatched(5, toTheOther, EntryId.NONE), rig.now));
        rig.perform(rig.log.receive(lives.get(1), new LogRpc.Mismatched(5, toTheOne, EntryId.NONE), rig.now));
        boolean byOthers =
                !Logs.sent(rig.effects, "b", LogRpc.AppendEntries.class).isEmpty();
        rig.perform(rig.log.receive(lives.get(0), new LogRpc.Mismatched(5, toTheOne, EntryId.NONE), rig.now));

        assertThat(byOthers).isFalse();
        assertThat(Logs.sent(rig.effects, "b", LogRpc.AppendEntries.class)).hasSize(1);
    }

    /** Three of five are left: a configuration with a majority of dead nodes would stall the group. */
    @Test
    void changeIsDeclinedIfAMajorityOfTheNewVotersIsUnreachable() {
        ChangeRig rig = fiveOfWhomTwoAreSilent();

        AdminResponse first = rig.orders(new RemoveMembers(List.of("a", "b")));
        rig.passes(Logs.T.multipliedBy(5), () -> rig.acks("a", "b"));

        assertThat(first)
                .isEqualTo(new AdminResponse.InProgress(
                        "Waiting for a majority of the new voters to answer; unreachable: c, d."));
        String why = "The new voters would be c, d, l, but these are unreachable: c, d. The group would have no quorum."
                + " Start them or choose other nodes, then retry.";
        assertThat(rig.responses()).endsWith(new AdminResponse.Declined(why));
        assertThat(rig.history()).isEmpty();
    }

    @Test
    void changeProceedsIfAMajorityOfTheNewVotersAnswersInTime() {
        ChangeRig rig = fiveOfWhomTwoAreSilent();
        rig.orders(new RemoveMembers(List.of("a", "b")));

        rig.passes(Logs.T.multipliedBy(2), () -> rig.acks("a", "b", "c"));

        assertThat(rig.inForce()).isEqualTo(members("c", "d", "l"));
    }

    /** A quiescent group sends no requests, and Election would have been notified of a node that is down. */
    @Test
    void quiescentVotersCountAsReachableForAMembershipChange() {
        ChangeRig rig = ChangeRig.leading(members("a", "b", "l"));
        rig.perform(rig.log.doze(true, rig.now));
        rig.passes(Logs.T.multipliedBy(20), () -> {});

        assertThat(rig.orders(new RemoveMembers(List.of("b")))).isNotInstanceOf(AdminResponse.Declined.class);
        assertThat(rig.history()).isNotEmpty();
        assertThat(rig.effects.stream().filter(Effect.LogPulse.class::isInstance))
                .as("Election is told that something goes on")
                .hasSize(1);
    }

    @Test
    void deadVotersCanBeRemovedWhileAMajorityIsAlive() {
        ChangeRig rig = fiveOfWhomTwoAreSilent();

        rig.orders(new RemoveMembers(List.of("c", "d")));
        rig.acks("a", "b");
        rig.acks("a", "b");

        assertThat(rig.inForce()).isEqualTo(THREE);
        assertThat(rig.responses()).endsWith(new AdminResponse.Completed(THREE));
    }

    private static ChangeRig fiveOfWhomTwoAreSilent() {
        ChangeRig rig = ChangeRig.leading(members("a", "b", "c", "d", "l"));
        rig.passes(Logs.T.multipliedBy(5), () -> rig.acks("a", "b"));
        return rig;
    }

    private static SnapshotRpc.Held held(long index) {
        SnapshotRpc.SnapshotId id = new SnapshotRpc.SnapshotId(peer("l"), index, 7);
        return new SnapshotRpc.Held(id, new EntryId(index, 5), 100);
    }
}
