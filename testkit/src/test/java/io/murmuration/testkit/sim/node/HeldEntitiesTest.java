package io.murmuration.testkit.sim.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.Table;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The framework's own timers share one queue with those that are held. */
final class HeldEntitiesTest {
    private static final Table<String> NOTES = Table.of("notes", String.class);

    sealed interface Change {
        String key();
    }

    record Fill(String key) implements Change, Command<Void> {}

    record Delete(String key) implements Change, Command<Void> {}

    record Remind(String key) implements Change, Command<Void> {}

    record Ring(String key) implements Change, Command<Void> {}

    record Mail(String key) {}

    private static final StateMachine<Entities<Integer>> MACHINE = Entities.startingFrom(0, Change.class, Change::key)
            .table(NOTES)
            .onRows(Fill.class, (value, rows, fill, meta) -> {
                IntStream.range(0, 200).forEach(row -> rows.put(NOTES, meta.index() + "n" + row, "x"));
                return Applied.of(1);
            })
            .on(Delete.class, (value, delete, meta) -> Applied.of(value).delete())
            .on(
                    Remind.class,
                    (value, remind, meta) -> Applied.of(1).schedule("t", Duration.ZERO, new Ring(remind.key())))
            .on(Ring.class, (value, ring, meta) -> Applied.of(2).emit("mail", new Mail(ring.key())))
            .emitting(Mail.class)
            .build();

    private static List<String> timers(LoneLeader leader) {
        return leader.machine.appliedState().managed().timers.copy().stream()
                .map(ManagedState.Timer::key)
                .toList();
    }

    private static LoneLeader holding(boolean onDisk) {
        LoneLeader leader = new LoneLeader(MACHINE, onDisk);
        leader.held = Set.of(HeldWork.TIMERS);
        leader.restart(MACHINE);
        return leader;
    }

    @Test
    void aLaterTimerFiresAfterSeveralWavesOfReleasedOnes() {
        LoneLeader leader = holding(true);
        IntStream.range(0, 4_200).forEach(each -> leader.ask(null, new Remind("k" + each)));
        leader.pass(1);
        leader.ask(null, new Remind("late"));

        leader.held = Set.of();
        leader.restart(MACHINE);

        assertThat(timers(leader)).isEmpty();
        assertThat(leader.machine.appliedState().managed().effects.copy().stream()
                        .max(Comparator.comparingLong(ManagedState.Effect::index))
                        .map(last -> leader.codec.decode(last.value())))
                .contains(new Mail("late"));
    }

    @Test
    void rowsAreSweptBehindHeldTimers() {
        sweepsBehindHeldTimers(holding(false));
        sweepsBehindHeldTimers(holding(true));
    }

    private static void sweepsBehindHeldTimers(LoneLeader leader) {
        IntStream.range(0, 10).forEach(each -> leader.ask(null, new Fill("large")));
        leader.ask(null, new Remind("a"));
        leader.ask(null, new Delete("large"));
        leader.ask(null, new Remind("b"));
        assertThat(timers(leader)).containsExactly("a/t", "//sweep", "b/t");

        leader.pass(100);

        assertThat(timers(leader)).containsExactly("a/t", "b/t");
        assertThat(leader.machine.appliedState().expiry().unfinished().get()).isNull();
        assertThat(leader.follower(MACHINE).appliedState().managed().timers.parkedCount())
                .isEqualTo(2);
        assertThat(leader.delivered).isEmpty();

        leader.held = Set.of();
        leader.restart(MACHINE);
        leader.pass(100);
        assertThat(leader.delivered).containsExactly(new Mail("a"), new Mail("b"));
    }
}
