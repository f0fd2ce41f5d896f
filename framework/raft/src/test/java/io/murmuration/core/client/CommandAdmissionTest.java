package io.murmuration.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class CommandAdmissionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** What the leader answers in a step of 50 ms. A full window then takes half a second. */
    private static final int CAPACITY = 100;

    private final Driver driver = Driver.inSession();
    private final ArrayDeque<Long> atLeader = new ArrayDeque<>();
    private final List<Effect.Fail> failures = new ArrayList<>();
    private ClientRpc.Propose last;
    private int answers;

    private void run(int steps, int commandsPerStep) {
        for (int step = 0; step < steps; step++) {
            for (int i = 0; i < commandsPerStep; i++) {
                driver.askWithoutFlush(Driver.COMMAND, TIMEOUT);
            }
            driver.did(driver.client.flush(driver.now));
            collect();
            driver.pass(Duration.ofMillis(50));
            driver.outcome(
                    "n2",
                    last,
                    Stream.generate(atLeader::remove)
                            .limit(Math.min(CAPACITY, atLeader.size()))
                            .mapToLong(each -> each)
                            .toArray());
            collect();
        }
    }

    private void collect() {
        for (Effect effect : driver.take()) {
            if (effect instanceof Effect.Send send && send.rpc() instanceof ClientRpc.Propose propose) {
                last = propose;
                atLeader.addAll(Driver.sequences(propose));
            } else if (effect instanceof Effect.Fail failure) {
                failures.add(failure);
            } else if (effect instanceof Effect.Answer) {
                answers++;
            }
        }
    }

    @Test
    void aPeakBehindTheWindowIsRefusedAtOnceAndLeavesAShortQueue() {
        run(300, 3 * CAPACITY);

        assertThat(answers).isGreaterThan(295 * CAPACITY);
        assertThat(failures.stream().map(Effect.Fail::failure).distinct()).containsExactly(Failure.OVERLOADED);
        run(30, 0);
        assertThat(answers + failures.size()).isEqualTo(900 * CAPACITY);
    }

    @Test
    void aBurstBehindTheWindowIsAnswered() {
        run(1, 85 * CAPACITY);
        run(90, 0);

        assertThat(answers).isEqualTo(85 * CAPACITY);
    }

    @Test
    void aBurstAfterLightTrafficIsAnswered() {
        run(20, 1);
        run(1, 50 * CAPACITY);
        run(60, 0);

        assertThat(answers).isEqualTo(20 + 50 * CAPACITY);
    }

    @Test
    void theEndOfTooLargeABurstIsNotSent() {
        run(1, 150 * CAPACITY);
        run(110, 0);

        assertThat(answers).isGreaterThan(85 * CAPACITY);
        assertThat(failures.stream().map(Effect.Fail::failure).distinct()).containsExactly(Failure.OVERLOADED);
    }

    @Test
    void commandsThatCannotFinishDoNotKeepOutLaterOnes() {
        run(1, 300 * CAPACITY);
        run(50, 0);
        run(30, CAPACITY / 10);
        run(110, 0);

        assertThat(failures).allMatch(each -> each.number() <= 300 * CAPACITY + 1);
    }

    @Test
    void aPauseOfTheLeaderIsNoOverload() {
        run(20, CAPACITY / 2);
        run(1, 20 * CAPACITY);
        driver.now += Duration.ofSeconds(3).toNanos();
        driver.outcome("n2", last, atLeader.remove());
        run(60, CAPACITY / 2);

        assertThat(failures).isEmpty();
    }

    @Test
    void anEssentialCommandPassesAnOverloadInItsOwnSession() {
        run(200, 3 * CAPACITY);
        while (driver.take().stream().noneMatch(Effect.Fail.class::isInstance)) {
            driver.askWithoutFlush(Driver.COMMAND, TIMEOUT);
        }

        driver.did(driver.client.ask(
                new Request(-1, driver.now, driver.now + TIMEOUT.toNanos(), true), Driver.COMMAND, driver.now));
        driver.did(driver.client.flush(driver.now));
        ClientRpc.Open open = driver.sent(ClientRpc.Open.class);
        driver.answer("n2", new ClientRpc.Opened(open.gatewayId(), 41));

        assertThat(driver.sent(ClientRpc.Propose.class).session()).isEqualTo(41);
    }

    @Test
    void aResentCommandThatTheLeaderFindsLateKeepsItsUnknownOutcome() {
        driver.ask(TIMEOUT);
        driver.take();
        driver.leaderIs(2, "n3");
        ClientRpc.Propose again = driver.sent(ClientRpc.Propose.class);

        driver.answer("n3", ClientRpc.Refused.askingForDeadlines(again.gatewayId(), Driver.sequences(again)));
        assertThat(driver.sent(ClientRpc.Deadlines.class).commands()).isEmpty();
        driver.refuse("n3", again, ClientRpc.Refusal.TOO_LATE, null, true);
        driver.pass(TIMEOUT);

        assertThat(driver.failed().failure()).isEqualTo(Failure.UNKNOWN);
    }
}
