package io.murmuration.core.log;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.time.Deadline;

/**
 * Tracks the entries that each replica of a machine of entities folds for itself, which are those before the activation
 * of {@link FeatureLevel#LOGGED_RESULTS}. Later releases may fold differently, so a snapshot replaces these entries as
 * soon as the activation is applied. Only the log's own configurations decide that, so it continues after a restart.
 * Not thread-safe.
 */
public final class FoldedEntries {

    /** The setting that lists the groups which may activate the level without every member's hash. */
    public static final String OVERRIDE = "murmuration.accept-missing-hashes";

    /** After how many election timeouts the snapshot is requested again, because it may have failed. */
    static final long ASK_TIMEOUTS = 120;

    private static final int DOUBLINGS_MAX = 6;

    private final LogState state;
    private final ConfigurationHistory history;
    private boolean entities;
    private boolean acceptsMissingHashes;
    private long comparisons;
    private long stamp;
    private int asked;
    private long askAt = Deadline.NEVER;

    FoldedEntries(LogState state, ConfigurationHistory history) {
        this.state = state;
        this.history = history;
    }

    void ofEntities(boolean override) {
        entities = true;
        acceptsMissingHashes = override;
    }

    boolean acceptsMissingHashes() {
        return acceptsMissingHashes;
    }

    /** A new group skips these levels, and the lower ones admit no command of an entity. */
    boolean areFoldedUnder(Members members) {
        return entities
                && members.featureLevel() >= FeatureLevel.PENDING_WORK
                && members.featureLevel() < FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether only the leader folds from now on. */
    boolean logsResults() {
        return entities && state.members().featureLevel() >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Numbers the comparisons of all terms. */
    long nextComparison() {
        return ++comparisons;
    }

    void machineReady() {
        stamp = 0;
    }

    /** A number that changes when this replica's state is loaded or replaced; 0 if no leader needs it. */
    long stamp(long now) {
        if (stamp == 0) {
            stamp = (now & Long.MAX_VALUE) | 1;
        }
        return areFoldedUnder(state.members()) ? stamp : 0;
    }

    /** Takes the next step in replacing the entries. On the hot path. */
    void retire(long now) {
        long activation = history.activationOf(FeatureLevel.LOGGED_RESULTS);
        if (activation == 0 || state.applied() < activation || !areFoldedUnder(history.at(activation - 1))) {
            askAt = Deadline.NEVER;
        } else if (state.prefix().index() >= activation) {
            askAt = Deadline.NEVER;
            // Even a follower that is pulling an earlier snapshot must not get them.
            state.prefix().trim(activation, 0, now);
        } else if (askAt == Deadline.NEVER || Deadline.due(askAt, now)) {
            askAt = Deadline.after(
                    now, (ASK_TIMEOUTS * state.settings().timeoutNanos()) << Math.min(asked++, DOUBLINGS_MAX));
            state.emit(new Effect.TakeSnapshot());
        }
    }

    long wakeAt() {
        return askAt;
    }
}
