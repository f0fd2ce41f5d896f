package io.murmuration.actor.gateway;

import io.murmuration.PendingWork;
import io.murmuration.PendingWork.Page;
import io.murmuration.PendingWork.TimerState;
import io.murmuration.actor.MachineMessage.Pending;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.rows.RowPage;
import io.murmuration.core.apply.rows.RowTimers;
import io.murmuration.core.apply.rows.UnrepeatedEffects;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.Keys;
import io.murmuration.machine.StateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Cuts pages from a copy of a Machine's timers and effects. It decodes their values, so it runs on a caller's thread.
 */
record PendingPages(String group, StateMachine<?> machine, Codec codec) {
    private static final Comparator<Position> ORDER =
            Comparator.comparingLong(Position::number).thenComparing(Position::id);

    /** An item's place in its list, which is the same on every replica and does not change while it is pending. */
    record Position(long number, String id) {
        static @Nullable Position parse(@Nullable String text) {
            if (text == null) {
                return null;
            }
            try {
                int dot = text.indexOf('.');
                byte[] id = Base64.getUrlDecoder().decode(text.substring(dot + 1));
                return new Position(Long.parseLong(text.substring(0, dot)), new String(id, StandardCharsets.UTF_8));
            } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
                throw new IllegalArgumentException(
                        "The position is invalid. Pass the value of \"next\" from the previous page.", malformed);
            }
        }

        /** The id of a row is its sequence. A position from before the items became rows starts the list again. */
        static long sequenceOf(@Nullable Position position) {
            return position != null && position.id().matches("#[0-9]{1,18}")
                    ? Long.parseLong(position.id().substring(1))
                    : -1;
        }

        static Position ofRow(long number, long sequence) {
            return new Position(number, "#" + sequence);
        }

        String text() {
            return number + "."
                    + Base64.getUrlEncoder().withoutPadding().encodeToString(id.getBytes(StandardCharsets.UTF_8));
        }
    }

    private record Row<T>(Position position, Supplier<T> item) {}

    /** Runs on the Machine's thread. */
    static RowPage<?> timerRows(ManagedTables tables, @Nullable Position after, int limit) {
        return ((RowTimers) tables.timers).page(after == null ? 0 : after.number(), Position.sequenceOf(after), limit);
    }

    /** Runs on the Machine's thread. */
    static RowPage<?> effectRows(ManagedTables tables, @Nullable Position after, int limit) {
        long sequence = Position.sequenceOf(after);
        return tables.outcomes.withUnrepeated(((RowEffects) tables.effects).page(sequence, limit), sequence, limit);
    }

    private static <T> Page<T> pageOfRows(long index, RowPage<?> page, Function<RowPage.Item<?>, Row<T>> rowOf) {
        List<Row<T>> rows = page.items().stream().map(rowOf).toList();
        String next = page.more() ? rows.get(rows.size() - 1).position().text() : null;
        return new Page<>(
                index, page.total(), rows.stream().map(row -> row.item().get()).toList(), next);
    }

    Page<PendingWork.Timer> timers(Pending pending, @Nullable Position after, int limit) {
        if (pending.rows() != null) {
            return pageOfRows(pending.index(), pending.rows(), item -> {
                ManagedState.Timer timer = (ManagedState.Timer) item.value();
                return new Row<>(Position.ofRow(timer.dueMillis(), item.sequence()), () -> describe(timer, pending));
            });
        }
        return page(
                pending.index(),
                pending.state().timers(),
                timer -> new Row<>(
                        new Position(timer.dueMillis(), ManagedState.Timer.idOf(timer.key())),
                        () -> describe(timer, pending)),
                after,
                limit);
    }

    Page<PendingWork.Effect> effects(Pending pending, @Nullable Position after, int limit) {
        Map<UUID, ManagedView.Failing> failing = new HashMap<>();
        pending.failing().forEach(each -> failing.put(each.id(), each));
        if (pending.rows() != null) {
            return pageOfRows(pending.index(), pending.rows(), item -> {
                ManagedState.Effect effect = (ManagedState.Effect) item.value();
                return new Row<>(
                        Position.ofRow(effect.index(), item.sequence()),
                        () -> describe(effect, item.ahead(), failing.get(effect.id()), pending));
            });
        }
        Map<String, Integer> seen = new HashMap<>();
        return page(
                pending.index(),
                pending.state().effects(),
                effect -> {
                    int ahead = seen.merge(effect.key(), 1, Integer::sum) - 1;
                    return new Row<>(
                            new Position(effect.index(), effect.id().toString()),
                            () -> describe(effect, ahead, failing.get(effect.id()), pending));
                },
                after,
                limit);
    }

    private static <S, T> Page<T> page(
            long index, List<S> all, Function<S, Row<T>> rowOf, @Nullable Position after, int limit) {
        Comparator<Row<T>> order = Comparator.comparing(Row::position, ORDER);
        PriorityQueue<Row<T>> lowest = new PriorityQueue<>(order.reversed());
        boolean more = false;
        for (S each : all) {
            Row<T> row = rowOf.apply(each);
            if (after == null || ORDER.compare(row.position(), after) > 0) {
                lowest.add(row);
                if (lowest.size() > limit) {
                    lowest.remove();
                    more = true;
                }
            }
        }
        String next = more ? lowest.element().position().text() : null;
        List<Row<T>> rows = new ArrayList<>(lowest);
        rows.sort(order);
        return new Page<>(
                index, all.size(), rows.stream().map(row -> row.item().get()).toList(), next);
    }

    private PendingWork.Timer describe(ManagedState.Timer timer, Pending pending) {
        String error = UnreadableValues.whyNot(timer, machine, codec);
        TimerState state = TimerState.SCHEDULED;
        String waitsFor = null;
        if (timer.hold() instanceof ManagedState.Parked parked) {
            state = TimerState.PARKED;
            waitsFor = parked.queue();
        } else if (timer.hold() instanceof ManagedState.SetAside aside) {
            state = TimerState.SET_ASIDE;
            error = error == null ? aside.why() : error;
        }
        return new PendingWork.Timer(
                ManagedState.Timer.idOf(timer.key()),
                shortened(timer.key()),
                timer.command().manifest(),
                Duration.ofMillis(timer.dueInMillis(pending.elapsedMillis(), pending.wallClockMillis())),
                state,
                waitsFor,
                error);
    }

    private PendingWork.Effect describe(
            ManagedState.Effect effect, int ahead, ManagedView.@Nullable Failing failing, Pending pending) {
        if (effect.value().equals(UnrepeatedEffects.VALUE)) {
            String why = "this undone effect was not repeated. Find its id in the list of the restore, reverse it in"
                    + " the other system if necessary, and run "
                    + Remedy.named(Remedy.discardEffect(effect.id()), group);
            return new PendingWork.Effect(
                    effect.id(), "", effect.value().manifest(), effect.index(), Duration.ZERO, 0, 0, why);
        }
        String unreadable = UnreadableValues.whyNot(effect, machine, codec);
        return new PendingWork.Effect(
                effect.id(),
                shortened(effect.key()),
                effect.value().manifest(),
                effect.index(),
                Duration.ofMillis(effect.ageMillis(pending.elapsedMillis(), pending.wallClockMillis())),
                ahead,
                failing == null ? 0 : failing.attempts(),
                unreadable != null || failing == null ? unreadable : Remedy.named(failing.error(), group));
    }

    /** The round trip through UTF-8 replaces unpaired surrogates, which many JSON parsers refuse. */
    private static String shortened(String key) {
        String start = key.substring(0, Math.min(key.length(), Keys.LENGTH_MAX));
        return new String(start.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }
}
