package io.murmuration.core.client;

import static io.murmuration.core.client.Driver.commandOf;
import static io.murmuration.core.client.Driver.sequences;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Reply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a Gateway keeps its session alive, and what it reports when the session has expired (thesis 6.3). */
class RenewalTest {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Duration PAUSE =
            ClientRpc.SESSION_IDLE_MAX.dividedBy(6).plusMillis(1);

    private final Driver driver = Driver.inSession();

    @Test
    void proposesAtOnceAfterAShortPause() {
        driver.pass(PAUSE.minusMillis(2));

        driver.ask(LONG);

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(2L);
    }

    @Test
    void opensItsSessionAgainAfterALongPauseBeforeItProposes() {
        driver.pass(PAUSE);

        driver.ask(LONG);

        Open open = driver.sent(Open.class);
        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 40));
        Propose propose = driver.sent(Propose.class);
        assertThat(propose.session()).isEqualTo(40);
        assertThat(propose.gatewayId()).isEqualTo(open.gatewayId());
        assertThat(sequences(propose)).containsExactly(2L);
    }

    @Test
    void countsThePauseFromWhenACommandWasSentNotFromItsLateOutcome() {
        driver.pass(Driver.T);
        driver.ask(LONG);
        Propose slow = driver.sent(Propose.class);
        driver.pass(PAUSE);
        driver.outcome("n2", slow, 2);
        driver.take();

        driver.ask(LONG);

        assertThat(driver.sent(Open.class).gatewayId()).isEqualTo(slow.gatewayId());
    }

    @Test
    void losesNoCommandToASessionThatExpiredMeanwhile() {
        driver.pass(PAUSE);
        long number = driver.ask(LONG);
        Open open = driver.sent(Open.class);

        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 95));

        Propose propose = driver.sent(Propose.class);
        assertThat(propose.session()).isEqualTo(95);
        assertThat(propose.lowest()).isEqualTo(2);
        driver.outcome("n2", propose, 2);
        assertThat(driver.take()).containsExactly(new Effect.Answer(number, 102, new Reply.Replied(Driver.COMMAND)));
    }

    @Test
    void asksForTheRenewalUntilItIsAnswered() {
        driver.pass(PAUSE);
        driver.ask(LONG);
        Open first = driver.sent(Open.class);

        driver.pass(Driver.T.multipliedBy(2));

        Open second = driver.sent(Open.class);
        assertThat(second.gatewayId()).isEqualTo(first.gatewayId());
        assertThat(second.batch()).isGreaterThan(first.batch());
    }

    @Test
    void keepsItsSessionWhileACommandIsUnanswered() {
        driver.ask(LONG);
        ClientRpc.Propose first = driver.sent(Propose.class);

        driver.pass(PAUSE);
        driver.ask(LONG);

        assertThat(driver.take())
                .filteredOn(Effect.Send.class::isInstance)
                .isNotEmpty()
                .allSatisfy(send -> assertThat(((Effect.Send) send).rpc()).isNotInstanceOf(Open.class));
        driver.answer("n2", new ClientRpc.Opened(first.gatewayId(), 95));
        driver.leaderIs(2, "n3");
        assertThat(driver.allSent(Propose.class))
                .isNotEmpty()
                .allSatisfy(propose -> assertThat(propose.session()).isEqualTo(40));
    }

    /** Such an answer is late, or comes from a group that was rolled back and will never give another. */
    @Test
    void opensANewSessionWhenItIsOfferedALowerNumber() {
        driver.pass(PAUSE);
        driver.ask(LONG);
        Open renewal = driver.sent(Open.class);

        driver.answer("n2", new ClientRpc.Opened(renewal.gatewayId(), 39));

        Open open = driver.sent(Open.class);
        assertThat(open.gatewayId()).isNotEqualTo(renewal.gatewayId());
        driver.answer("n2", new ClientRpc.Opened(renewal.gatewayId(), 95));
        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 41));
        assertThat(driver.sent(Propose.class).session()).isEqualTo(41);
    }

    @Test
    void lateOpenReplyDoesNotSwitchTheSession() {
        driver.pass(PAUSE);
        driver.ask(LONG);
        Open open = driver.sent(Open.class);

        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 95));
        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 96));
        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 39));
        driver.ask(LONG);

        assertThat(driver.allSent(Propose.class))
                .hasSize(2)
                .allSatisfy(propose -> assertThat(propose.session()).isEqualTo(95));
    }

    @Test
    void retriesInANewSessionIfTheOnlyCopyWasRefusedWithItsSession() {
        long number = driver.ask(LONG);
        Propose refused = driver.sent(Propose.class);

        driver.outcome("n2", refused, 2, new Reply.SessionUnknown());

        Propose retry = reopen("n2", 95);
        assertThat(retry.gatewayId()).isNotEqualTo(refused.gatewayId());
        assertThat(retry.session()).isEqualTo(95);
        driver.outcome("n2", retry, 1);
        assertThat(driver.take()).containsExactly(new Effect.Answer(number, 101, new Reply.Replied(Driver.COMMAND)));
        assertThat(driver.client.wakeAt()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void retriesIfAllOtherCopiesWereSurelyRefused() {
        driver.ask(LONG);
        driver.refuse("n2", driver.sent(Propose.class), Refusal.NOT_LEADER, "n3", true);
        Propose second = driver.sent(Propose.class);

        driver.outcome("n3", second, 2, new Reply.SessionUnknown());

        assertThat(sequences(reopen("n3", 95))).containsExactly(1L);
    }

    @Test
    void retriesACommandThatTheLeaderRefusedBeforeTheSessionEnded() {
        driver.ask(commandOf(1), LONG);
        Propose first = driver.sent(Propose.class);
        driver.ask(commandOf(2), LONG);
        driver.refuse("n2", driver.sent(Propose.class), Refusal.OVERLOADED, "n2", true);

        driver.outcome("n2", first, 2, new Reply.SessionUnknown());
        driver.pass(Driver.T);

        assertThat(sizes(reopen("n2", 95))).containsExactly(1, 2);
    }

    @Test
    void retriesAgainIfTheNewSessionEndsToo() {
        driver.ask(LONG);
        driver.outcome("n2", driver.sent(Propose.class), 2, new Reply.SessionUnknown());

        driver.outcome("n2", reopen("n2", 95), 1, new Reply.SessionUnknown());

        assertThat(reopen("n2", 99).session()).isEqualTo(99);
    }

    @Test
    void lateAnswersOfTheEndedSessionDoNotTouchTheRetry() {
        driver.ask(Driver.T);
        Propose old = driver.sent(Propose.class);
        driver.outcome("n2", old, 2, new Reply.SessionUnknown());
        Propose retry = reopen("n2", 95);

        driver.outcome("n2", old, 1, new Reply.SessionUnknown());
        driver.answer(
                "n2",
                new ClientRpc.Refused(old.gatewayId(), retry.batch(), List.of(1L), Refusal.NOT_LEADER, null, true));

        assertThat(driver.take()).isEmpty();
        driver.pass(Driver.T);
        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void failsAsSessionEndedIfTheOnlyAttemptWasRefusedWithItsSession() {
        long number = driver.ask(Driver.T);
        driver.outcome("n2", driver.sent(Propose.class), 2, new Reply.SessionUnknown());

        driver.pass(Driver.T);

        Effect.Fail fail = driver.failed();
        assertThat(fail.number()).isEqualTo(number);
        assertThat(fail.failure()).isEqualTo(Failure.SESSION_ENDED);
        assertThat(fail.sentence())
                .contains("The deadline passed before")
                .contains("session 40 with group bank had ended")
                .contains("command 2 was refused and not applied")
                .contains("Retry; a new session");
    }

    @Test
    void failsAsUnknownIfAnEarlierAttemptMayHaveBeenApplied() {
        driver.ask(LONG);
        driver.take();
        driver.leaderIs(2, "n3");
        Propose second = driver.sent(Propose.class);

        driver.outcome("n3", second, 2, new Reply.SessionUnknown());

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void unansweredCommandOfAnEndedSessionFailsAsUnknown() {
        driver.askWithoutFlush(Driver.COMMAND, LONG);
        driver.askWithoutFlush(Driver.COMMAND, LONG);
        driver.did(driver.client.flush(driver.now));
        Propose both = driver.sent(Propose.class);

        driver.outcome("n2", both, 2, new Reply.SessionUnknown());
        assertThat(driver.take()).isEmpty();
        driver.pass(Driver.T.multipliedBy(2));

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    /** Replies arrive in several messages, reordered and duplicated. The retry keeps the submission order. */
    @Test
    void awaitsAllOutcomesOfAnEndedSessionAndThenRetriesInOrder() {
        driver.ask(commandOf(1), LONG);
        Propose first = driver.sent(Propose.class);
        driver.ask(commandOf(2), LONG);
        Propose second = driver.sent(Propose.class);

        driver.outcome("n2", second, 3, new Reply.SessionUnknown());
        driver.outcome("n2", second, 3, new Reply.SessionUnknown());
        driver.ask(commandOf(3), LONG);
        assertThat(driver.targets()).as("nothing leaves in an ended session").isEmpty();
        driver.outcome("n2", first, 2, new Reply.SessionUnknown());

        Propose retry = reopen("n2", 95);
        assertThat(sequences(retry)).containsExactly(1L, 2L, 3L);
        assertThat(sizes(retry)).containsExactly(1, 2, 3);
    }

    @Test
    void retryDelayDoublesWithEachRefusalUpToTheElectionTimeout() {
        ClientSettings settings = new ClientSettings("bank", "n1", List.of("n1"), Driver.T, 1_000);

        assertThat(List.of(0, 1, 2, 3, 4, 5, 1_000))
                .extracting(refusals -> settings.retryAfter(refusals).toMillis())
                .containsExactly(50L, 50L, 100L, 200L, 400L, 500L, 500L);
    }

    /**
     * Checks that no request has failed, grants the session that the client asked for, and returns what it proposes.
     */
    private Propose reopen(String leader, long session) {
        List<Effect> effects = driver.take();
        assertThat(effects).noneMatch(Effect.Fail.class::isInstance);
        driver.did(effects);
        driver.answer(leader, new ClientRpc.Opened(driver.sent(Open.class).gatewayId(), session));
        return driver.sent(Propose.class);
    }

    private static List<Integer> sizes(Propose propose) {
        return propose.proposals().stream()
                .map(each -> each.command().size() - commandOf(0).size())
                .toList();
    }
}
