package io.murmuration.testkit;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Fold;
import io.murmuration.machine.Meta;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Time, timers, machine versions, and the checks of what folds schedule and emit. */
class StateMachineTestKitTimersTest {
    sealed interface Change {}

    record Start(String key, int seconds, int repeats) implements Change, Command<Void>, Rejects<Text> {}

    record Ring(String key, int seconds, int repeats) implements Change, Command<Void> {}

    record Text(String text) {}

    record Table(Map<String, Integer> rows) {}

    private static final Fold<String, Start, Void> START = (log, start, meta) -> Applied.of(log)
            .schedule(start.key(), ofSeconds(start.seconds()), new Ring(start.key(), start.seconds(), start.repeats()));

    private static Applied<String, Void> ring(String log, Ring ring, Meta meta) {
        if (ring.key().equals("bad")) {
            throw new IllegalStateException("broken");
        }
        long wall = Duration.between(StateMachineTestKit.START, meta.time()).toSeconds();
        String entry = ring.key() + meta.index() + "@" + meta.elapsed().toSeconds() + "/" + wall + "v" + meta.version();
        Applied<String, Void> rung = Applied.of(ring.repeats() > 10 ? entry : (log + " " + entry).strip());
        Ring again = new Ring(ring.key(), ring.seconds(), ring.repeats() - 1);
        return ring.repeats() == 0 ? rung : rung.schedule(ring.key(), ofSeconds(ring.seconds()), again);
    }

    private static StateMachine.Builder<String> builder(Fold<String, Start, Void> start) {
        return StateMachine.startingFrom("").on(Start.class, start).on(Ring.class, StateMachineTestKitTimersTest::ring);
    }

    private static StateMachineTestKit<String> of(StateMachine.Builder<String> builder) {
        return StateMachineTestKit.of(builder.covering(Change.class));
    }

    private final StateMachineTestKit<String> kit = of(builder(START));

    @Test
    void firesEachTimerAsItsOwnEntryAtItsOwnTime() {
        var then = kit.given(new Start("a", 30, 5), new Start("b", 45, 0), new Start("c", 60, 0))
                .whenTimePasses(ofSeconds(100));

        assertThat(then.state()).isEqualTo("a4@30/30v0 b5@45/45v0 c6@60/60v0 a7@60/60v0 a8@90/90v0");
        assertThat(then.and().timers()).containsExactly(new PendingTimer("a", ofSeconds(20), new Ring("a", 30, 2)));
        assertThat(then.and().when(new Ring("d", 0, 0)).state()).endsWith("d9@100/100v0");
    }

    @Test
    void neverFiresEarlyAndHonorsAReplacement() {
        kit.given(new Start("a", 5, 0), new Start("a", 8, 0))
                .whenTimePasses(Duration.ofMillis(7_999))
                .thenFired()
                .and()
                .atIndex(40)
                .whenTimePasses(Duration.ofMillis(1))
                .thenFired(new Ring("a", 8, 0))
                .thenState("a40@8/8v0"::equals);
    }

    @Test
    void countsAClockJumpAsTenSeconds() {
        var jumped = kit.given(new Start("a", 5, 0), new Start("b", 60, 0)).at(Duration.ofHours(1));

        assertThat(jumped.whenTimePasses(ofSeconds(50)).state()).isEqualTo("a3@10/3600v0 b4@60/3650v0");
    }

    @Test
    void firesAZeroDelayChainOnlyWhenTimePasses() {
        kit.when(new Start("a", 0, 1))
                .thenTimer("a", Duration.ZERO, new Ring("a", 0, 1))
                .and()
                .whenTimePasses(Duration.ZERO)
                .thenFired(new Ring("a", 0, 1), new Ring("a", 0, 0));
    }

    @Test
    void endsAZeroDelayLoopAndAnEndlessStep() {
        var looping = kit.given(new Start("a", 0, Integer.MAX_VALUE));
        var periodic = kit.withoutEncoding().given(new Start("a", 1, Integer.MAX_VALUE));

        assertThatThrownBy(() -> looping.passing(ofSeconds(1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("without time passing, and the next is \"a\"");
        assertThatThrownBy(() -> periodic.passing(Duration.ofDays(365))).hasMessageContaining("let less time pass");
    }

    @Test
    void doesNotTakeManyTimersThatAreDueTogetherForALoop() {
        var many = of(builder((log, start, meta) -> Applied.of(log)
                .withActions(IntStream.range(0, 1_500)
                        .mapToObj(at -> new Action.Schedule("t" + at, ofSeconds(1), new Ring("t", 60, 11)))
                        .toList())));

        assertThat(many.given(new Start("a", 0, 0)).passing(ofSeconds(1)).timers())
                .containsExactly(new PendingTimer("t", ofSeconds(60), new Ring("t", 60, 10)));
    }

    @Test
    void reportsATimerWhoseFoldThrows() {
        var rejecting = of(builder(START).rejectingOnException()).given(new Start("bad", 1, 0), new Start("a", 2, 0));

        rejecting
                .whenTimePasses(ofSeconds(2))
                .thenFoldThrew(IllegalStateException.class)
                .thenNoTimer("bad")
                .thenState("a4@2/2v0"::equals);
        assertThatThrownBy(() -> rejecting.passing(ofSeconds(2)))
                .hasMessageContaining("was set aside")
                .hasRootCauseMessage("broken");
        assertThatThrownBy(() -> kit.given(new Start("bad", 1, 0)).passing(ofSeconds(1)))
                .hasMessageContainingAll("The timer \"bad\"", "would stop every replica")
                .hasRootCauseMessage("broken");
    }

    @Test
    void startsAtTheDeclaredVersionUnlessToldOtherwise() {
        StateMachine<String> machine = builder(START)
                .version(2, (from, to) -> new Ring(from + "to" + to + ":", 7, 1))
                .covering(Change.class);

        assertThat(StateMachineTestKit.of(machine).whenTimePasses(ofSeconds(7)).state())
                .isEqualTo("0to2:1@0/0v2 0to2:2@7/7v2");
        assertThat(StateMachineTestKit.ofVersion(machine, 0)
                        .given(new Ring("a", 0, 0))
                        .whenActivated(1)
                        .and()
                        .whenActivated(2)
                        .state())
                .isEqualTo("a1@0/0v0 0to1:2@0/0v1 1to2:3@0/0v2");
        of(builder(START).version(1)).when(new Ring("a", 0, 0)).thenState("a2@0/0v1"::equals);
        assertThatThrownBy(() -> StateMachineTestKit.of(machine).whenActivated(2))
                .hasMessageContaining("ofVersion");
        assertThatThrownBy(() -> StateMachineTestKit.ofVersion(machine, 3)).hasMessageContaining("0 to 2, not 3");
    }

    @Test
    void givesEachEntryTheSameIdInEveryRun() {
        var ids = of(builder((log, start, meta) -> Applied.of(meta.id().toString())));
        Start start = new Start("a", 0, 0);

        assertThat(ids.when(start).state())
                .isEqualTo(new Meta(1, 1, StateMachineTestKit.START, Duration.ZERO)
                        .id()
                        .toString())
                .isNotEqualTo(ids.given(start).when(start).state());
    }

    @Test
    void catchesNondeterministicTimersEffectsAndRejections() {
        var timer = of(builder((log, start, meta) -> Applied.of(log)
                .schedule("a", ofSeconds(1), new Ring(UUID.randomUUID().toString(), 0, 0))));
        var effect = of(builder((log, start, meta) ->
                        Applied.of(log).emit("a", new Text(UUID.randomUUID().toString())))
                .emitting(Text.class));
        var rejection = of(builder((log, start, meta) ->
                new Applied<>(log, null, "no", new Text(UUID.randomUUID().toString()), List.of())));
        Start start = new Start("a", 0, 0);

        assertThatThrownBy(() -> timer.when(start)).hasMessageContainingAll("timers and effects", "would diverge");
        assertThatThrownBy(() -> effect.when(start)).hasMessageContainingAll("timers and effects", "would diverge");
        assertThatThrownBy(() -> rejection.when(start)).hasMessageContainingAll("the rejection Text", "would diverge");
    }

    @Test
    void catchesEffectsInTheOrderOfAHashMap() {
        var emitting = StateMachineTestKit.of(StateMachine.startingFrom(new Table(Map.of("a", 1, "b", 2)))
                .on(
                        Ring.class,
                        (table, ring, meta) -> Applied.of(table)
                                .withActions(table.rows().keySet().stream()
                                        .map(key -> new Action.Emit("k", new Text(key)))
                                        .toList()))
                .emitting(Text.class)
                .covering(Ring.class));

        assertThatThrownBy(() -> emitting.when(new Ring("a", 0, 0))).hasMessageContaining("another order");
    }

    @Test
    void catchesTimersEffectsAndRejectionsThatDoNotSurviveEncoding() {
        StateMachine<String> machine = builder((log, start, meta) -> switch (start.key()) {
                    case "timer" -> START.apply(log, start, meta);
                    case "effect" -> Applied.of(log).emit("a", new Text("x"));
                    default -> Applied.rejectedWith(log, new Text("x"));
                })
                .emitting(Text.class)
                .rejectingOnException()
                .covering(Change.class);
        Codec production = ProductionCodec.of(machine);
        var lossy = StateMachineTestKit.of(machine).encoding(new Codec() {
            @Override
            public Encoded encode(Object value) {
                if (value instanceof Ring) {
                    throw new CodecException("No serializer.", null);
                }
                return production.encode(value instanceof Text ? new Text("") : value);
            }

            @Override
            public Object decode(Encoded encoded) {
                return production.decode(encoded);
            }
        });

        assertThatThrownBy(() -> lossy.when(new Start("timer", 1, 0)))
                .hasMessageContainingAll("The timer's command Ring", "cannot be encoded");
        assertThatThrownBy(() -> lossy.when(new Start("effect", 1, 0)))
                .hasMessageContaining("The effect Text[text=x] came back");
        assertThatThrownBy(() -> lossy.when(new Start("rejection", 1, 0)))
                .hasMessageContaining("The rejection Text[text=x] came back");
    }
}
