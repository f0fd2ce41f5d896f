package io.murmuration.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

class EntitiesTest {
    private static final Meta META = new Meta(1, 1, Instant.EPOCH, Duration.ZERO);
    private static final String LAST = Character.toString(Character.MAX_CODE_POINT);

    sealed interface Change {
        String key();
    }

    record Add(String key, long amount) implements Change, Command<Long> {}

    record Refuse(String key, long penalty) implements Change, Command<Void> {}

    record Remove(String key) implements Change, Command<Void> {}

    record Later(String key, String timer, String target) implements Change, Command<Void> {}

    record Give(String key, String to) implements Change, Command<Void> {}

    record Get(String key) implements Query<Long> {}

    private final StateMachine<Entities<Long>> machine = Entities.startingFrom(0L, Change.class, Change::key)
            .fold(Add.class, (count, add) -> count + add.amount())
            .on(Refuse.class, (count, refuse, meta) -> Applied.rejected(count - refuse.penalty(), "no"))
            .on(
                    Remove.class,
                    (count, remove, meta) -> Applied.of(count).delete().cancel("t"))
            .on(
                    Later.class,
                    (count, later, meta) ->
                            Applied.of(count).schedule(later.timer(), Duration.ZERO, new Remove(later.target())))
            .on(
                    Give.class,
                    (count, give, meta) -> Applied.of(count)
                            .emit("gifts", new Add(give.to(), count))
                            .delete())
            .emitting(Add.class)
            .answering(Get.class, Get::key, (count, get) -> count)
            .build();

    private Entities<Long> state = machine.initial();

    private Applied<Entities<Long>, ?> apply(Command<?> command) {
        Applied<Entities<Long>, ?> result = machine.apply(state, command, META);
        state = result.state();
        return result;
    }

    @Test
    void anEntityExistsFromItsFirstChangeUntilItIsDeleted() {
        apply(new Add("a", 0));
        apply(new Refuse("a", 0));
        assertThat(state.size()).isZero();
        assertThat(machine.answer(state, new Get("a"))).isEqualTo(0L);

        apply(new Add("a", 2));
        apply(new Add("a", -2));
        apply(new Refuse("b", 1));
        assertThat(state.find("a")).contains(0L);
        assertThat(state.find("b")).contains(-1L);

        apply(new Remove("a"));
        apply(new Remove("never"));
        assertThat(state.find("a")).isEmpty();
        assertThat(state.size()).isEqualTo(1);
        assertThat(machine.initial().size()).isZero();
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = {"\uD800", "x\uDC00"})
    void aCommandWithAnInvalidKeyIsRejected(String key) {
        apply(new Add("?", 1));
        apply(new Add("x?", 1));

        assertThat(apply(new Add(key, 1)).reason()).contains("1 to 256 characters of valid Unicode");
        assertThat(apply(new Add("k".repeat(257), 1)).reason()).isNotNull();
        assertThat(state.find(key)).isEmpty();
        assertThat(state.size()).isEqualTo(2);
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = "\uD800")
    void aCommandThatSendsToAnInvalidKeyIsRejectedAndChangesNothing(String to) {
        apply(new Add("a", 5));

        Applied<?, ?> result = apply(new Give("a", to));

        assertThat(result.reason()).startsWith("The key of the receiving entity must have 1 to 256 characters");
        assertThat(result.actions()).isEmpty();
        assertThat(state.find("a")).contains(5L);
        assertThat(apply(new Give("a", "b")).actions()).containsExactly(new Action.Emit("gifts", new Add("b", 5)));
    }

    @Test
    void timersOfDifferentEntitiesNeverShareAKey() {
        assertThat(timerKey("a", "b/c")).isEqualTo("a/b/c");
        assertThat(timerKey("a/b", "c")).isEqualTo("a%2Fb/c");
        assertThat(timerKey("a%2Fb", "c")).isEqualTo("a%252Fb/c");
        assertThat(apply(new Remove("a/b")).actions()).containsExactly(new Action.Cancel("a%2Fb/t"));
    }

    private String timerKey(String key, String timer) {
        return apply(new Later(key, timer, key)).actions().get(0).key();
    }

    @Test
    void aTimerCannotReachAnotherEntity() {
        assertThatThrownBy(() -> apply(new Later("a", "t", "b"))).hasMessageContaining("for another entity");
    }

    @Test
    void anotherKindOfMachineCannotDelete() {
        StateMachine<Long> plain = StateMachine.startingFrom(0L)
                .on(Remove.class, (count, remove, meta) -> Applied.of(count).delete())
                .covering(Remove.class);

        assertThatThrownBy(() -> plain.apply(0L, new Remove("a"), META)).hasMessageContaining("machine of Entities");
    }

    @Test
    void pagesCoverARangeInTheOrderOfCodePoints() {
        List<String> keys =
                List.of("\0", "a", "a\0", "ab", "a\uD7FF", "a\uE000", "a\uFFFF", "a😀", "a" + LAST, "b", LAST);
        keys.forEach(key -> apply(new Add(key, 1)));

        for (int limit = 1; limit <= keys.size(); limit++) {
            assertThat(all(KeyRange.all().limitedTo(limit))).isEqualTo(keys);
            assertThat(all(KeyRange.between("ab", "a😀").limitedTo(limit))).isEqualTo(keys.subList(3, 7));
        }
        for (String prefix : keys) {
            assertThat(all(KeyRange.withPrefix(prefix)))
                    .isEqualTo(
                            keys.stream().filter(key -> key.startsWith(prefix)).toList());
        }
        assertThat(all(KeyRange.withPrefix(""))).isEqualTo(keys);
        assertThat(all(KeyRange.between("b", "a"))).isEmpty();
        assertThat(state.page(KeyRange.withPrefix("b").limitedTo(1)).next()).isEmpty();
    }

    @Test
    void aCallerCannotContinueOutsideTheRange() {
        List.of("a", "b", "c").forEach(key -> apply(new Add(key, 1)));

        assertThat(all(KeyRange.withPrefix("b").continuingAt(Optional.of("a")))).containsExactly("b");
        assertThat(all(KeyRange.withPrefix("b").continuingAt(Optional.of("c")))).isEmpty();
    }

    @Test
    void aRangeChecksItsBoundsAndLimit() {
        assertThat(KeyRange.all().limitedTo(Integer.MAX_VALUE).limit()).isEqualTo(KeyRange.LIMIT_MAX);
        assertThatThrownBy(() -> KeyRange.all().limitedTo(0)).hasMessageContaining("at least 1");
        assertThatThrownBy(() -> KeyRange.withPrefix("\uD800")).hasMessageContaining("valid Unicode");
        assertThatThrownBy(() -> KeyRange.withPrefix(null)).hasMessage("A bound of a key range is null.");
    }

    private List<String> all(KeyRange range) {
        List<String> keys = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            Page<Long> page = state.page(range.continuingAt(next));
            page.entries().forEach(entry -> keys.add(entry.key()));
            next = page.next();
        } while (next.isPresent());
        return keys;
    }
}
