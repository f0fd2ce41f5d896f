package io.murmuration.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Index;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The kit shows what a leader would only log, or leave to an operator. */
final class KitFailuresTest {
    sealed interface Step extends Command<Void> {}

    record Later(Step step) implements Step {}

    record PutRow(String row) implements Step {}

    record CaptureHold() implements Step {}

    record CountRows() implements Step {}

    private static final Table<Long> HOLDS = Table.of("holds", Long.class);
    private static final Index<Long, Long> BY_AMOUNT =
            HOLDS.index("amount", amount -> amount).addedIn(1);

    private static final StateMachine<Entities<Integer>> MACHINE = Entities.startingFrom(0, Step.class, step -> "ann")
            .table(HOLDS)
            .index(BY_AMOUNT)
            .on(
                    Later.class,
                    (count, later, meta) -> Applied.of(count).schedule("t", Duration.ofSeconds(1), later.step()))
            .onRows(PutRow.class, (count, rows, put, meta) -> {
                rows.put(HOLDS, put.row(), 100L);
                return Applied.of(count);
            })
            .onRows(CaptureHold.class, (count, rows, capture, meta) -> {
                rows.delete(HOLDS, "h");
                return Applied.<Integer, Void>rejected(count, "It has expired.")
                        .schedule("refund", Duration.ZERO, new PutRow("r"));
            })
            .onRows(
                    CountRows.class,
                    (count, rows, any, meta) ->
                            Applied.of(rows.page(BY_AMOUNT.all()).values().size()))
            .version(1)
            .build();

    private final StateMachineTestKit<Entities<Integer>> kit = StateMachineTestKit.of(MACHINE);

    @Test
    void warnsOnceOfARejectionThatLosesItsRows() {
        PrintStream original = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setErr(new PrintStream(printed, true, UTF_8));
        try {
            kit.given(new PutRow("h")).when(new CaptureHold()).thenRejected("It has expired.");
        } finally {
            System.setErr(original);
        }

        assertThat(printed.toString(UTF_8)).containsOnlyOnce("CaptureHold discards its changes to rows");
    }

    @Test
    void aTimerThatIsRefusedFailsTheTest() {
        assertThatThrownBy(() -> kit.given(new Later(new PutRow(""))).passing(Duration.ofSeconds(1)))
                .hasMessageContainingAll("was set aside", "The key of a row");
    }

    @Test
    void aTimerThatAwaitsAnIndexFiresAfterItsBuild() {
        var waiting = StateMachineTestKit.ofVersion(MACHINE, 0)
                .given(new PutRow("h"), new Later(new CountRows()))
                .passing(Duration.ofSeconds(1));
        assertThat(waiting.timers()).hasSize(1);

        assertThat(waiting.whenActivated(1).and().passing(Duration.ZERO).state().find("ann"))
                .contains(1);
    }
}
