package io.murmuration.core.client;

import static io.murmuration.core.client.Driver.T;
import static io.murmuration.core.client.Driver.commandOf;
import static io.murmuration.core.client.Driver.millis;
import static io.murmuration.core.client.Driver.sequences;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A client among many busy ones, with sequence number 2 in flight. */
class CrowdTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    private final Counting crowd = new Counting();
    private final Driver driver = Driver.inSession(crowd);
    private final Propose first;

    private static final class Counting implements Crowd {
        boolean dense = true;
        boolean admits = true;
        int joined;
        boolean inRound;
        int expected;

        @Override
        public boolean awaitsRound(int commands, long now) {
            return inRound;
        }

        @Override
        public void answered(long tripNanos, int inFlight, long now) {
            expected = inFlight;
        }

        @Override
        public boolean admits(int commands) {
            return admits;
        }

        @Override
        public boolean isDense() {
            return dense;
        }

        @Override
        public void join() {
            joined++;
        }

        @Override
        public void leave() {
            joined--;
        }
    }

    CrowdTest() {
        driver.ask(LONG);
        first = driver.sent(Propose.class);
    }

    @Test
    void commandsDoNotGatherBehindOneThatTheLeaderWithholds() {
        driver.ask(LONG);
        driver.pass(T.multipliedBy(2));
        driver.outcome("n2", driver.sent(Propose.class), 3);
        driver.take();

        driver.ask(LONG);

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(4L);
    }

    @Test
    void queuedCommandsAreSentAsOneBatchWhenTheReplyArrives() {
        driver.ask(LONG);
        driver.ask(LONG);
        assertThat(driver.targets()).isEmpty();

        driver.outcome("n2", first, 2);

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(3L, 4L);
    }

    @Test
    void commandsGatherUntilTheirGroupHasItsTurn() {
        crowd.admits = false;
        driver.ask(LONG);
        driver.outcome("n2", first, 2);
        driver.ask(LONG);
        assertThat(driver.targets()).isEmpty();

        crowd.admits = true;
        driver.did(driver.client.flush(driver.now));

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(3L, 4L);
    }

    @Test
    void newCommandsWaitForTheNextRoundButRetriesAndFullBatchesDoNot() {
        crowd.dense = false;
        crowd.inRound = true;
        driver.ask(LONG);
        assertThat(driver.targets()).isEmpty();

        driver.leaderIs(2, "n3");
        assertThat(sequences(driver.sent(Propose.class))).containsExactly(2L, 3L);

        driver.ask(commandOf(CommandTracker.BATCH_BYTES_MAX), LONG);
        assertThat(sequences(driver.sent(Propose.class))).containsExactly(4L);
    }

    @Test
    void noRoundWaitsForACommandThatALaterOneHasOvertaken() {
        crowd.dense = false;
        driver.ask(LONG);
        Propose second = driver.sent(Propose.class);
        driver.ask(LONG);
        Propose third = driver.sent(Propose.class);

        driver.outcome("n2", second, 3);
        assertThat(crowd.expected).isEqualTo(2);
        driver.outcome("n2", third, 4);
        assertThat(crowd.expected).isZero();
    }

    @Test
    void aFullBatchNeedsNoTurn() {
        crowd.admits = false;
        driver.outcome("n2", first, 2);

        for (int i = 0; i < SendWindow.GATHERED_MAX; i++) {
            driver.ask(LONG);
        }

        assertThat(driver.sent(Propose.class).proposals()).hasSize(SendWindow.GATHERED_MAX);
    }

    @Test
    void aRetryNeedsNoTurn() {
        crowd.admits = false;

        driver.pass(T.multipliedBy(2));

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(2L);
    }

    @Test
    void aCommandThatTimesOutBeforeItsTurnIsReportedAsOverloaded() {
        crowd.admits = false;
        driver.outcome("n2", first, 2);
        driver.ask(millis(100));

        driver.pass(millis(100));

        Effect.Fail failed = driver.failed();
        assertThat(failed.failure()).isEqualTo(Failure.OVERLOADED);
        assertThat(failed.sentence()).contains("100 ms behind the commands of this node's other groups");
    }

    @Test
    void commandsAreSentAtOnceWhileFewGroupsAreBusy() {
        crowd.dense = false;

        driver.ask(LONG);

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(3L);
    }

    @Test
    void batchIsSentOnceItReachesTheCommandLimit() {
        for (int i = 0; i <= SendWindow.GATHERED_MAX; i++) {
            driver.ask(LONG);
        }

        assertThat(driver.sent(Propose.class).proposals()).hasSize(SendWindow.GATHERED_MAX);
    }

    @Test
    void aFullMessageDoesNotWait() {
        for (int i = 0; i < 3; i++) {
            driver.ask(commandOf(50 << 10), LONG);
        }

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(3L, 4L);
    }

    @Test
    void queuedCommandsAreSentWithTheRetryOfALostMessage() {
        driver.ask(LONG);

        driver.pass(T.multipliedBy(2));

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(2L, 3L);
    }

    @Test
    void queuedCommandsAreSentToANewLeaderAtOnce() {
        driver.ask(LONG);

        driver.leaderIs(2, "n3");

        assertThat(sequences(driver.sent(Propose.class))).containsExactly(2L, 3L);
    }

    @Test
    void queuedCommandThatTimesOutNamesTheUnansweredEarlierCommands() {
        driver.ask(millis(100));

        driver.pass(millis(100));

        Effect.Fail failed = driver.failed();
        assertThat(failed.failure()).isEqualTo(Failure.NO_LEADER);
        assertThat(failed.sentence()).contains("n2 did not answer earlier commands", "100 ms", "nothing took effect");
    }

    @Test
    void groupCountsAsBusyOnceAndOnlyWhileCommandsAreInFlight() {
        crowd.dense = false;
        driver.ask(LONG);
        Propose second = driver.sent(Propose.class);
        assertThat(crowd.joined).isOne();

        driver.outcome("n2", first, 2);
        assertThat(crowd.joined).isOne();

        driver.refuse("n2", second, Refusal.OVERLOADED, "n2", true);
        assertThat(crowd.joined).isZero();

        driver.pass(T.multipliedBy(5));
        assertThat(crowd.joined).isOne();

        driver.did(driver.client.close("It is stopped.", driver.now));
        assertThat(crowd.joined).isZero();
    }
}
