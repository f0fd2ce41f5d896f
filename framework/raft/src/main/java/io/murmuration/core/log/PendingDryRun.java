package io.murmuration.core.log;

import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.VoterTypes;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the leader's next batch until the Machine has folded it in a dry run. At most one request is outstanding, and
 * its result counts only if nothing else was appended meanwhile. Not thread-safe.
 */
final class PendingDryRun {
    /** The most entries in one request, so that the Machine answers health probes in between. */
    static final int ENTRIES_MAX = 256;

    private long number;
    private int requested;
    private boolean waiting;
    private boolean continues;

    /** Whether the Machine may hold a copy of the state. */
    private boolean begun;

    private long overdueAt = Deadline.NEVER;

    /** Whether a deadline was set since the last result. Only one is, so that a slow dry run still ends. */
    private boolean timed;

    private boolean addsResults;

    boolean isWaiting() {
        return waiting;
    }

    /** How many of the queued entries the awaited result may refer to. */
    int reserved() {
        return waiting ? requested : 0;
    }

    DryRun request(List<Entry> entries, VoterTypes voters) {
        begun = true;
        waiting = true;
        requested = entries.size();
        return new DryRun(++number, entries, continues, true, voters);
    }

    void expectBy(long deadline) {
        if (!timed) {
            timed = true;
            overdueAt = deadline;
        }
    }

    long wakeAt() {
        return overdueAt;
    }

    /** Whether dry runs add results, so that the size of the queue says nothing about the room that it needs. */
    boolean addsResults() {
        return addsResults;
    }

    /** Returns true once, if there has been no result by the deadline. A busy Machine extends it. */
    boolean becomesOverdue(LogState state, long now) {
        if (!Deadline.due(overdueAt, now)) {
            return false;
        }
        boolean busy = state.isMachineBusy();
        overdueAt = busy ? Deadline.after(now, state.settings().timeoutNanos() / 2) : Deadline.NEVER;
        return !busy;
    }

    /** Whether this is the awaited result. If so, its entries must be appended, or {@link #discard} be called. */
    boolean accept(DryRun.Result result) {
        if (!waiting || result.number() != number) {
            return false;
        }
        waiting = false;
        continues = true;
        timed = false;
        if (!addsResults && !result.replaced().isEmpty()) {
            addsResults = result.replaced().values().stream().anyMatch(Payload.Evaluated.class::isInstance);
        }
        overdueAt = Deadline.NEVER;
        return true;
    }

    /** The log departs from the entries that the Machine has folded in its dry runs. */
    void discard() {
        waiting = false;
        continues = false;
    }

    /** The next batch needs no dry run, so none is awaited, and the Machine can drop its copy of the state. */
    void end(LogState state) {
        if (begun) {
            begun = false;
            timed = false;
            overdueAt = Deadline.NEVER;
            discard();
            state.emit(new Effect.EndDryRuns());
        }
    }

    /** Replaces the entries that the result evaluates, aborts or holds. */
    static List<Entry> decided(List<Entry> batch, DryRun.Result result) {
        if (result.replaced().isEmpty()) {
            return batch;
        }
        List<Entry> entries = new ArrayList<>(batch.size());
        for (Entry entry : batch) {
            Payload decision = result.replaced().get(entry.index());
            entries.add(decision == null ? entry : new Entry(entry.id(), entry.timeMillis(), decision));
        }
        return List.copyOf(entries);
    }
}
