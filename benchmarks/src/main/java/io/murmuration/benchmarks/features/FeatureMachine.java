package io.murmuration.benchmarks.features;

import io.murmuration.machine.Action;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import io.murmuration.machine.StateMachine;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A counter of applied commands, which can also schedule and cancel timers. */
final class FeatureMachine {
    static final int DAY_MILLIS = 86_400_000;

    private FeatureMachine() {}

    /** The commands. Each replies with the count. */
    sealed interface Change extends Command<Long> {}

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Add(long amount, byte[] padding) implements Change {}

    /** Schedules or replaces a timer. */
    record Schedule(int id, int delayMillis) implements Change {}

    record Cancel(int id) implements Change {}

    /** Schedules a timer for each id in a range, except multiples of four, at random within a span after a delay. */
    record ScheduleMany(int from, int to, int delayMillis, int spanMillis) implements Change {}

    record CancelMany(int from, int to) implements Change {}

    /** A timer's command, with its due time on the leader's wall clock. */
    record Expire(long dueMillis) implements Change {}

    static StateMachine.Builder<Long> builder() {
        return StateMachine.startingFrom(0L)
                .fold(Add.class, (count, add) -> count + add.amount())
                .fold(Expire.class, (count, expire) -> count + 1)
                .on(
                        Schedule.class,
                        (count, it, meta) -> counted(count, List.of(timer(it.id(), it.delayMillis(), meta))))
                .on(Cancel.class, (count, it, meta) -> counted(count, List.of(new Action.Cancel(key(it.id())))))
                .on(ScheduleMany.class, FeatureMachine::scheduleMany)
                .on(CancelMany.class, FeatureMachine::cancelMany);
    }

    private static Applied<Long, Long> scheduleMany(long count, ScheduleMany range, Meta meta) {
        Random random = meta.newRandom();
        List<Action> actions = new ArrayList<>();
        for (int id = range.from(); id < range.to(); id++) {
            if (id % 4 != 0) {
                actions.add(timer(id, range.delayMillis() + random.nextInt(range.spanMillis()), meta));
            }
        }
        return counted(count, actions);
    }

    private static Applied<Long, Long> cancelMany(long count, CancelMany range, Meta meta) {
        List<Action> actions = new ArrayList<>();
        for (int id = range.from(); id < range.to(); id++) {
            actions.add(new Action.Cancel(key(id)));
        }
        return counted(count, actions);
    }

    private static Applied<Long, Long> counted(long count, List<Action> actions) {
        return Applied.of(count + 1, count + 1).withActions(actions);
    }

    private static Action timer(int id, int delayMillis, Meta meta) {
        return new Action.Schedule(
                key(id), Duration.ofMillis(delayMillis), new Expire(meta.time().toEpochMilli() + delayMillis));
    }

    /** Keys have the same length, however many there are. */
    private static String key(int id) {
        return "order-" + (1_000_000_000 + id);
    }
}
