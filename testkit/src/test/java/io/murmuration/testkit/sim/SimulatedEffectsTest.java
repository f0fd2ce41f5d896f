package io.murmuration.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.EffectHandler;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Simulates state machines with timers, effects and keys as an application does, with the production codec. */
@Timeout(180)
final class SimulatedEffectsTest {
    sealed interface Shop {}

    record Buy(int amount) implements Shop, Command<Integer>, Rejects<TooMany> {}

    record Paid(int amount) implements Shop, Command<Void> {}

    record TooMany(int limit) {}

    record Charge(int amount) {}

    enum Clock implements Command<Void> {
        START,
        BEAT {
            @Override
            int beats() {
                return 1;
            }
        };

        int beats() {
            return 0;
        }
    }

    private static final StateMachine<Integer> SHOP = StateMachine.startingFrom(0)
            .<Integer, Buy>on(
                    Buy.class,
                    (total, buy, meta) -> buy.amount() > 8
                            ? Applied.rejectedWith(total, new TooMany(8))
                            : Applied.of(total, 100 / buy.amount()).emit("k" + buy.amount(), new Charge(buy.amount())))
            .on(Paid.class, (total, paid, meta) -> Applied.of(total + paid.amount()))
            .emitting(Charge.class)
            .rejectingOnException()
            .covering(Shop.class);

    @Test
    void runsHandlersKeysAndRejections() {
        // sample effects begins
        Report report = SimulatedCluster.of(SHOP)
                .handling(
                        Charge.class,
                        (charge, delivery) -> CompletableFuture.completedFuture(new Paid(charge.amount())))
                .keyed((random, command) -> "order-" + random.nextInt(1_000))
                .faults(Fault.CRASH, Fault.LOSS, Fault.UNRELIABLE_RECEIVER)
                .run((random, caller) -> new Buy(random.nextInt(10)));
        // sample effects ends

        assertThat(report.coverage().effectsCompleted()).isPositive();
        assertThat(report.coverage().exceptions()).isPositive();
        assertThat(report.coverage().keysDeduplicated()).isPositive();
    }

    @Test
    void reportsTypedRejections() {
        List<Call> calls = new ArrayList<>();
        SimulatedCluster.of(SHOP)
                .faults()
                .lasting(Duration.ofSeconds(2))
                .calls(calls::add)
                .run((random, caller) -> new Buy(9));

        assertThat(calls)
                .filteredOn(call -> call.outcome() == Call.Outcome.REJECTED)
                .isNotEmpty()
                .allMatch(call -> new TooMany(8).equals(call.rejection()));
    }

    @Test
    void firesAPeriodicTimerOfEnumCommandsWithoutAnyOption() {
        StateMachine<Integer> clock = StateMachine.startingFrom(0)
                .on(
                        Clock.class,
                        (beats, command, meta) ->
                                Applied.of(beats + command.beats()).schedule("beat", Duration.ofMillis(20), Clock.BEAT))
                .covering(Clock.class);

        for (long seed = 1; seed <= 4; seed++) {
            Report report = SimulatedCluster.of(clock)
                    .nodes(3)
                    .lasting(Duration.ofSeconds(2))
                    .seed(seed)
                    .run((random, caller) -> random.nextBoolean() ? Clock.START : Clock.BEAT);
            assertThat(report.coverage().timersFired()).as("seed %d", seed).isPositive();
        }
    }

    @Test
    void blamesAHandlerWhoseResultIsInvalid() {
        ShardedGroup<Integer> service =
                ShardedGroup.of("shop", SHOP, Shop.class, any -> "a", ShardSettings.ofShards(2));
        EffectHandler<Charge> wrapping =
                (charge, delivery) -> CompletableFuture.completedFuture(Optional.of(new Paid(charge.amount())));

        for (SimulatedCluster<Integer> cluster : List.of(
                SimulatedCluster.of(SHOP).handling(Charge.class, wrapping),
                SimulatedCluster.of(service.handling(Charge.class, wrapping)))) {
            assertThatThrownBy(() -> cluster.faults().run((random, caller) -> new Buy(1)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("The handler of Charge[amount=1] completed with a java.util.Optional");
        }
    }

    @Test
    void blamesAHandlerThatAssertsOrDoesNotComplete() {
        SimulatedCluster<Integer> cluster = SimulatedCluster.of(SHOP).faults();

        assertThatThrownBy(() -> cluster.handling(Charge.class, (charge, delivery) -> new CompletableFuture<>())
                        .run((random, caller) -> new Buy(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("return a completed stage");
        assertThatThrownBy(() -> cluster.handling(Charge.class, (charge, delivery) -> {
                            throw new AssertionError("planted");
                        })
                        .run((random, caller) -> new Buy(1)))
                .isInstanceOf(Violation.class)
                .hasMessageContaining("The handler of Charge[amount=1] threw java.lang.AssertionError: planted");
    }
}
