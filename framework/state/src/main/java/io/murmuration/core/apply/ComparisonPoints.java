package io.murmuration.core.apply;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the entries at which the members of a plain state compare hashes within seconds. They must choose the same
 * ones without a message, so a busy group takes the first fold in each period of log time, and an idle one its last
 * fold. Not thread-safe; on the hot path.
 */
public final class ComparisonPoints {
    /** A power of two, so that a member that can afford only longer periods chooses a subset of the same entries. */
    private static final long PERIOD_MILLIS = 2_048;

    /** A member that catches up would otherwise send a hash for every period that it has missed. */
    private static final long BACKLOG_MILLIS_MAX = 4 * PERIOD_MILLIS;

    private final AppliedState<?> state;
    private long foldIndex;
    private long foldMillis;
    private long periodMillis;
    private long foldShape = OutcomeChain.MIXED;
    private long foldChain;

    ComparisonPoints(AppliedState<?> state) {
        this.state = state;
    }

    /**
     * Returns whether the members compare at an entry that has just been applied.
     *
     * @param newest the last entry that the Machine has received, or null during a replay
     */
    boolean applied(Entry entry, @Nullable Entry newest) {
        periodMillis = 0;
        ResultTracker results = state.results();
        if (state.schema() != null
                || results == null
                || results.foldedAt() != entry.index()
                || !state.rules().comparesPromptly()) {
            return false;
        }
        long millis = state.time().elapsedMillis();
        if (newest != null && newest.timeMillis() - entry.timeMillis() <= BACKLOG_MILLIS_MAX) {
            periodMillis = Long.highestOneBit((millis ^ foldMillis) & -PERIOD_MILLIS);
        }
        foldIndex = entry.index();
        foldMillis = millis;
        foldShape = state.outcomes().shape();
        foldChain = state.chain();
        return periodMillis > 0;
    }

    void restored() {
        foldIndex = 0;
        foldShape = OutcomeChain.MIXED;
    }

    /** The longest period whose first fold is the last applied entry, or 0. */
    public long periodMillis() {
        return periodMillis;
    }

    /** The index of the last fold, or 0 if there has been none since the state was restored. */
    public long foldIndex() {
        return foldIndex;
    }

    /** The outcome hash at that index, unless it is not comparable. */
    public @Nullable OutcomeHash foldHash() {
        return foldShape == OutcomeChain.MIXED ? null : new OutcomeHash(foldIndex, foldShape, foldChain);
    }
}
