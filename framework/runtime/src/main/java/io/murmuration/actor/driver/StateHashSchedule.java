package io.murmuration.actor.driver;

import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.model.StoreRecord.StateNoted;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a plain state is hashed for the journal and the other members, so that they can find a change that no
 * reply shows. That takes time in proportion to the state, so all groups of a node together spend about half a percent
 * of one core on each of the two. Not thread-safe.
 */
final class StateHashSchedule {
    /** Below the default election timeout, so that the hash shares the write of an idle log's commit index. */
    private static final long DELAY_NANOS = 250_000_000;

    /** How long a hash may hold up the folds. A slower one is repeated in the background if the state is immutable. */
    private static final long BLOCKING_NANOS_MAX = 5_000_000;

    /** A smaller state is always hashed, however slow the node is. */
    private static final int VALUES_PER_CLOCK_READ = 1_024;

    /** The pause after a hash, in multiples of its duration and for each replica of the node. */
    private static final long PAUSE_FACTOR = 200;

    private final Machine<?> core;
    private final ResultTracker results;
    private final HashExchange exchange;
    private final ReplicaHost host;
    private final EvictionShares node;
    private final Executor background;
    private final BooleanSupplier stopped;

    private long attemptedIndex;
    private long attemptedFold;
    private long notedIndex;
    private long dueAt = Deadline.NEVER;
    private long pauseNanos;
    private long pausedUntil;
    private long startedAt;
    private long previousNanos;
    private boolean running;
    private boolean large;

    StateHashSchedule(
            Machine<?> core,
            ResultTracker results,
            HashExchange exchange,
            ReplicaHost host,
            EvictionShares node,
            Executor background,
            BooleanSupplier stopped) {
        this.core = core;
        this.results = results;
        this.exchange = exchange;
        this.host = host;
        this.node = node;
        this.background = background;
        this.stopped = stopped;
        this.pausedUntil = host.nanos();
    }

    /** When {@link #wake} is to be called. */
    long wakeAt() {
        if (dueAt == Deadline.NEVER && !running && results.hasStateAfter(attemptedIndex)) {
            long now = host.nanos();
            dueAt = Deadline.after(now, Math.max(DELAY_NANOS, pausedUntil - now));
        }
        return dueAt;
    }

    /** The current pause between two hashes. */
    long pauseNanos() {
        return pauseNanos;
    }

    void wake() {
        if (Deadline.due(dueAt, host.nanos())) {
            hash();
        }
    }

    /** Called after each slice. The other members hash the same state, unless they need a longer pause. */
    void applied() {
        if (core.points().periodMillis() > pauseNanos / 1_000_000
                && !running
                && results.hasStateAfter(attemptedIndex)) {
            exchange.wantState();
            hash();
        }
    }

    private void hash() {
        dueAt = Deadline.NEVER;
        startedAt = host.nanos();
        long index = core.applied().index();
        Object state = core.state();
        attemptedIndex = index;
        boolean comparable = !core.appliedState().mayHaveOldForm() && !results.isOverridden();
        attemptedFold = comparable ? core.points().foldIndex() : 0;
        StateNoted hash = large ? null : results.hashState(index, state, after(startedAt + BLOCKING_NANOS_MAX));
        if (hash != null) {
            ended(hash);
            return;
        }
        running = true;
        background.execute(() -> host.toMachine(new MachineMessage.StateHashed(hashIfImmutable(index, state))));
    }

    private @Nullable StateNoted hashIfImmutable(long index, Object state) {
        try {
            return core.blueprint().codec().isImmutable(state) ? results.hashState(index, state, stopped) : null;
        } catch (Throwable unreadable) {
            ApplicationErrors.rethrowIfFatal(unreadable);
            return null;
        }
    }

    void ended(@Nullable StateNoted hash) {
        long now = host.nanos();
        // The shorter of two, so that neither class loading nor one GC pause delays the next hash for long.
        long nanos = Math.min(now - startedAt, previousNanos);
        previousNanos = now - startedAt;
        pauseNanos = nanos * PAUSE_FACTOR * node.replicas();
        pausedUntil = now + pauseNanos;
        large = running && hash != null && nanos > BLOCKING_NANOS_MAX;
        running = false;
        note(hash);
        if (hash != null) {
            exchange.hashed(attemptedFold, hash.hash());
        }
    }

    /** The replica is about to stop, so the folds can wait for longer. */
    void finish(long deadline) {
        if (results.hasStateAfter(notedIndex)) {
            note(results.hashState(core.applied().index(), core.state(), after(deadline)));
        }
    }

    private void note(@Nullable StateNoted hash) {
        if (hash != null && hash.index() > notedIndex) {
            notedIndex = hash.index();
            host.toLog(new LogMessage.NoteState(results.described(hash)));
        }
    }

    private BooleanSupplier after(long deadline) {
        int[] values = {0};
        return () -> ++values[0] % VALUES_PER_CLOCK_READ == 0 && Deadline.due(deadline, host.nanos());
    }
}
