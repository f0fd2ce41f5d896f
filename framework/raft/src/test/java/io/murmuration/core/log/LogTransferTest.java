package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.all;
import static io.murmuration.core.log.Logs.answers;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.leader;
import static io.murmuration.core.log.Logs.one;
import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.propose;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Control;
import io.murmuration.core.model.ClientRpc.ControlReply;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Refused;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.HandOverStep;
import io.murmuration.core.model.LogRpc.Matched;
import io.murmuration.core.model.LogRpc.Mismatched;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.OrderId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.admin.AdminResponse;
import io.murmuration.core.model.admin.Ticket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests leadership transfer (thesis 3.10) in a group with leader l and followers a and b. */
class LogTransferTest {
    private static final Moment START = new Moment(0, 1_000);
    private static final long T = Logs.T.toNanos();
    private static final Effect.HandOver GIVEN_UP = new Effect.HandOver(3, new HandOverStep.GivenUp());

    private final ReplicatedLog log = leader(3, List.of(), new ArrayList<>());
    private long orders;

    private List<Effect> ordered(String to) {
        return Logs.ordered(log, ++orders, new AdminRequest.TransferLeadership(to), START);
    }

    private List<Effect> chosen(String to) {
        return log.handOver(3, new HandOverStep.Chosen(peer(to)), 0);
    }

    /** The no-op is committed, and a, not b, holds it. */
    private void committed() {
        log.written(1, 0);
        log.receive(peer("a"), new Matched(3, 1, 1), 0);
    }

    private List<Effect> flushed(long batch, long... sequences) {
        List<Effect> effects = new ArrayList<>(log.propose(Logs.GATEWAY, propose(batch, 8, sequences), START));
        effects.addAll(log.flush(0));
        return effects;
    }

    private static AdminResponse response(List<Effect> effects) {
        List<AdminResponse> responses = answers(effects).stream()
                .filter(ControlReply.class::isInstance)
                .map(answer -> ((ControlReply) answer).response())
                .toList();
        assertThat(responses).as("rulings in %s", effects).hasSize(1);
        return responses.get(0);
    }

    private static Effect.HandOver level(String to) {
        return new Effect.HandOver(3, new HandOverStep.Level(peer(to)));
    }

    @Test
    void transferRequestAsksElectionToChooseTheTarget() {
        committed();

        List<Effect> effects = ordered("a");

        assertThat(one(effects, Effect.HandOver.class)).isEqualTo(new Effect.HandOver(3, new HandOverStep.Wanted("a")));
        assertThat(response(effects)).isInstanceOf(AdminResponse.InProgress.class);
    }

    @Test
    void transferToTheLeaderItselfCompletesOnceTheRequestIsCommitted() {
        committed();

        AdminResponse given = response(ordered("l"));
        log.written(2, 0);
        List<Effect> after = log.receive(peer("a"), new Matched(3, 2, 2), 0);

        assertThat(given).isInstanceOf(AdminResponse.InProgress.class);
        assertThat(log.members().inForce().orders()).containsExactly(new OrderId(Logs.GATEWAY_ID, 1));
        assertThat(response(after)).isEqualTo(new AdminResponse.Completed(Logs.members("a", "b", "l")));
    }

    @Test
    void transferThatReachesItsTargetBeforeTheFirstCommitCompletesWithoutARetry() {
        assertThat(response(ordered("l"))).isInstanceOf(AdminResponse.InProgress.class);
        committed();
        assertThat(log.members().inForce().orders()).containsExactly(new OrderId(Logs.GATEWAY_ID, 1));
        ordered("a");
        chosen("a");
        log.written(2, 0);

        assertThat(response(log.receive(peer("a"), new Matched(3, 2, 2), 0)))
                .isInstanceOf(AdminResponse.Completed.class);
    }

    @Test
    void transferThatHasElectedThisLeaderCompletesAlthoughTheNextHasBegun() {
        AdminRequest request = new AdminRequest.TransferLeadership("l");
        committed();
        ordered("a");
        chosen("a");

        Ticket ticket = Logs.ticket(
                log.control(Logs.GATEWAY, new Control(Logs.GATEWAY_ID, 9, request, 10_000, new Ticket(2, 1)), START));
        List<Effect> effects =
                log.control(Logs.GATEWAY, new Control(Logs.GATEWAY_ID, 9, request, 10_000, ticket), START);

        assertThat(response(effects)).isEqualTo(new AdminResponse.Completed(Logs.members("a", "b", "l")));
        assertThat(all(effects, Effect.Write.class)).isEmpty();
    }

    /** A partitioned leader commits nothing, and another node may lead by now. */
    @Test
    void partitionedLeaderDoesNotCompleteATransferToItself() {
        committed();

        AdminResponse first = response(ordered("l"));
        log.written(2, 0);
        AdminResponse again = response(Logs.ordered(log, 1, new AdminRequest.TransferLeadership("l"), START));

        assertThat(first).isInstanceOf(AdminResponse.InProgress.class);
        assertThat(again).isInstanceOf(AdminResponse.InProgress.class);
    }

    @Test
    void transferToTheLeaderItselfIsDeclinedDuringAnotherTransfer() {
        committed();
        ordered("a");

        assertThat(response(ordered("l"))).isInstanceOf(AdminResponse.Declined.class);
    }

    @Test
    void waitsForATargetThatMakesProgressButForThreeTimeoutsAtMost() {
        committed();
        flushed(1, 1, 2, 3, 4);
        chosen("a");

        for (int step = 1; step <= 3; step++) {
            long now = step * (T - 1);
            log.receive(peer("a"), new Matched(3, 2, 1 + step), now);
            assertThat(log.wake(now + 2)).doesNotContain(GIVEN_UP);
        }

        assertThat(log.wake(3 * T)).contains(GIVEN_UP);
    }

    /** It was in flight when the transfer was abandoned, and the requester has been notified of that. */
    @Test
    void lateDuplicateOfAFailedTransferStartsNoTransfer() {
        committed();
        ordered("a");
        AdminResponse failed = response(log.wake(T));

        List<Effect> late = Logs.ordered(log, 1, new AdminRequest.TransferLeadership("a"), START);

        assertThat(late).hasSize(1);
        assertThat(response(late)).isEqualTo(failed);
    }

    @Test
    void transferToANonVoterIsDeclined() {
        Members withLearner = new Members(
                Logs.working("a", "l").voters(), Logs.working("a", "b", "l").voters(), List.of(peer("z")));
        ReplicatedLog other = Logs.closed("l", withLearner, List.of());
        other.fence(3, 1, 0);
        other.lead(3, START);

        for (String nobody : List.of("stranger", "z", "b")) {
            List<Effect> effects = Logs.ordered(other, ++orders, new AdminRequest.TransferLeadership(nobody), START);

            assertThat(effects).hasSize(1);
            assertThat(((AdminResponse.Declined) response(effects)).why())
                    .isEqualTo(nobody + " is not a voter of this group, so it cannot become leader. Choose one of [a,"
                            + " l], or add it to the members first.");
        }
    }

    @Test
    void targetWithTheWholeLogIsReportedCaughtUpAtOnce() {
        committed();
        ordered("a");

        List<Effect> effects = chosen("a");

        assertThat(effects).containsExactly(level("a"));
    }

    /** "The prior leader stops accepting new client requests" (thesis 3.10). */
    @Test
    void proposalsAreHeldBeforeAndAfterTheTargetCatchesUp() {
        committed();
        flushed(1, 1);

        List<Effect> begun = chosen("a");
        List<Effect> held = flushed(2, 2);
        List<Effect> reached = log.receive(peer("a"), new Matched(3, 2, 2), 0);
        List<Effect> heldStill = flushed(3, 3);

        assertThat(begun).isEmpty();
        assertThat(all(held, Effect.Write.class)).isEmpty();
        assertThat(reached).contains(level("a"));
        assertThat(all(reached, Effect.Write.class)).isEmpty();
        assertThat(all(heldStill, Effect.Write.class)).isEmpty();
        assertThat(log.last()).isEqualTo(id(2, 3));
    }

    @Test
    void ackOfAnotherFollowerDoesNotMarkTheTargetCaughtUp() {
        committed();
        flushed(1, 1);
        chosen("a");

        log.written(2, 0);
        List<Effect> other = log.receive(peer("b"), new Matched(3, 1, 2), 0);

        assertThat(log.commit()).isEqualTo(2);
        assertThat(all(other, Effect.HandOver.class)).isEmpty();
    }

    @Test
    void heldProposalsAreRefusedAsNotAppendedWithTheTargetAsLeaderHint() {
        committed();
        chosen("a");
        flushed(1, 1, 2);

        List<Effect> lost = log.fence(4, 2, 0);

        assertThat(answers(lost))
                .containsExactly(new Refused(Logs.GATEWAY_ID, 1, List.of(1L, 2L), Refusal.NOT_LEADER, "a", true));
    }

    @Test
    void heldProposalsGetNoLeaderHintIfTheTargetNeverCaughtUp() {
        committed();
        flushed(1, 1);
        chosen("a");
        flushed(2, 2);

        List<ClientRpc> lost = answers(log.fence(4, 2, 0));

        assertThat(lost).contains(new Refused(Logs.GATEWAY_ID, 2, List.of(2L), Refusal.NOT_LEADER, null, true));
    }

    @Test
    void transferFailsAfterAnElectionTimeoutAndProposalsResume() {
        committed();
        ordered("a");
        chosen("a");
        flushed(1, 1);

        assertThat(log.wakeAt()).isLessThanOrEqualTo(T);
        List<Effect> early = log.wake(T - 1);
        List<Effect> late = log.wake(T);

        assertThat(all(early, Effect.HandOver.class)).isEmpty();
        assertThat(all(late, Effect.HandOver.class)).containsExactly(GIVEN_UP);
        assertThat(((AdminResponse.Declined) response(late)).why())
                .isEqualTo("a did not take over within the election timeout (500 ms); l remains the leader. Check the"
                        + " target's disk and network, or choose another node.");
        assertThat(all(late, Effect.Write.class).getLast().appended().entries()).hasSize(1);
    }

    @Test
    void transferIsDeclinedIfTheTargetDoesNotCatchUpInTime() {
        committed();
        flushed(1, 1);
        ordered("a");
        chosen("a");

        List<Effect> late = log.wake(T);

        assertThat(((AdminResponse.Declined) response(late)).why()).startsWith("a did not catch up within");
        assertThat(all(late, Effect.HandOver.class)).containsExactly(GIVEN_UP);
    }

    @Test
    void transferIsDeclinedIfElectionDoesNotAnswerInTime() {
        committed();
        ordered("a");

        List<Effect> late = log.wake(T);

        assertThat(response(late)).isInstanceOf(AdminResponse.Declined.class);
        assertThat(response(ordered("b"))).isInstanceOf(AdminResponse.InProgress.class);
    }

    @Test
    void proposalsHeldDuringATransferStayWithinTheQueueLimit() {
        committed();
        chosen("a");
        long bytes = 120_000;
        long batch = 0;
        List<ClientRpc> answers = new ArrayList<>();

        while (answers.isEmpty() && batch < 1_000) {
            batch++;
            answers.addAll(answers(log.propose(Logs.GATEWAY, propose(batch, (int) bytes, batch), START)));
        }

        assertThat(answers)
                .containsExactly(new Refused(Logs.GATEWAY_ID, batch, List.of(batch), Refusal.OVERLOADED, "l", true));
        assertThat(batch * bytes).isBetween(Proposals.QUEUE_BYTES_MAX - 2 * bytes, Proposals.QUEUE_BYTES_MAX + bytes);
    }

    @Test
    void onlyOneTransferRunsAtATime() {
        committed();
        ordered("a");
        chosen("a");

        AdminResponse same = response(ordered("a"));
        AdminResponse best = response(ordered(null));
        AdminResponse other = response(ordered("b"));
        List<Effect> otherChoice = chosen("b");

        assertThat(same).isEqualTo(new AdminResponse.InProgress("a has caught up and was told to campaign."));
        assertThat(best).isEqualTo(same);
        assertThat(((AdminResponse.Declined) other).why())
                .isEqualTo("A leadership transfer to a is already in progress. Retry when it has finished.");
        assertThat(otherChoice).isEmpty();
    }

    @Test
    void transferToAFollowerBeingProbedIsDeferredWithoutHoldingProposals() {
        committed();
        ordered("b");

        List<Effect> effects = chosen("b");
        List<Effect> next = flushed(1, 1);

        assertThat(((AdminResponse.InProgress) response(effects)).how())
                .startsWith("b lacks the entries after index 0");
        assertThat(all(effects, Effect.HandOver.class)).containsExactly(GIVEN_UP);
        assertThat(all(next, Effect.Write.class)).hasSize(1);
    }

    @Test
    void transferToAFollowerThatIsFarBehindIsDeferred() {
        committed();
        for (int batch = 1; batch <= 10; batch++) {
            log.propose(Logs.GATEWAY, propose(batch, 120_000, batch), START);
            log.flush(0);
            log.written(batch + 1L, 0);
            log.receive(peer("b"), new Matched(3, batch, batch + 1L), 0);
        }
        ordered("a");

        List<Effect> effects = chosen("a");

        assertThat(log.commit()).isEqualTo(11);
        assertThat(((AdminResponse.InProgress) response(effects)).how())
                .startsWith("a lacks the entries after index 1, and is 10 entries behind");
        assertThat(all(effects, Effect.HandOver.class)).containsExactly(GIVEN_UP);
    }

    @Test
    void transferToAFollowerThatLostAcknowledgedEntriesIsDeclined() {
        committed();
        log.receive(peer("a"), new Mismatched(3, 2, id(0, 0)), 0);
        flushed(1, 1);
        log.receive(peer("a"), new Mismatched(3, 2, id(0, 0)), 0);
        ordered("a");

        List<Effect> effects = chosen("a");

        assertThat(((AdminResponse.Declined) response(effects)).why())
                .isEqualTo("a is not receiving the log, so it cannot become leader. Choose another node.");
    }

    @Test
    void transferIsDeclinedWithTheReasonThatElectionGives() {
        committed();
        ordered("a");

        List<Effect> effects = log.handOver(3, new HandOverStep.Nobody("a does not answer."), 0);

        assertThat(response(effects)).isEqualTo(new AdminResponse.Declined("a does not answer."));
        assertThat(all(effects, Effect.HandOver.class)).isEmpty();
    }

    @Test
    void transferWaitsForATargetThatReplaysItsLog() {
        committed();
        ordered("a");

        assertThat(response(log.handOver(3, new HandOverStep.NotYet("a replays.", false), 0)))
                .isEqualTo(new AdminResponse.InProgress("a replays."));
    }

    @Test
    void transferWaitsForASilentTargetOnlyIfThatHasAskedItself() {
        HandOverStep silent = new HandOverStep.NotYet("a is silent.", true);
        AdminRequest request = new AdminRequest.TransferLeadership("a");
        committed();
        ordered("a");
        assertThat(response(log.handOver(3, silent, 0))).isInstanceOf(AdminResponse.Declined.class);

        Ticket ticket =
                Logs.ticket(log.control(peer("a"), new Control(Logs.GATEWAY_ID, 9, request, 10_000, null), START));
        log.control(peer("a"), new Control(Logs.GATEWAY_ID, 9, request, 10_000, ticket), START);

        assertThat(response(log.handOver(3, silent, 0))).isInstanceOf(AdminResponse.InProgress.class);
    }

    @Test
    void transferWithoutATargetCompletesWhenThisNodeStopsLeading() {
        committed();
        ordered(null);
        chosen("a");

        List<Effect> lost = log.fence(4, 2, 0);

        assertThat(response(lost)).isInstanceOf(AdminResponse.Completed.class);
    }

    @Test
    void transferWithoutATargetAsksElectionForTheBestVoter() {
        committed();

        assertThat(ordered(null)).contains(new Effect.HandOver(3, new HandOverStep.Wanted(List.of())));
    }

    @Test
    void transferStepsOfAnotherTermAreIgnored() {
        committed();

        List<Effect> older = log.handOver(2, new HandOverStep.Chosen(peer("a")), 0);
        log.resign(3);
        List<Effect> resigned = log.handOver(3, new HandOverStep.Chosen(peer("a")), 0);

        assertThat(older).isEmpty();
        assertThat(resigned).isEmpty();
    }

    @Test
    void transferToAnotherIncarnationOfTheTargetIsDeclined() {
        committed();
        ordered("a");

        List<Effect> effects = log.handOver(3, new HandOverStep.Chosen(new Peer("a", Logs.GATEWAY_ID)), 0);

        assertThat(response(effects)).isInstanceOf(AdminResponse.Declined.class);
    }

    /** The entries that it lacks may have been compacted while it is still being replicated to (found by seed 679). */
    @Test
    void transferToAFollowerThatNeedsCompactedEntriesIsDeferred() {
        committed();
        log.propose(Logs.GATEWAY, propose(1, 600_000, 8, 9, 10), START);
        log.flush(0);
        log.written(3, 0);
        log.receive(peer("b"), new Matched(3, 2, 3), 0);
        log.written(4, 0);
        log.receive(peer("b"), new Matched(3, 3, 4), 0);
        log.applied(4);
        log.compact(held(4), 0);
        assertThat(log.base().index()).isEqualTo(3);
        ordered("a");

        List<Effect> effects = chosen("a");

        assertThat(response(effects)).isInstanceOf(AdminResponse.InProgress.class);
        assertThat(one(effects, Effect.HandOver.class)).isEqualTo(GIVEN_UP);
    }

    private static SnapshotRpc.Held held(long index) {
        EntryId last = new EntryId(index, 3);
        return new SnapshotRpc.Held(new SnapshotRpc.SnapshotId(peer("l"), index, 7), last, 100);
    }

    /** The remaining timeout differs each time that an admin request is sent. */
    @Test
    void repeatedTransferRequestIsAnsweredOnceWhenItEnds() {
        committed();
        ordered("a");
        chosen("a");
        for (long timeout = 9_000; timeout > 5_000; timeout -= 1_000) {
            Control copy = new Control(
                    Logs.GATEWAY_ID, 1, new AdminRequest.TransferLeadership("a"), timeout, new Ticket(3, 1));
            log.control(Logs.GATEWAY, copy, START);
        }

        assertThat(answers(log.wake(T))).hasSize(1);
    }
}
