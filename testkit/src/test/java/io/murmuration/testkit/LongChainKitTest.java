package io.murmuration.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Fold;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A kit continues the run of the previous step, and still behaves as a value and makes its checks. */
final class LongChainKitTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    /** More than the steps that check all earlier folds again, and fewer than twice as many. */
    private static final int LONG = 20;

    sealed interface Change {
        String key();
    }

    record Add(String key, String text) implements Change, Command<Integer> {}

    record Send(String key, String to) implements Change, Command<Void> {}

    record Size(String key) implements Query<Integer> {}

    record Spoil(String key) implements Query<Integer> {}

    record Lines(List<String> all) {
        Lines plus(String text) {
            return new Lines(
                    new ArrayList<>(Stream.concat(all.stream(), Stream.of(text)).toList()));
        }

        int spoil() {
            all.add("spoiled");
            return 0;
        }
    }

    private final AtomicInteger folds = new AtomicInteger();
    private final AtomicInteger encodings = new AtomicInteger();

    private final Codec counting = new Codec() {
        private final Map<String, Object> byText = new ConcurrentHashMap<>();

        @Override
        public Encoded encode(Object value) {
            encodings.incrementAndGet();
            byText.put(value.toString(), value);
            return new Encoded(1, "", value.toString().getBytes(UTF_8));
        }

        @Override
        public Object decode(Encoded encoded) {
            return byText.get(new String(encoded.bytes(), UTF_8));
        }
    };

    private final Fold<Lines, Add, Integer> adding = (lines, add, meta) -> {
        folds.incrementAndGet();
        if (add.text().contains("spoil")) {
            lines.spoil();
        }
        if (add.text().contains("throw")) {
            throw new IllegalStateException("broken");
        }
        return Applied.of(lines.plus(add.text()), lines.all().size() + 1);
    };

    private Applied<Lines, Void> send(Lines lines, Send send) {
        folds.incrementAndGet();
        return Applied.of(lines)
                .emit("out", new Add(send.to(), "sent"))
                .schedule("later", MINUTE, new Add(send.key(), "late"));
    }

    private StateMachine<Entities<Lines>> entities(Fold<Lines, Add, Integer> add) {
        return Entities.startingFrom(new Lines(List.of()), Change.class, Change::key)
                .on(Add.class, add)
                .on(Send.class, (lines, send, meta) -> send(lines, send))
                .answering(Size.class, Size::key, (lines, size) -> lines.all().size())
                .answering(Spoil.class, Spoil::key, (lines, spoil) -> lines.spoil())
                .emitting(Add.class)
                .version(1)
                .build();
    }

    private StateMachine<Lines> plain(Fold<Lines, Add, Integer> add) {
        return StateMachine.startingFrom(new Lines(List.of()))
                .on(Add.class, add)
                .on(Send.class, (lines, send, meta) -> send(lines, send))
                .answering(Size.class, (lines, size) -> lines.all().size())
                .answering(Spoil.class, (lines, spoil) -> lines.spoil())
                .emitting(Add.class)
                .covering(Change.class);
    }

    private List<StateMachine<?>> both(Fold<Lines, Add, Integer> add) {
        return List.of(plain(add), entities(add));
    }

    private <S> StateMachineTestKit<S> kit(StateMachine<S> machine) {
        return StateMachineTestKit.of(machine).encoding(counting);
    }

    /** Each step adds a line to the entity "a". */
    private static <S> StateMachineTestKit<S> after(int steps, StateMachineTestKit<S> start) {
        StateMachineTestKit<S> kit = start;
        for (int step = 0; step < steps; step++) {
            kit = kit.given(new Add("a", "line" + step));
        }
        return kit;
    }

    @Test
    void theWorkForEntitiesGrowsLinearly() {
        assertLinear("entities", steps -> takeSteps(entities(adding), steps));
    }

    @Test
    void theWorkForAPlainStateGrowsLinearly() {
        assertLinear("plain", steps -> takeSteps(plain(adding), steps));
    }

    private <S> void takeSteps(StateMachine<S> machine, int steps) {
        StateMachineTestKit<S> kit = kit(machine);
        for (int step = 0; step < steps; step++) {
            String key = "k" + step;
            kit = switch (step % 5) {
                case 0 -> kit.asCaller(key).given(new Add(key, "given"));
                case 1 -> kit.when(key, new Send(key, "to" + step)).and();
                case 2 -> kit.whenDelivered("out", new Add(key, "result")).and();
                case 3 -> kit.passing(MINUTE);
                default -> kit.whenAsked(new Size("k" + (step - 4))).and();
            };
        }
    }

    @Test
    void theWorkForAShardedServiceGrowsLinearly() {
        var service = ShardedGroup.of("lines", entities(adding), ShardSettings.ofShards(2));
        assertLinear("sharded", steps -> {
            var kit = StateMachineTestKit.of(service);
            for (String key : List.of("a", "b", "c", "d", "e", "f")) {
                kit = kit.onShardOf(key, shard -> shard.encoding(counting));
            }
            for (int step = 0; step < steps; step++) {
                String key = "k" + step;
                switch (step % 5) {
                    case 0 -> kit = kit.given(new Add(key, "given"));
                    case 1 -> kit = kit.when(new Send(key, "to" + step), then -> then.thenSucceeded());
                    case 2 -> kit = kit.whenDelivered(new Add("to" + (step - 1), "sent"), then -> then.thenReply(1));
                    case 3 -> kit = kit.passing(MINUTE);
                    default ->
                        assertThat(kit.answer(new Size("k" + (step - 4)))).isOne();
                }
            }
        });
    }

    /** Steps 101 to 200 cost twice as much as steps 51 to 100 if growth is linear, and four times if quadratic. */
    private void assertLinear(String name, IntConsumer chain) {
        List<Integer> folded = new ArrayList<>();
        List<Integer> encoded = new ArrayList<>();
        for (int steps : List.of(50, 100, 200)) {
            chain.accept(steps);
            folded.add(folds.getAndSet(0));
            encoded.add(encodings.getAndSet(0));
        }
        String counted = name + " at 50, 100 and 200 steps: folds " + folded + ", encodings " + encoded;
        System.out.println(counted);
        for (List<Integer> counts : List.of(folded, encoded)) {
            assertThat((double) (counts.get(2) - counts.get(1)) / (counts.get(1) - counts.get(0)))
                    .as(counted)
                    .isBetween(1.0, 2.5);
        }
    }

    @Test
    void branchesFromAnOldKitDoNotSeeEachOther() {
        for (StateMachine<?> machine : both(adding)) {
            var old = after(LONG, kit(machine));
            String state = old.state().toString();
            var left = old.given(new Add("a", "left"), new Send("a", "b"));
            var right = old.passing(MINUTE).atIndex(100).given(new Add("a", "right"));

            assertThat(left.passing(MINUTE).state().toString())
                    .contains("line19, left, late]")
                    .doesNotContain("right");
            assertThat(right.passing(MINUTE).state().toString()).contains("line19, right]");
            assertThat(right.effects()).isEmpty();
            assertThat(old.state()).hasToString(state);
            old.whenAsked(new Size("a"))
                    .thenAnswer(LONG)
                    .and()
                    .when(new Add("a", "third"))
                    .thenReply(LONG + 1);
        }
    }

    @Test
    void threadsCanBranchFromOneKit() {
        var shared = after(LONG, kit(entities(adding)));

        IntStream.range(1, 9)
                .parallel()
                .forEach(steps -> after(
                                steps,
                                shared.whenAsked(new Size("a")).thenAnswer(LONG).and())
                        .whenAsked(new Size("a"))
                        .thenAnswer(LONG + steps));
    }

    @Test
    void aFailedStepLeavesItsKitAsItWas() {
        for (StateMachine<?> machine : both(adding)) {
            var kit = after(LONG, kit(machine));
            kit = survives(kit, "broken", each -> each.given(new Add("a", "lost"), new Add("a", "throw")));
            kit = survives(kit, "was given was modified in place", each -> each.when(new Add("a", "spoil")));
            kit = survives(kit, "received was modified in place", each -> each.whenAsked(new Spoil("a")));
            kit = survives(kit, "No effect with the key", each -> each.whenDelivered("none"));
            kit.whenAsked(new Size("a")).thenAnswer(LONG + 4);
        }
    }

    private static <S> StateMachineTestKit<S> survives(
            StateMachineTestKit<S> kit, String message, Consumer<StateMachineTestKit<?>> step) {
        String state = kit.state().toString();
        assertThatThrownBy(() -> step.accept(kit)).hasMessageContaining(message);
        assertThat(kit.state()).hasToString(state);
        return kit.given(new Add("a", "next"));
    }

    @Test
    void findsAnEntityThatARefusedCommandModifies() {
        var machine = Entities.startingFrom(new Lines(List.of()), Add.class, Add::key)
                .on(Add.class, adding)
                .rejectingOnException()
                .build();

        assertThatThrownBy(() -> after(LONG, kit(machine)).when(new Add("a", "spoil and throw")))
                .hasMessageContaining("a refused command was given was modified in place");
    }

    @Test
    void findsACounterInALateStep() {
        Fold<Lines, Add, Integer> counter = (lines, add, meta) ->
                Applied.of(lines.plus(add.text().equals("count") ? "n" + folds.incrementAndGet() : ""), 0);

        for (StateMachine<?> machine : both(counter)) {
            assertThatThrownBy(() -> after(LONG, kit(machine)).when(new Add("b", "count")))
                    .hasMessageContainingAll("text=count] the state", "static variable");
        }
    }

    record Texts(Set<String> all) {}

    record First(String key) implements Query<String> {}

    @Test
    void findsHashOrderInALateStepAndInAQueryOfAnEntity() {
        var machine = Entities.startingFrom(new Texts(Set.of()), Add.class, Add::key)
                .on(Add.class, (texts, add, meta) -> {
                    Set<String> all = new HashSet<>(texts.all());
                    all.add(add.text());
                    boolean ordered = add.text().equals("first");
                    return Applied.of(
                            new Texts(all), ordered ? texts.all().toString().hashCode() : 0);
                })
                .answering(
                        First.class,
                        First::key,
                        (texts, first) -> texts.all().iterator().next())
                .build();
        var kit = after(LONG, StateMachineTestKit.of(machine).withoutEncoding());

        assertThatThrownBy(() -> kit.when(new Add("a", "first"))).hasMessageContaining("another order");
        assertThatThrownBy(() -> kit.whenAsked(new First("a"))).hasMessageContaining("iteration order");
    }

    @Test
    void findsAVariableThatOnlyAnEarlierFoldHasRead() {
        AtomicInteger hour = new AtomicInteger();
        Fold<Lines, Add, Integer> reading =
                (lines, add, meta) -> Applied.of(lines.plus(""), add.text().equals("read") ? hour.get() : 0);

        for (StateMachine<?> machine : both(reading)) {
            var early = kit(machine).given(new Add("b", "read"));
            assertFound(early, hour::incrementAndGet, 1, "text=read] the reply");
            var late = after(LONG, kit(machine).given(new Add("b", "read")));
            assertFound(late, hour::incrementAndGet, LONG, "text=read] the reply");
        }
    }

    @Test
    void findsAnEarlierStateThatIsModifiedLater() {
        List<Lines> kept = new ArrayList<>();
        Fold<Lines, Add, Integer> keeping = (lines, add, meta) -> {
            kept.add(lines.plus(add.text()));
            return Applied.of(kept.get(kept.size() - 1), 0);
        };

        for (StateMachine<?> machine : both(keeping)) {
            kept.clear();
            var late = after(LONG, kit(machine).given(new Add("b", "kept")));
            assertFound(
                    late,
                    () -> kept.subList(0, 2).forEach(Lines::spoil),
                    LONG,
                    "The state after Add[key=b, text=kept] was modified in place");
        }
    }

    private static void assertFound(StateMachineTestKit<?> kit, Runnable change, int stepsMax, String message) {
        change.run();
        assertThatThrownBy(() -> after(stepsMax, kit)).hasMessageContaining(message);
    }
}
