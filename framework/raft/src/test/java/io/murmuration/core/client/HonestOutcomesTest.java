package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Propose;
import io.murmuration.core.model.ClientRpc.Refusal;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.KeyedCommand;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.request.SourcedCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * At its deadline, a command is reported as not applied only if no copy was sent or every copy was definitely rejected.
 */
class HonestOutcomesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final Driver driver = Driver.inSession();

    @Test
    void unsentCommandFailsWithNoLeader() {
        driver.leaderIs(2, null);
        driver.ask(TIMEOUT);

        driver.pass(TIMEOUT);

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.NO_LEADER);
        assertThat(fail.sentence())
                .contains("3,000 ms")
                .contains("n1")
                .contains("n2")
                .contains("n3");
    }

    @Test
    void unansweredCommandFailsAsUnknown() {
        driver.ask(TIMEOUT);
        driver.take();

        driver.pass(TIMEOUT);

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.UNKNOWN);
        assertThat(fail.sentence())
                .contains("Command 2 of session 40")
                .contains("3,000 ms ago")
                .contains("id of your own");
    }

    @Test
    void anUnknownOutcomeOfAKeyedCommandAdvisesARetryWithItsKey() {
        Encoded keyed = new KeyedCommand("key", 1, Driver.COMMAND).wrapped();
        driver.ask(SourcedCommand.wrap(new Source.Caller("ada"), keyed), TIMEOUT);
        driver.take();

        driver.pass(TIMEOUT);

        assertThat(driver.failed().sentence())
                .contains("Retry with the same idempotency key")
                .doesNotContain("id of your own");
    }

    @Test
    void failsWithNoLeaderIfTheOnlyAttemptWasDefinitelyRefused() {
        driver.ask(TIMEOUT);
        driver.refuse("n2", driver.sent(Propose.class), Refusal.NOT_LEADER, null, true);
        driver.leaderIs(2, null);

        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.NO_LEADER);
    }

    @Test
    void failsAsUnknownIfALeaderSteppedDownWithTheCommandInItsLog() {
        driver.ask(TIMEOUT);
        driver.refuse("n2", driver.sent(Propose.class), Refusal.NOT_LEADER, null, false);
        driver.leaderIs(2, null);

        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void failsWithNoLeaderIfTheDeposedLeaderLaterReportsTheEntryLost() {
        driver.ask(TIMEOUT);
        Propose propose = driver.sent(Propose.class);
        driver.refuse("n2", propose, Refusal.NOT_LEADER, null, false);
        driver.leaderIs(2, null);
        driver.refuse("n2", propose, Refusal.NOT_LEADER, null, true);

        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.NO_LEADER);
    }

    @Test
    void failsAsUnknownIfOneOfTwoAttemptsWasNotRefused() {
        driver.ask(TIMEOUT);
        Propose first = driver.sent(Propose.class);
        driver.leaderIs(2, "n3");
        Propose second = driver.sent(Propose.class);
        assertThat(second.batch()).isNotEqualTo(first.batch());
        driver.refuse("n3", second, Refusal.NOT_LEADER, null, true);
        driver.leaderIs(3, null);

        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void failsWithNoLeaderIfBothAttemptsWereDefinitelyRefused() {
        driver.ask(TIMEOUT);
        Propose first = driver.sent(Propose.class);
        driver.leaderIs(2, "n3");
        Propose second = driver.sent(Propose.class);
        driver.refuse("n3", second, Refusal.NOT_LEADER, null, true);
        driver.refuse("n2", first, Refusal.NOT_LEADER, null, true);
        driver.leaderIs(3, null);

        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.NO_LEADER);
    }

    @Test
    void failsAsUnsupportedAtOnceIfTheLeaderDoesNotKnowTheCommandType() {
        driver.ask(TIMEOUT);

        driver.refuse("n2", driver.sent(Propose.class), Refusal.UNKNOWN_TYPE, "n2", true);

        Effect.Fail fail = driver.failed();
        assertThat(fail.failure()).isEqualTo(Failure.UNSUPPORTED);
        assertThat(fail.sentence()).contains("n2").contains(Driver.COMMAND.manifest());
    }

    @Test
    void saysWhetherTheMembersReleasesDifferIfOneLacksTheType() {
        driver.ask(TIMEOUT);
        driver.refuse("n2", driver.sent(Propose.class), Refusal.UNKNOWN_TYPE, null, true);
        assertThat(driver.failed().failure()).isEqualTo(Failure.RELEASES_MIXED);

        driver.ask(TIMEOUT);
        driver.refuse("n2", driver.sent(Propose.class), Refusal.UNKNOWN_TYPE, "", true);
        assertThat(driver.failed().failure()).isEqualTo(Failure.TYPE_UNKNOWN);
    }

    @Test
    void failsAsUnknownIfOnlyTheSecondLeaderDoesNotKnowTheCommandType() {
        driver.ask(TIMEOUT);
        driver.sent(Propose.class);
        driver.leaderIs(2, "n3");

        driver.refuse("n3", driver.sent(Propose.class), Refusal.UNKNOWN_TYPE, "n3", true);

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void failsAsUnknownIfAnOverloadedLeaderRefusedOnlyTheSecondAttempt() {
        driver.ask(TIMEOUT);
        driver.sent(Propose.class);
        driver.leaderIs(2, "n3");
        driver.refuse("n3", driver.sent(Propose.class), Refusal.OVERLOADED, null, true);
        driver.leaderIs(3, null);

        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }

    @Test
    void refusalAppliesOnlyToTheSequenceNumbersThatItLists() {
        driver.askWithoutFlush(Driver.COMMAND, TIMEOUT);
        driver.askWithoutFlush(Driver.COMMAND, TIMEOUT.plusSeconds(1));
        driver.did(driver.client.flush(driver.now));
        Propose both = driver.sent(Propose.class);
        Propose second = new Propose(
                both.gatewayId(),
                both.batch(),
                both.session(),
                both.lowest(),
                both.proposals().subList(1, 2));
        driver.refuse("n2", second, Refusal.NOT_LEADER, null, true);
        driver.leaderIs(2, null);

        driver.pass(TIMEOUT);
        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
        driver.pass(Duration.ofSeconds(1));
        assertThat(driver.failed().failure()).isEqualTo(Failure.NO_LEADER);
    }

    @Test
    void failsAsUnknownAfterMoreAttemptsThanItCanTrack() {
        driver.ask(Duration.ofHours(1));
        List<Propose> copies = new ArrayList<>(driver.allSent(Propose.class));
        for (int term = 2; term <= 40; term++) {
            driver.leaderIs(term, term % 2 == 0 ? "n3" : "n2");
            copies.add(driver.sent(Propose.class));
        }
        driver.leaderIs(41, null);
        for (Propose copy : copies.subList(0, 32)) {
            driver.refuse("n2", copy, Refusal.NOT_LEADER, null, true);
        }

        driver.pass(Duration.ofHours(1));

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }
}
