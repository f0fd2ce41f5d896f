package io.murmuration.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StateMachineTest {
    private static final Meta META = new Meta(7, 2, Instant.ofEpochMilli(1), Duration.ZERO);

    sealed interface Change extends Command<Long> permits Add, Reset, Rare {}

    record Add(long amount) implements Change {}

    record Reset() implements Change {}

    sealed interface Rare extends Change permits Twice {}

    record Twice() implements Rare {}

    enum Step implements Command<Long> {
        UP {
            @Override
            long by() {
                return 1;
            }
        },
        DOWN {
            @Override
            long by() {
                return -1;
            }
        };

        abstract long by();
    }

    record Withdraw(long amount) implements Command<String> {}

    interface Open extends Command<Long> {}

    record Late() implements Open {}

    static class Loose implements Command<Long> {}

    private static StateMachine.Builder<Long> counter() {
        return StateMachine.startingFrom(0L)
                .fold(Add.class, (count, add) -> count + add.amount())
                .fold(Reset.class, (count, reset) -> 0L);
    }

    @Test
    void repliesTheNewStateInTheShortForm() {
        StateMachine<Long> machine =
                counter().fold(Twice.class, (count, twice) -> 2 * count).covering(Change.class);

        Applied<Long, ?> applied = machine.apply(4L, new Add(5), META);

        assertThat(applied.state()).isEqualTo(9L);
        assertThat(applied.reply()).isEqualTo(9L);
        assertThat(machine.commands()).containsExactly(Add.class, Reset.class, Twice.class);
    }

    @Test
    void refusesToBeBuiltIncompleteAlsoBelowANestedFamily() {
        assertThatThrownBy(() -> counter().covering(Change.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("No fold for StateMachineTest.Twice; add .on(Twice.class, ...).");
    }

    @Test
    void refusesAFoldOutsideOfTheFamily() {
        StateMachine.Builder<Long> builder =
                counter().fold(Twice.class, (count, twice) -> 2 * count).fold(Late.class, (count, late) -> count);

        assertThatThrownBy(() -> builder.covering(Change.class)).hasMessageContaining("does not belong to");
    }

    @Test
    void refusesASecondFoldForOneCommand() {
        StateMachine.Builder<Long> builder = counter();

        assertThatThrownBy(() -> builder.fold(Add.class, (count, add) -> count))
                .hasMessageContaining("has a fold already");
    }

    @Test
    void refusesFamiliesThatAreOpenToSubclasses() {
        StateMachine.Builder<Long> ofInterface = StateMachine.startingFrom(0L).fold(Late.class, (count, late) -> count);
        StateMachine.Builder<Long> ofClass = StateMachine.startingFrom(0L).fold(Loose.class, (count, loose) -> count);

        assertThatThrownBy(() -> ofInterface.covering(Open.class)).hasMessageContaining("open to subclasses");
        assertThatThrownBy(() -> ofClass.covering(Loose.class)).hasMessageContaining("open to subclasses");
    }

    @Test
    void namesTheKindOfFamilyThatIsOpenToSubclasses() {
        assertThatThrownBy(() -> counter().covering(Open.class)).hasMessageContaining("its command types");
        assertThatThrownBy(() -> counter().covering(Add.class, Query.class))
                .hasMessageContaining("Query is open to subclasses, so its query types");
    }

    @Test
    void refusesAFoldForAnInterface() {
        StateMachine.Builder<Long> builder = StateMachine.startingFrom(0L);

        assertThatThrownBy(() -> builder.fold(Open.class, (count, open) -> count))
                .hasMessageContaining("is abstract");
    }

    @Test
    void foldsConstantsOfAnEnumThatHaveBodies() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .fold(Step.class, (count, step) -> count + step.by())
                .covering(Step.class);

        assertThat(machine.apply(1L, Step.DOWN, META).state()).isEqualTo(0L);
    }

    @Test
    void passesOnARejectionWithTheStateThatTheFoldKeeps() {
        StateMachine<Long> machine = StateMachine.startingFrom(3L)
                .on(
                        Withdraw.class,
                        (balance, withdraw, meta) -> withdraw.amount() > balance
                                ? Applied.rejected(balance, "only " + balance + " left")
                                : Applied.of(balance - withdraw.amount(), "done at " + meta.index()))
                .covering(Withdraw.class);

        assertThat(machine.apply(3L, new Withdraw(4), META)).isEqualTo(Applied.rejected(3L, "only 3 left"));
        assertThat(machine.apply(3L, new Withdraw(2), META)).isEqualTo(Applied.of(1L, "done at 7"));
    }

    @Test
    void reportsWhichFoldIsMissingOrReturnedNull() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .<String, Withdraw>on(Withdraw.class, (balance, withdraw, meta) -> null)
                .covering(Withdraw.class);

        assertThatThrownBy(() -> machine.apply(0L, new Add(1), META))
                .hasMessageContaining("No fold for StateMachineTest.Add");
        assertThatThrownBy(() -> machine.apply(0L, new Withdraw(1), META)).hasMessageContaining("returned null");
    }

    @Test
    void anAnswerIsAReplyOrAReason() {
        assertThatThrownBy(() -> new Applied<>(1L, "reply", "reason")).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void newRandomDiffersForEachGroupIndexAndTerm() {
        Set<Long> firsts = new HashSet<>();
        Set<Integer> codes = new HashSet<>();
        for (int each = 0; each < 8_000; each++) {
            UUID group = new UUID(each % 2, each / 2 % 4);
            Meta meta = new Meta(each / 8 % 100, each / 800, Instant.EPOCH, Duration.ZERO, group, 0);
            firsts.add(meta.newRandom().nextLong());
            codes.add(meta.newRandom().nextInt(256));
        }

        assertThat(firsts).hasSize(8_000);
        assertThat(codes).hasSize(256);
    }

    @Test
    void newRandomNeverChangesItsNumbers() {
        Meta meta = new Meta(7, 2, Instant.EPOCH, Duration.ZERO, new UUID(3, 4), 0);
        Random random = meta.newRandom();

        assertThat(List.of(random.nextLong(), random.nextInt(1_000))).isEqualTo(List.of(7971713897621434599L, 469));
        assertThat(meta.newRandom().nextLong()).isEqualTo(7971713897621434599L);
    }

    /** The numbers are those that 0.6.0 gave to folds from {@code Meta.random()}, on which their logs depend. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, 0, -3281760442914544405, 676",
        "7, 2, 0, -7839325803092843282, 218",
        "9000000000, 41, 0, -9119202042506812524, 762",
        "7, 2, 3, -4427839982155264460, 224"
    })
    void aFoldCanDrawTheNumbersOfItsOldLog(long index, long term, int step, long first, int second) {
        Meta meta = new Meta(index, term, Instant.EPOCH, Duration.ZERO, new UUID(5, 6), 0, 0, Optional.empty(), step);

        Random random =
                meta.step() > 0 ? meta.newRandom() : new Random(meta.index() * 0x9E3779B97F4A7C15L ^ meta.term());

        assertThat(random.nextLong()).isEqualTo(first);
        assertThat(random.nextInt(1_000)).isEqualTo(second);
    }
}
