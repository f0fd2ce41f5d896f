package io.murmuration.core.client;

import static io.murmuration.core.client.Driver.commandOf;
import static io.murmuration.core.client.Driver.millis;
import static io.murmuration.core.client.Driver.sequences;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Open;
import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.ClientRpc.Reply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Sessions, sequence numbers, batches and retries, one rule each (§8, thesis 6.3). */
class CommandTrackerTest {
    private static final Duration LONG = Duration.ofHours(1);

    @Test
    void ignoresAnOlderLeadersRefusalOfASource() {
        Driver driver = new Driver();
        driver.joined();
        driver.ask(LONG);
        driver.answer("n2", new ClientRpc.Opened(driver.sent(Open.class).gatewayId(), 40));
        Propose sent = driver.sent(Propose.class);
        driver.take();

        driver.answer(
                "n2",
                new ClientRpc.Refused(
                        sent.gatewayId(), sent.batch(), List.of(0L), ClientRpc.Refusal.UNKNOWN_TYPE, "n2", true));

        assertThat(driver.take()).isEmpty();
    }

    @Test
    void sendsNothingBeforeTheGroupIsKnown() {
        Driver driver = new Driver();

        driver.ask(LONG);
        driver.leaderIs(1, "n2");
        driver.pass(Duration.ofSeconds(5));

        assertThat(driver.targets()).isEmpty();
    }

    @Test
    void failsWithNoLeaderIfTheGroupStaysUnknown() {
        Driver driver = new Driver();
        driver.did(driver.client.down("Waiting for n2 and n3 to be started.", driver.now));
        driver.ask(Duration.ofSeconds(1));

        driver.pass(Duration.ofSeconds(1));

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.NO_LEADER);
        assertThat(fail.sentence()).contains("1,000 ms").contains("Waiting for n2 and n3 to be started.");
    }

    @Test
    void opensTheSessionBeforeTheFirstCommandAndSendsWhatWaitedTogether() {
        Driver driver = new Driver();
        driver.joined();

        driver.askWithoutFlush(Driver.COMMAND, LONG);
        driver.askWithoutFlush(Driver.COMMAND, LONG);

        assertThat(driver.take()).containsExactly(new Effect.FlushSoon());
        driver.did(driver.client.flush(driver.now));
        Open open = driver.sent(Open.class);
        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 40));
        Propose propose = driver.sent(Propose.class);
        assertThat(sequences(propose)).containsExactly(1L, 2L);
        assertThat(propose.session()).isEqualTo(40);
        assertThat(propose.lowest()).isEqualTo(1);
        assertThat(propose.gatewayId()).isEqualTo(open.gatewayId());
    }

    @Test
    void asksForTheSessionAgainUntilItIsOpen() {
        Driver driver = new Driver();
        driver.joined();
        driver.ask(LONG);
        Open first = driver.sent(Open.class);

        driver.pass(Driver.T.multipliedBy(2));

        Open second = driver.sent(Open.class);
        assertThat(second.gatewayId()).isEqualTo(first.gatewayId());
        assertThat(second.batch()).isGreaterThan(first.batch());
    }

    @Test
    void sendsAtMost128KiBInOneMessageButALargerCommandAlone() {
        Driver driver = Driver.inSession();
        driver.askWithoutFlush(commandOf(60_000), LONG);
        driver.askWithoutFlush(commandOf(60_000), LONG);
        driver.askWithoutFlush(commandOf(60_000), LONG);
        driver.askWithoutFlush(commandOf(140_000), LONG);

        driver.did(driver.client.flush(driver.now));

        assertThat(driver.allSent(Propose.class))
                .extracting(Driver::sequences)
                .containsExactly(List.of(2L, 3L), List.of(4L), List.of(5L));
    }

    @Test
    void keepsAtMostOneMiBInFlight() {
        Driver driver = Driver.inSession();
        for (int i = 0; i < 20; i++) {
            driver.askWithoutFlush(commandOf(100_000), LONG);
        }

        driver.did(driver.client.flush(driver.now));

        List<Propose> first = driver.allSent(Propose.class);
        assertThat(first).hasSize(10);
        driver.outcome("n2", first.get(0), 2);
        assertThat(sequences(driver.sent(Propose.class))).containsExactly(12L);
    }

    @Test
    void resendsOneMessageAfterATimeoutAndTheRestAfterAReply() {
        Driver driver = Driver.inSession();
        for (int i = 0; i < 10; i++) {
            driver.askWithoutFlush(commandOf(100_000), LONG);
        }
        driver.did(driver.client.flush(driver.now));
        assertThat(driver.allSent(Propose.class)).hasSize(10);

        driver.now = driver.client.wakeAt();
        driver.did(driver.client.wake(driver.now));

        List<Propose> again = driver.allSent(Propose.class);
        assertThat(again).hasSize(1);
        driver.outcome("n2", again.get(0), 2);
        assertThat(driver.allSent(Propose.class)).hasSize(9);
    }

    @Test
    void holdsBackCommandsBeyondTheWindowOfTheLowestUnanswered() {
        Driver driver = Driver.inSession();
        for (int i = 0; i < 3 * CommandTracker.WINDOW; i++) {
            driver.askWithoutFlush(Driver.COMMAND, LONG);
        }
        driver.did(driver.client.flush(driver.now));

        List<Propose> sent = driver.allSent(Propose.class);
        assertThat(sent.stream().flatMap(propose -> sequences(propose).stream()))
                .hasSize(CommandTracker.WINDOW + 1)
                .allSatisfy(sequence -> assertThat(sequence - 2).isBetween(0L, 1_024L));
        driver.outcome("n2", sent.get(0), 2);
        driver.outcome("n2", sent.get(0), 3);
        assertThat(driver.allSent(Propose.class).stream().flatMap(propose -> sequences(propose).stream()))
                .containsExactly(1_027L, 1_028L);
    }

    @Test
    void failsAsOverloadedWhenTooManyCommandsQueueAfterAnUnansweredOne() {
        Driver driver = Driver.inSession();
        for (int i = 0; i <= CommandTracker.AHEAD_MAX; i++) {
            driver.askWithoutFlush(Driver.COMMAND, LONG);
        }
        driver.did(driver.client.flush(driver.now));
        List<Propose> sent = driver.allSent(Propose.class);

        driver.ask(LONG);

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.OVERLOADED);
        assertThat(fail.sentence()).contains("Command 2 ").contains("65,536");
        driver.outcome("n2", sent.get(0), 2);
        driver.take();
        driver.ask(LONG);
        assertThat(driver.take()).noneMatch(Effect.Fail.class::isInstance);
    }

    @Test
    void failsAsOverloadedWhenTooManyBytesAreQueued() {
        Driver driver = new Driver(1_000);
        driver.joined();
        driver.ask(commandOf(900), LONG);
        driver.take();

        driver.ask(commandOf(100), LONG);

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.OVERLOADED);
        assertThat(fail.sentence())
                .contains("murmuration.gateway-bytes-max (1,000)")
                .contains("Retry in 50 ms");
        assertThat(fail.retryAfter()).isEqualTo(millis(50));
    }

    @Test
    void sendsTheLowestUnansweredSequenceNumber() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        driver.ask(LONG);
        List<Propose> first = driver.allSent(Propose.class);
        driver.outcome("n2", first.get(1), 3);
        driver.ask(LONG);
        assertThat(driver.sent(Propose.class).lowest()).isEqualTo(2);

        driver.outcome("n2", first.get(0), 2);
        driver.ask(LONG);

        assertThat(driver.sent(Propose.class).lowest()).isEqualTo(4);
    }

    @Test
    void resendsUnansweredCommandsToANewLeaderWithTheSameSequenceNumbers() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        driver.ask(LONG);
        driver.ask(LONG);
        List<Propose> old = driver.allSent(Propose.class);
        driver.outcome("n2", old.get(1), 3);
        driver.take();

        driver.leaderIs(2, "n3");

        assertThat(driver.take()).singleElement().isInstanceOfSatisfying(Effect.Send.class, send -> {
            assertThat(send.node()).isEqualTo("n3");
            assertThat(sequences((Propose) send.rpc())).containsExactly(2L, 4L);
            assertThat(((Propose) send.rpc()).session()).isEqualTo(40);
            assertThat(((Propose) send.rpc()).batch()).isGreaterThan(old.get(2).batch());
        });
    }

    @Test
    void resendsToTheSameLeaderInALaterTermAndIgnoresAnEarlierTerm() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        driver.take();

        driver.leaderIs(3, "n2");
        assertThat(sequences(driver.sent(Propose.class))).containsExactly(2L);

        driver.leaderIs(2, "n3");
        assertThat(driver.targets()).isEmpty();
    }

    @Test
    void retryIntervalDoublesUpToSixElectionTimeouts() {
        Duration half = Driver.T.dividedBy(2);
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        driver.take();
        long start = driver.now;
        List<Long> at = new ArrayList<>();

        for (int i = 0; i < 100; i++) {
            driver.pass(half);
            driver.allSent(Propose.class).forEach(again -> {
                assertThat(sequences(again)).containsExactly(2L);
                at.add((driver.now - start) / half.toNanos());
            });
        }

        assertThat(at).startsWith(3L, 9L, 21L, 33L, 45L).hasSizeLessThan(15);
    }

    /** Otherwise a slow disk would have to write each command three times. */
    @Test
    void retryTimeoutAdaptsToTwiceTheLatencyOfASlowLeader() {
        Driver driver = Driver.inSession();
        for (int i = 2; i < 4; i++) {
            driver.ask(LONG);
            Propose slow = driver.sent(Propose.class);
            driver.pass(Driver.T.multipliedBy(7).dividedBy(5));
            driver.outcome("n2", slow, i);
            driver.take();
        }

        driver.ask(LONG);
        driver.sent(Propose.class);
        driver.pass(Driver.T.multipliedBy(2));
        assertThat(driver.allSent(Propose.class)).as("it takes as long").isEmpty();

        driver.pass(Driver.T);
        assertThat(driver.allSent(Propose.class)).as("it takes too long").hasSize(1);
    }

    @Test
    void doesNotRetryWhileEarlierCommandsAreStillBeingAnswered() {
        Driver driver = Driver.inSession();
        List<Propose> sent = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            driver.ask(LONG);
            sent.add(driver.sent(Propose.class));
        }
        driver.pass(Driver.T);
        driver.outcome("n2", sent.get(0), 2);
        driver.take();

        driver.pass(Driver.T);
        assertThat(driver.allSent(Propose.class)).as("a leader that is slow").isEmpty();

        driver.outcome("n2", sent.get(2), 4);
        driver.pass(Driver.T);
        assertThat(sequences(driver.sent(Propose.class)))
                .as("overtaken, and so lost")
                .containsExactly(3L);
    }

    @Test
    void ignoresAnswersForAnotherGatewayInstanceOrSession() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        Propose mine = driver.sent(Propose.class);

        driver.outcome("n2", new Propose(Driver.otherGatewayId(), 1, 40, 1, List.of()), 2);
        driver.outcome("n2", new Propose(mine.gatewayId(), 1, 41, 1, List.of()), 2);
        driver.refuse(
                "n2",
                new Propose(Driver.otherGatewayId(), mine.batch(), 40, 1, mine.proposals()),
                Refusal.NOT_LEADER,
                "n3",
                true);

        assertThat(driver.take()).isEmpty();
    }

    @Test
    void answersOnceHoweverOftenTheOutcomeComes() {
        Driver driver = Driver.inSession();
        long number = driver.ask(LONG);
        Propose propose = driver.sent(Propose.class);

        driver.outcome("n2", propose, 2);
        driver.outcome("n2", propose, 2);

        assertThat(driver.take()).containsExactly(new Effect.Answer(number, 102, new Reply.Replied(Driver.COMMAND)));
    }

    @Test
    void passesOnTheFoldsOutcomeAndFailsAsUnknownIfItWasEvicted() {
        Driver driver = Driver.inSession();
        long declined = driver.ask(LONG);
        long lost = driver.ask(LONG);
        long forgotten = driver.ask(LONG);
        Propose propose = driver.allSent(Propose.class).get(0);

        driver.outcome("n2", propose, 2, new Reply.Declined("no"));
        driver.outcome("n2", propose, 3, new Reply.Unencodable("class X"));
        assertThat(driver.take())
                .containsExactly(
                        new Effect.Answer(declined, 102, new Reply.Declined("no")),
                        new Effect.Answer(lost, 103, new Reply.Unencodable("class X")));

        driver.outcome("n2", propose, 4, new Reply.Forgotten());
        Effect.Fail fail = driver.failed();
        assertThat(fail.number()).isEqualTo(forgotten);
        assertThat(fail.failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void lostSessionFailsSentCommandsAsUnknownAndMovesUnsentOnesToANewSession() {
        Driver driver = Driver.inSession();
        long left = driver.ask(LONG);
        driver.take();
        driver.leaderIs(2, "n3");
        Propose old = driver.sent(Propose.class);
        long waiting = driver.askWithoutFlush(Driver.COMMAND, LONG);
        driver.take();

        driver.outcome("n3", old, 2, new Reply.SessionUnknown());

        List<Effect> effects = driver.take();
        assertThat(effects)
                .filteredOn(Effect.Fail.class::isInstance)
                .singleElement()
                .satisfies(effect -> {
                    assertThat(((Effect.Fail) effect).number()).isEqualTo(left);
                    assertThat(((Effect.Fail) effect).failure()).isEqualTo(Failure.UNKNOWN);
                });
        Open open = effects.stream()
                .filter(Effect.Send.class::isInstance)
                .map(effect -> (Open) ((Effect.Send) effect).rpc())
                .findFirst()
                .orElseThrow();
        assertThat(open.gatewayId()).isNotEqualTo(old.gatewayId());
        driver.answer("n3", new ClientRpc.Opened(old.gatewayId(), 40));
        assertThat(driver.take()).isEmpty();
        driver.answer("n3", new ClientRpc.Opened(open.gatewayId(), 77));
        Propose next = driver.sent(Propose.class);
        assertThat(next.session()).isEqualTo(77);
        assertThat(sequences(next)).containsExactly(1L);
        driver.outcome("n3", next, 1);
        assertThat(driver.take()).containsExactly(new Effect.Answer(waiting, 101, new Reply.Replied(Driver.COMMAND)));
    }

    @Test
    void newGroupIdFailsSentCommandsAsUnknownAndOpensANewSession() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        Propose old = driver.sent(Propose.class);

        driver.did(driver.client.up(true, driver.now));
        driver.leaderIs(1, "n2");

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
        driver.ask(LONG);
        assertThat(driver.sent(Open.class).gatewayId()).isNotEqualTo(old.gatewayId());
    }

    @Test
    void backsOffFromAnOverloadedLeaderAndFailsAsOverloadedAtTheDeadline() {
        Driver driver = Driver.inSession();
        driver.ask(Duration.ofSeconds(3));
        driver.refuse("n2", driver.sent(Propose.class), Refusal.OVERLOADED, "n2", true);
        driver.pass(millis(99));
        assertThat(driver.targets()).isEmpty();

        int copies = 1;
        for (int time = 99; time < 2_999; time += 10) {
            driver.pass(millis(10));
            for (Propose again : driver.allSent(Propose.class)) {
                driver.refuse("n2", again, Refusal.OVERLOADED, "n2", true);
                copies++;
            }
        }
        driver.pass(millis(10));

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.OVERLOADED);
        assertThat(fail.sentence()).contains("OVERLOADED from n2").contains("Retry in 500 ms");
        assertThat(fail.retryAfter()).isEqualTo(Driver.T);
        assertThat(copies).isBetween(4, 8);
    }

    @Test
    void aCommandThatIsRefusedToTheEndNamesWhatTheLeaderLacks() {
        assertThat(afterRefusalsNaming("n2").failure()).isEqualTo(Failure.OVERLOADED);
        assertThat(afterRefusalsNaming("").failure()).isEqualTo(Failure.DISK_FULL);
        assertThat(afterRefusalsNaming("").sentence())
                .matches("The command was not applied, because group \\S+ has no disk space for .*");
        assertThat(afterRefusalsNaming(null).failure()).isEqualTo(Failure.LOG_FULL);
        assertThat(afterRefusalsNaming(null).sentence()).contains("is full", "snapshots");
    }

    @Test
    void aRefusedCommandDoesNotClaimThatThereWasNoRefusal() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        driver.ask(millis(50));
        List<Propose> sent = driver.allSent(Propose.class);
        driver.refuse("n2", sent.get(1), Refusal.OVERLOADED, null, true);
        driver.outcome("n2", sent.get(0), Driver.sequences(sent.get(0)).get(0));
        driver.take();
        driver.pass(millis(50));

        assertThat(driver.failed().sentence()).contains("is full.").doesNotContain("none");
    }

    private static Effect.Fail afterRefusalsNaming(@Nullable String leader) {
        Driver driver = Driver.inSession();
        driver.ask(millis(50));
        driver.refuse("n2", driver.sent(Propose.class), Refusal.OVERLOADED, leader, true);
        driver.pass(millis(50));
        return driver.failed();
    }

    @Test
    void anOutcomeDoesNotCutTheBackoffShort() {
        Driver driver = Driver.inSession();
        driver.ask(LONG);
        driver.ask(LONG);
        List<Propose> sent = driver.allSent(Propose.class);
        driver.refuse("n2", sent.get(1), Refusal.OVERLOADED, null, true);

        driver.outcome("n2", sent.get(0), 2);

        assertThat(driver.targets()).isEmpty();
    }

    @Test
    void closingFailsSentCommandsAsUnknownAndUnsentOnesAsClosed() {
        Driver driver = Driver.inSession();
        long left = driver.ask(LONG);
        long waiting = driver.askWithoutFlush(Driver.COMMAND, LONG);
        driver.take();

        driver.did(driver.client.close("The node is leaving.", driver.now));
        long late = driver.askWithoutFlush(Driver.COMMAND, LONG);

        assertThat(driver.take())
                .filteredOn(Effect.Fail.class::isInstance)
                .map(Effect.Fail.class::cast)
                .extracting(Effect.Fail::number, Effect.Fail::failure)
                .containsExactly(
                        tuple(left, Failure.UNKNOWN), tuple(waiting, Failure.CLOSED), tuple(late, Failure.CLOSED));
        driver.pass(Duration.ofSeconds(10));
        assertThat(driver.take()).isEmpty();
    }
}
