package io.murmuration.core.apply;

import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.rows.ListedOutcomes;
import io.murmuration.core.apply.rows.ManagedRows;
import io.murmuration.core.apply.rows.RowEffects;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.rows.RowTimers;
import io.murmuration.core.apply.tables.EffectBacklog;
import io.murmuration.core.apply.tables.HeapEffects;
import io.murmuration.core.apply.tables.HeapKeys;
import io.murmuration.core.apply.tables.HeapTimers;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.apply.tables.PartitionUse;
import io.murmuration.core.apply.tables.Timers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.RowCounters;
import io.murmuration.machine.Action;
import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CalledFold;
import io.murmuration.machine.internal.Calls;
import io.murmuration.machine.internal.Refusals;
import io.murmuration.machine.internal.RequestOrAnswer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The mutable form of {@link ManagedState}, and the actions of folds on it. The three tables are replaced when they
 * become rows, so nothing may keep a reference to them. Not thread-safe.
 */
public final class ManagedTables {

    private final ManagedRows rows;

    public Timers timers;
    public EffectBacklog effects;
    public IdempotencyKeys keys;
    public int version;
    public final StoredHold hold;
    public final ListedOutcomes outcomes;

    /**
     * What each partition has set aside in the reserve under this node's leadership, if any has. It is not replicated,
     * and the copies for dry runs share it.
     */
    public PartitionUse setAsideInReserve = new PartitionUse();

    /** On the leader, receives the name of each effect key whose parked timers may be able to fire. */
    @Nullable
    public Consumer<String> mayResume;

    /**
     * An action with its value encoded, so that performing it cannot fail.
     *
     * @param value the timer's command, the effect or the event; null for a cancellation
     * @param digest a digest of the value, equal on all replicas that have not diverged
     * @param emitter null except for the effect of a called fold
     */
    public record Prepared(
            Action action,
            @Nullable Encoded value,
            long digest,
            @Nullable CalledFold emitter) {}

    ManagedTables(ManagedState state, ManagedRows rows) {
        this.rows = rows;
        RowCounters counters = state.rows();
        timers = counters == null ? new HeapTimers(state.timers()) : new RowTimers(rows, counters.timers());
        effects = counters == null ? new HeapEffects(state.effects()) : new RowEffects(rows, counters.effects());
        keys = counters == null
                ? new HeapKeys(state.retention(), state.keys())
                : new RowKeys(rows, state.retention(), counters.keys());
        version = state.version();
        hold = new StoredHold(state.held());
        outcomes = new ListedOutcomes(rows, this::areRows, effect -> ((RowEffects) effects).ownerOf(effect));
    }

    public boolean isEmpty() {
        return timers.count() == 0 && effects.count() == 0 && keys.count() == 0;
    }

    public boolean areRows() {
        return keys instanceof RowKeys;
    }

    /** What a snapshot holds besides any rows. */
    public ManagedState copy() {
        if (!areRows()) {
            return listed();
        }
        RowCounters counters = new RowCounters(
                ((RowTimers) timers).counters(), ((RowEffects) effects).counters(), ((RowKeys) keys).counters());
        return new ManagedState(version, List.of(), List.of(), keys.retention(), List.of(), counters, hold.bits());
    }

    /** Also reads any rows into the heap, which only tests can afford. */
    ManagedState listed() {
        return new ManagedState(
                version, timers.copy(), effects.copy(), keys.retention(), keys.copy(), null, hold.bits());
    }

    /** Moves everything from the heap into rows, in an order that is the same on all replicas. */
    void moveTo(ManagedRows rows) {
        List<ManagedState.Timer> oldTimers = timers.copy();
        List<ManagedState.Effect> oldEffects = effects.copy();
        List<ManagedState.Key> oldKeys = keys.copy();
        Consumer<String> listener = effects.listener();
        timers = new RowTimers(rows, RowCounters.INITIAL.timers());
        effects = new RowEffects(rows, RowCounters.INITIAL.effects());
        keys = new RowKeys(rows, keys.retention(), RowCounters.INITIAL.keys());
        oldEffects.sort(Comparator.comparingLong(ManagedState.Effect::index));
        drain(oldTimers, ((RowTimers) timers)::adopt);
        drain(oldEffects, effects::add);
        drain(oldKeys, ((RowKeys) keys)::adopt);
        effects.listen(listener);
    }

    /** Releases each item at once, so that the heap never holds both forms of all. */
    private static <T> void drain(List<T> items, Consumer<T> target) {
        Collections.reverse(items);
        while (!items.isEmpty()) {
            target.accept(items.remove(items.size() - 1));
        }
    }

    /** Whether a timer with a wall-clock time is so late that the clock may be wrong. */
    public boolean hasImplausibleTimer(long clockMillis) {
        ManagedState.Timer first = timers.firstOnClock();
        return first != null && clockMillis - first.dueMillis() > LogTime.LATE_MILLIS_MAX;
    }

    /** The earliest wall-clock time whose timers may fire. Earlier ones wait for an operator or a corrected clock. */
    public long firesFromMillis(long clockMillis) {
        return hold.releasesLateTimers() ? 0 : Math.max(0, clockMillis - LogTime.LATE_MILLIS_MAX);
    }

    /**
     * The timer with a wall-clock time that an entry fires at this time, or null. None overtakes a late one of its own
     * entity, which fires first instead. A plain state has no entities, so all its timers wait.
     */
    public ManagedState.@Nullable Timer dueOnClock(long clockMillis) {
        ManagedState.Timer first = timers.firstOnClock();
        ManagedState.Timer next = timers.firstOnClock(firesFromMillis(clockMillis));
        if (first == null || next == null || next.dueMillis() > clockMillis) {
            return null;
        }
        if (next.dueMillis() == first.dueMillis()) {
            return next;
        }
        return timers instanceof RowTimers ofEntities ? ofEntities.firstOnClockBeside(next) : null;
    }

    /** A release lasts only until the late timers are gone, so it excuses no later jump of the clock. */
    void endLateRelease(long clockMillis) {
        if (hold.releasesLateTimers() && !hasImplausibleTimer(clockMillis)) {
            hold.releaseLateTimers(false);
        }
    }

    /**
     * Gives each timer with a wall-clock time its delay from now. Below feature level 8, it has only that delay. So has
     * one that is due, so that it cannot jump the queue, with two exceptions. It keeps its place if it follows the
     * timer that has scheduled it, as without an outage. It waits if it is implausibly late while the clock is in
     * doubt.
     */
    List<Action> timed(List<Action> actions, PreparedEntry entry, ReplayRules rules) {
        LogTime now = entry.time();
        ManagedState.Timer fired = entry.timer();
        long reached = fired != null && fired.isOnClock() ? fired.dueMillis() : now.clockMillis();
        List<Action> timed = null;
        for (int at = 0; at < actions.size(); at++) {
            if (actions.get(at) instanceof Action.Schedule timer && timer.at() != null) {
                long delay = timer.at().toEpochMilli() - now.clockMillis();
                boolean waits = timer.at().toEpochMilli() > reached
                        || (-delay > LogTime.LATE_MILLIS_MAX && hasImplausibleTimer(now.clockMillis()));
                Instant kept = rules.timesByClock() && waits ? timer.at() : null;
                timed = timed == null ? new ArrayList<>(actions) : timed;
                timed.set(at, new Action.Schedule(timer.key(), Duration.ofMillis(delay), timer.command(), kept));
            }
        }
        return timed == null ? actions : timed;
    }

    /**
     * Encodes a fold's actions, with digests for any chain. Changes nothing, and throws if a value cannot be encoded.
     */
    static List<Prepared> prepare(
            List<Action> actions,
            List<CalledFold> emitters,
            Codec codec,
            @Nullable OutcomeChain chain,
            @Nullable ActionMeter meter) {
        if (actions.isEmpty()) {
            return List.of();
        }
        List<Prepared> all = new ArrayList<>(actions.size());
        int emitted = 0;
        for (Action action : actions) {
            Object value = valueOf(action);
            Encoded encoded = value == null ? null : encode(action, value, codec);
            if (meter != null) {
                meter.add(action.key().length() + (encoded == null ? 0 : encoded.size()));
            }
            if (value == null || encoded == null) {
                all.add(new Prepared(action, null, 0, null));
            } else {
                all.add(new Prepared(
                        action,
                        encoded,
                        chain == null ? 0 : chain.digest(encoded.manifest(), codec.compared(value, encoded)),
                        action instanceof Action.Emit && emitted < emitters.size() ? emitters.get(emitted++) : null));
            }
        }
        return Collections.unmodifiableList(all);
    }

    /** A reply that cannot be encoded never stops a replica, so neither may an answer. */
    private static Encoded encode(Action action, Object value, Codec codec) {
        try {
            return codec.encode(value);
        } catch (Codec.CodecException refused) {
            if (action instanceof Action.Publish) {
                throw Refusals.of(
                        "The event " + value.getClass().getSimpleName() + " cannot be stored. " + refused.getMessage(),
                        refused);
            }
            RequestOrAnswer<?> carrier = RequestOrAnswer.in(value);
            throw carrier == null
                    ? refused
                    : Refusals.of(
                            "The request " + carrier.commandType().getSimpleName() + " or its answer cannot be sent. "
                                    + refused.getMessage(),
                            refused);
        }
    }

    private static @Nullable Object valueOf(Action action) {
        if (action instanceof Action.Schedule timer) {
            return timer.command();
        }
        if (action instanceof Action.Publish published) {
            return published.event();
        }
        return action instanceof Action.Emit emit ? emit.effect() : null;
    }

    void hold(ManagedState.Timer timer, ManagedState.Hold hold, LogTime now) {
        if (timer.isOnClock()) {
            timers.schedule(timer.key(), now.elapsedMillis(), timer.command(), hold);
        } else {
            timers.hold(timer, hold);
        }
        if (mayResume != null && hold instanceof ManagedState.Parked parked) {
            mayResume.accept(parked.queue());
        }
    }

    void remove(String queue, ManagedState.Effect effect, LogTime now) {
        outcomes.removed(effect, now.elapsedMillis());
        effects.remove(queue, effect);
        if (mayResume != null && timers.countIn(queue) > 0) {
            mayResume.accept(queue);
        }
    }

    /** Performs the actions of the entry that was just added to the chain. */
    void perform(List<Prepared> actions, Meta meta, OutcomeChain chain, ReplayRules rules, @Nullable FeedRows feed) {
        int emitted = 0;
        Meta emitting = meta;
        for (int at = 0; at < actions.size(); at++) {
            Prepared each = actions.get(at);
            String key = each.action().key();
            Encoded value = each.value();
            if (value == null) {
                timers.cancel(key);
                chain.addAction(key, OutcomeChain.CANCELLED, 0);
            } else if (each.action() instanceof Action.Schedule timer) {
                Instant instant = timer.at();
                long due = instant != null
                        ? instant.toEpochMilli()
                        : meta.elapsed().toMillis()
                                + timer.delay().plusNanos(999_999).toMillis();
                timers.schedule(key, due, value, instant == null ? null : new ManagedState.OnClock());
                chain.addAction(key, due, each.digest());
            } else if (each.action() instanceof Action.Publish) {
                if (feed != null) {
                    feed.publish(key, value, meta, rules);
                }
                chain.addAction(key, OutcomeChain.PUBLISHED, each.digest());
            } else {
                CalledFold called = each.emitter();
                int step = called == null ? 0 : called.step();
                if (step != emitting.step()) {
                    emitting = Calls.atStep(meta, step);
                    emitted = 0;
                }
                emitted++;
                rows.emittedBy(called);
                long elapsed = rules.agesEffects() ? meta.elapsed().toMillis() : ManagedState.Effect.UNKNOWN;
                effects.add(new ManagedState.Effect(
                        key, emitting.id(-emitted), meta.index(), meta.time().toEpochMilli(), value, elapsed));
                chain.addAction(key, OutcomeChain.EMITTED, each.digest());
            }
        }
    }
}
