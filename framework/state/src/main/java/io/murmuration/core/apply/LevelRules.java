package io.murmuration.core.apply;

import io.murmuration.core.model.FeatureLevel;
import io.murmuration.machine.internal.FoldRules;

/**
 * Names what a {@link FeatureLevel} changes about evaluating, admitting and applying an entry. Replay depends on it, so
 * the rules of a released level must never change.
 *
 * @param standalone whether the Machine belongs to no group. It then has no log of an earlier release, and usually no
 *     feature level
 */
public record LevelRules(int level, boolean standalone) {

    /** Whether a session's number includes a hash of its Gateway, so that it stays distinct after a rollback. */
    boolean hashesSessions() {
        return level >= FeatureLevel.SHARD_HISTORIES;
    }

    /** Whether an entry's ids depend on its timestamp, for the same reason. */
    boolean stampsIds() {
        return level >= FeatureLevel.SHARD_HISTORIES;
    }

    /** Whether a command from another shard may say how full its sender's backlog is. */
    public boolean logsSenderFill() {
        return level >= FeatureLevel.SHARD_HISTORIES;
    }

    /** Whether a timer can be parked or set aside. */
    public boolean holdsTimers() {
        return level >= FeatureLevel.PENDING_WORK;
    }

    /** Whether an effect's age is measured in elapsed log time. */
    public boolean agesEffects() {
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

    /** Whether each replica may evict cached replies as its memory requires. */
    public boolean evictsRepliesLocally() {
        return level >= FeatureLevel.PENDING_WORK;
    }

    /** Whether the size of cached replies decides which commands are applied. */
    boolean forgetsSessionsBySize() {
        return !evictsRepliesLocally() && !standalone;
    }

    /** Whether replicas store digests of their results, and check a replay against them. */
    boolean checksReplay() {
        return level >= FeatureLevel.CHECKED_REPLAY;
    }

    /** Whether the entity store also holds further kinds, tables, indices, requests, timers, effects and keys. */
    public boolean storesRows() {
        return level >= FeatureLevel.CHECKED_REPLAY;
    }

    public boolean allowsEvents() {
        return foldsAt(FeatureLevel.CHECKED_REPLAY);
    }

    /** Whether work without a caller survives a fold that throws, and resumes by itself after a temporary cause. */
    public boolean keepsWork() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether a state of entities has a description, and its leader logs each command's result. */
    public boolean storesSchema() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether the offset of an event names the group that has published it. */
    public boolean tagsOffsets() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether the row of an event says that it is the first of its log entry. */
    public boolean marksEntriesInFeed() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the digests for a replay list the parts of their types. */
    boolean describesDigests() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether the members of a plain state compare hashes at {@link ComparisonPoints}. */
    boolean comparesPromptly() {
        return level >= FeatureLevel.LOGGED_RESULTS;
    }

    /** Whether a leader that logs results refuses a caller's command whose reply is too large. */
    public boolean boundsReplies() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the keys of an operator's bulk commands are stored without their replies. */
    boolean omitsBulkReplies() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the refusal of a new idempotency key tells when the oldest one expires. */
    public boolean statesKeyExpiry() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether members announce the digests of their releases, and the group may store them. */
    public boolean storesDigests() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the leader logs the partition of an idempotency key, so that the largest one pays for a lack of room. */
    public boolean sharesKeys() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether work without a caller is kept if a rejection after a call would discard what its fold returns. */
    boolean keepsHandledWork() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the group stores an operator's hold of timers, effects and projections. */
    public boolean storesHold() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether a timer can be due at a wall-clock time. */
    public boolean timesByClock() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    /** Whether the sender's group forgets a request whose unknown outcome an operator has discarded. */
    boolean endsAbandonedWaits() {
        return level >= FeatureLevel.BOUNDED_REPLIES;
    }

    FoldRules ofFolds() {
        return new FoldRules(foldsAt(FeatureLevel.CHECKED_REPLAY), true, foldsAt(FeatureLevel.LOGGED_RESULTS));
    }

    private boolean foldsAt(int needed) {
        return level >= needed || (standalone && level < FeatureLevel.PENDING_WORK);
    }

    LevelRules at(int other) {
        return new LevelRules(other, standalone);
    }
}
