package io.murmuration.core.apply.rows;

import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCounters;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Produces the rows of a new group's timers, effects and idempotency keys, unsorted and without reading any. Not
 * thread-safe.
 */
public final class RowLoader {
    private static final int SCHEDULED = 1;
    private static final int SET_ASIDE = 2;

    private final BiConsumer<byte[], byte[]> rows;
    private final int[] timers = new int[SET_ASIDE + 1];
    private int onClock;
    private int effects;
    private long effectBytes;
    private int keys;
    private long keyBytes;
    private long replyBytes;

    // The queue that is being counted.
    private String queue = "";
    private int queued;
    private long queuedBytes;
    private long firstQueued;

    public RowLoader(BiConsumer<byte[], byte[]> rows) {
        this.rows = rows;
    }

    /** Adds a timer that is not parked. Those that are due together fire in the order of these calls. */
    public void timer(ManagedState.Timer timer) {
        int list = timer.hold() == null ? SCHEDULED : SET_ASIDE;
        byte[] key = RowKind.TIMER.key(
                timer.isOnClock() ? RowCounters.TimerList.ON_CLOCK : list, timer.dueMillis(), timerCount());
        if (timer.isOnClock()) {
            onClock++;
        } else {
            timers[list]++;
        }
        rows.accept(key, RowFormat.ofTimer(timer));
        rows.accept(RowKind.TIMER_BY_ID.named(ManagedState.Timer.idOf(timer.key())), key);
    }

    private long timerCount() {
        return (long) timers[SCHEDULED] + timers[SET_ASIDE] + onClock;
    }

    /** Adds the next effect, and returns what {@link #queued} needs of it. */
    public Row effect(byte[] stored) {
        ManagedState.Effect effect = RowFormat.effect(stored);
        String name = ManagedState.nameOf(effect.key());
        long size = EffectBacklog.bytesOf(effect);
        rows.accept(RowKind.EFFECT.key(effects), stored);
        effectBytes += size;
        return new Row(
                RowKind.QUEUED.inQueue(name, effects++),
                new RowOutput().text(name).number(size).finish());
    }

    /** Takes the results of {@link #effect}, in the order of their keys. */
    public void queued(Row place) {
        RowInput in = new RowInput(place.value());
        String name = in.text();
        if (name.equals(queue)) {
            rows.accept(place.key(), ManagedRows.PRESENT);
        } else {
            endQueue();
            queue = name;
            firstQueued = RowKind.numberIn(place.key(), 1);
        }
        queued++;
        queuedBytes += in.number();
    }

    private void endQueue() {
        if (queued > 0) {
            rows.accept(
                    RowKind.EFFECT_QUEUE.named(queue),
                    new RowOutput()
                            .number(queued)
                            .number(queuedBytes)
                            .number(firstQueued)
                            .finish());
        }
        queued = 0;
        queuedBytes = 0;
    }

    /** Adds the next idempotency key, oldest first. */
    public void key(byte[] stored) {
        ManagedState.Key key = RowFormat.key(stored);
        rows.accept(RowKind.KEY.key(keyBytes), stored);
        rows.accept(
                RowKind.KEY_BY_NAME.named(ManagedState.Timer.idOf(key.key())),
                new RowOutput().number(keyBytes).finish());
        keys++;
        keyBytes += IdempotencyKeys.sizeOf(key.key());
        replyBytes += IdempotencyKeys.sizeOf(key.reply());
    }

    /** Adds the last rows of a group without partitions. */
    public RowCounters finish() {
        return finish(RowCounters.OfPartitions.NONE);
    }

    /** Adds the last rows. The group lists its keys by partition once it runs. */
    public RowCounters finish(RowCounters.OfPartitions partitions) {
        endQueue();
        List<RowCounters.TimerList> lists = new ArrayList<>();
        for (int list = 0; list < timers.length; list++) {
            lists.add(new RowCounters.TimerList(list, timers[list]));
        }
        if (onClock > 0) {
            lists.add(new RowCounters.TimerList(RowCounters.TimerList.ON_CLOCK, onClock));
        }
        return new RowCounters(
                new RowCounters.OfTimers(timerCount(), lists),
                new RowCounters.OfEffects(effects, effects, effectBytes),
                new RowCounters.OfKeys(0, keyBytes, 0, 0, keys, 0, replyBytes, partitions));
    }
}
