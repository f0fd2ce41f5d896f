package io.murmuration.core.apply;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.StoreRecord.ResultsNoted;
import io.murmuration.core.model.StoreRecord.StateNoted;
import io.murmuration.core.model.hash.QuickHash;
import io.murmuration.core.model.hash.ValueDigests;
import io.murmuration.core.model.storage.NotedResults;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.Applied;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Follows what a {@link Machine}'s folds return. It passes entries that the journal has results for to the
 * {@link ReplayCheck}, and collects the results of all later ones for the journal. Not thread-safe.
 */
public final class ResultTracker {
    private static final long NONE = 0;

    private final AppliedState<?> state;
    private final ValueDigests digests;
    private final ResultSums sums;
    private final ReplayCheck check;

    /** The first index of the results that have not been taken. */
    private long first = NONE;

    /** The shapes whose parts a replay from the last snapshot would find in the journal. */
    private final Set<Long> described = new HashSet<>();

    private boolean followsSnapshot;
    private long snapshotAt;
    private long foldedAt = NONE;

    /** The index of the snapshot that the state has been decoded from. */
    private long restoredAt;

    /**
     * Results for the journal.
     *
     * @param followsSnapshot whether a replay may begin at its first entry, so that it must not extend an earlier range
     */
    public record Range(ResultsNoted results, boolean followsSnapshot) {}

    /** Starts to track a Machine that has applied nothing yet. */
    public static ResultTracker attach(
            Machine<?> machine, ValueDigests digests, NotedResults noted, List<ReplayOverride> overrides) {
        long start = machine.applied().index();
        ResultTracker tracker = new ResultTracker(
                machine.appliedState(),
                digests,
                new ReplayCheck(machine.blueprint().group(), digests, noted, overrides, start));
        machine.appliedState().track(tracker);
        return tracker;
    }

    private ResultTracker(AppliedState<?> state, ValueDigests digests, ReplayCheck check) {
        this.state = state;
        this.digests = digests;
        this.sums = new ResultSums(digests, check::asNoted);
        this.check = check;
        this.restoredAt = state.applied().index();
    }

    /** Whether the state may still turn out to be rewritten. Nothing of it may leave the replica until then. */
    boolean isChecking() {
        return state.applied().index() < check.last();
    }

    private boolean isActive() {
        return state.rules().checksReplay() && !state.logsResults();
    }

    void folded(Change change) {
        foldedAt = change.meta().index();
        Change.Decoded fold = change.decoded();
        if (change.sums() != null) {
            sums.addAll(change.sums());
        } else if (fold != null && isActive()) {
            sums.folded(foldedAt, fold.command(), fold.result());
        }
        if (fold != null && isChecking()) {
            check.folded(fold.command());
        }
    }

    /** What {@link #folded} would add for a fold of a dry run. */
    @Nullable
    ResultSums sumsOf(Change change) {
        if (!isActive()) {
            return null;
        }
        ResultSums own = new ResultSums(digests, form -> form);
        own.folded(change.meta().index(), change.fold().command(), change.fold().result());
        return own;
    }

    /** Only the actions count, so that a later release may add an upgrade command that does nothing for a version. */
    void upgraded(long index, Applied<?, ?> result) {
        foldedAt = index;
        if (isActive()) {
            sums.actions(index, result.actions());
        }
    }

    /** Called after each entry. Returns why the replica must stop, or null. */
    @Nullable
    Diverged applied(SnapshotTrigger trigger, List<Effect> notices) {
        long index = state.applied().index();
        if (index > check.last()) {
            if (first == NONE && isActive()) {
                first = index;
                followsSnapshot = snapshotAt == index - 1;
            }
            return null;
        }
        Diverged changed = check.applied(index, sums, state.state());
        if (changed == null && index == check.last() && check.overridden()) {
            trigger.want();
            // The members that have not restarted yet would outvote the accepted outcomes.
            state.outcomes().markMixed();
            notices.add(new Effect.Warn("Entries up to " + index + " were replayed with changed results, as "
                    + ReplayOverride.KEY + " allows. A snapshot now makes that permanent. Remove the setting"
                    + " afterwards, and run " + Remedy.command("verify") + "."));
        }
        return changed;
    }

    void snapshotTaken() {
        snapshotAt = state.applied().index();
    }

    void restored() {
        check.startAt(state.applied().index());
        snapshotTaken();
        restoredAt = snapshotAt;
        sums.clear();
        first = NONE;
        foldedAt = NONE;
    }

    /** Returns the results since the last call, or null if there are none. Must be called after every slice. */
    public @Nullable Range take() {
        if (first == NONE) {
            return null;
        }
        if (followsSnapshot) {
            described.clear();
        }
        Range range = new Range(withParts(sums.take(first, state.applied().index())), followsSnapshot);
        first = NONE;
        return range;
    }

    private ResultsNoted withParts(ResultsNoted range) {
        if (described.containsAll(range.values().keySet())) {
            return range;
        }
        Map<Long, List<Long>> parts = new HashMap<>();
        for (long shape : range.values().keySet()) {
            List<Long> own = Objects.requireNonNull(digests.withShape(shape)).parts();
            if (described.add(shape) && !own.isEmpty()) {
                parts.put(shape, own);
            }
        }
        return new ResultsNoted(range.first(), range.last(), range.decisions(), range.values(), parts);
    }

    /** Returns a result of {@link #hashState} as the journal stores it. */
    public StateNoted described(StateNoted hash) {
        List<Long> parts = Objects.requireNonNull(digests.ofState()).parts();
        return new StateNoted(hash.index(), hash.shape(), hash.hash(), parts);
    }

    /** A fingerprint that is equal on the members whose hashes of the state are comparable, or 0 if it has none. */
    public long sharedShape() {
        ValueDigests.Form form = digests.ofState();
        return form == null ? 0 : form.parts().stream().reduce(QuickHash.mix(0, form.shape()), QuickHash::mix);
    }

    /** Whether an operator has accepted a changed replay, so that the members which have not restarted yet differ. */
    public boolean isOverridden() {
        return check.overridden();
    }

    /** The index of the last entry that has been folded since the state was restored, or 0. */
    long foldedAt() {
        return foldedAt;
    }

    /** Whether there is a plain state whose hash may be noted, and that may have changed after an index. */
    public boolean hasStateAfter(long index) {
        return (foldedAt > index || isMigratedAfter(index))
                && !isChecking()
                && isActive()
                && RowTable.of(state.state()) == null
                && digests.ofState() != null;
    }

    /**
     * A migration changes the state without a fold, so the hash is the only record of its result. A replay compares
     * only the hashes after its snapshot's index, so this waits for any later entry.
     */
    private boolean isMigratedAfter(long index) {
        ValueDigests.Form form = digests.ofState();
        return restoredAt != NONE
                && index <= restoredAt
                && state.applied().index() > restoredAt
                && form != null
                && form.isMigrated();
    }

    /** Hashes a plain state that no thread modifies; null if that is cancelled or fails. Thread-safe. */
    public @Nullable StateNoted hashState(long index, Object plain, BooleanSupplier cancelled) {
        ValueDigests.Form form = Objects.requireNonNull(digests.ofState());
        OptionalLong hash = digests.hashState(form, plain, cancelled);
        return hash.isEmpty() ? null : new StateNoted(index, form.shape(), hash.getAsLong());
    }

    /**
     * Applies a committed entry directly to the state, for a tool that runs no replica.
     *
     * @throws Diverged if its results have changed
     */
    public void replay(Entry entry) {
        state.fold(entry, null);
        Diverged changed = check.applied(entry.index(), sums, state.state());
        if (changed != null) {
            throw SchemaEntries.explained(changed, state, entry.index());
        }
    }

    /** How many replayed folds have been compared. */
    public long compared() {
        return check.compared();
    }

    /** Whether the check has skipped values, because their types differ in this build. */
    public boolean typesChanged() {
        return check.typesChanged();
    }

    /** Names those values, with the remedy. */
    public String whatWasSkipped() {
        return check.whatWasSkipped();
    }

    /** The same, or empty if there are none or a snapshot covers them. */
    public String skipped() {
        return typesChanged() && snapshotAt < check.last() ? whatWasSkipped() : "";
    }
}
