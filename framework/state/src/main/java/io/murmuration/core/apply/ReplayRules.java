package io.murmuration.core.apply;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.internal.FoldRules;

/**
 * Names what a {@link FeatureLevel} changes about applying an entry. A stored log may have entries of any level, so no
 * rule may change or be removed. A leader evaluates only from {@link FeatureLevel#FLOOR} on, so a rule that begins at
 * or below that level always holds for it.
 */
public record ReplayRules(int level) {

    /** Whether a session's number includes a hash of its Gateway, so that it stays distinct after a restore. */
    boolean hashesSessions() {
        return level >= FeatureLevel.SHARD_HISTORIES;
    }

    /** Whether an entry's ids depend on its timestamp, for the same reason. */
    boolean stampsIds() {
        return level >= FeatureLevel.SHARD_HISTORIES;
    }

    /** Whether an effect's age is measured in elapsed log time. */
    boolean agesEffects() {
        return level >= FeatureLevel.PENDING_WORK;
    }

    /** Whether the key of a timer or an effect may be any text. */
    boolean allowsAnyKey() {
        return level >= FeatureLevel.PENDING_WORK;
    }

    /** Whether a retry with an idempotency key may have other bytes than its original, but equal contents. */
    boolean matchesRetriesByContents() {
        return level >= FeatureLevel.PENDING_WORK;
    }

    /**
     * Whether each replica may evict cached replies as its memory requires. Otherwise their size decides which commands
     * are applied.
     */
    public boolean evictsRepliesLocally() {
        return level >= FeatureLevel.PENDING_WORK;
    }

    /** Whether replicas store digests of their results, and check a replay against them. */
    boolean checksReplay() {
        return level >= FeatureLevel.CHECKED_REPLAY;
    }

    /** Whether the entity store also holds further kinds, tables, indices, requests, timers, effects and keys. */
    boolean storesRows() {
        return level >= FeatureLevel.CHECKED_REPLAY;
    }

    /** Whether folds may publish events. */
    boolean allowsEvents() {
        return level >= FeatureLevel.CHECKED_REPLAY;
    }

    /** Whether work without a caller survives a fold that fails. */
    boolean keepsWork() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether a state of entities has a description, and its leader logs each command's result. */
    boolean storesSchema() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether the offset of an event names the group that has published it. */
    public boolean tagsOffsets() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether the members of a plain state hash it at {@link ComparisonPoints}. */
    boolean comparesPromptly() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether the row of an event says that it is the first of its log entry. */
    public boolean marksEntriesInFeed() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the keys of an operator's bulk commands are stored without their replies. */
    boolean omitsBulkReplies() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the description of entities has the facts of their release. */
    boolean storesFacts() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the group stores an operator's hold, and the outcomes of an undo. */
    boolean storesHold() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether a timer can be due at a wall-clock time. */
    boolean timesByClock() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the sender's group forgets a request whose unknown outcome an operator has discarded. */
    boolean endsAbandonedWaits() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    FoldRules ofFolds() {
        return new FoldRules(storesRows(), true, keepsWork());
    }
}
