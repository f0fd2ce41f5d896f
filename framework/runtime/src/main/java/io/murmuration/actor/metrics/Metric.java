package io.murmuration.actor.metrics;

import java.util.Locale;

/**
 * The names and descriptions of all meters. A name ends with its unit, so that it is the same in every registry;
 * Prometheus adds {@code _total} to counters and {@code _seconds} to timers.
 */
enum Metric {
    // Counters and timers of the node
    ASKS("Commands submitted on this node, by outcome."),
    READS("Reads and queries submitted on this node, by outcome."),
    ASK_DURATION("Time from submitting a command to its outcome."),
    READ_DURATION("Time from submitting a read or query to its outcome."),
    ENTRIES_COMMITTED("Advance of the commit indexes of this node's replicas."),
    ENTRIES_APPLIED("Log entries that this node's replicas have applied."),
    ELECTIONS("Elections that this node's replicas have started."),
    LEADER_CHANGES("Leaders of new terms that this node's replicas have seen, after each one's first."),
    REPLICA_FAILURES("Times that a replica on this node has stopped because of an error."),
    SNAPSHOTS("Snapshots that this node has taken, received or failed to take."),
    TIMERS_FIRED("Timers that have fired in groups while this node led them."),
    EFFECT_ATTEMPTS("Attempts to deliver an effect that this node has started."),
    EFFECT_FAILURES("Attempts to deliver an effect that have failed or timed out on this node."),
    FOLD_EXCEPTIONS("Commands that this node, as leader, has rejected because their fold threw."),
    ENTITY_CACHE_HITS("Blocks of entities on disk that were found in this node's cache."),
    ENTITY_CACHE_MISSES("Blocks of entities on disk that were read from a file."),
    LOG_READ_BYTES("Size of the log entries that this node has read back from its journal."),
    JOURNAL_WRITE_DURATION("Time until a replica's write is durable, including its wait in the journal's queue."),
    FSYNC_DURATION("Duration of the embedded journal's fsyncs."),

    // Gauges of the node
    REPLICAS("Replicas on this node, by role."),
    REPLICAS_WITH_FINDING("Replicas on this node for which explain() reports a finding of this kind."),
    REPLICAS_OMITTED("Replicas without series of their own, because of murmuration.metrics.groups-max."),
    CLIENTS("Groups for which this node has a client and no replica."),
    PENDING_COMMANDS("Commands submitted on this node that wait for their outcome."),
    WAITERS("Waits for the answer to a query on this node, including those that it holds for other nodes."),
    QUEUE_BYTES("Size of the commands or writes that wait in a queue."),
    MAX_FOLLOWER_LAG_ENTRIES("The follower's largest lag in any group that this node leads."),
    MAX_APPLY_LAG_ENTRIES("The most committed entries that any replica on this node has yet to apply."),
    LOG_RETAINED_BYTES("Size of the entries that all logs of this node retain in the journal."),
    MAX_LOG_USAGE_RATIO("Size of the fullest log on this node, as a fraction of its limit."),
    MAX_SNAPSHOT_AGE_SECONDS("The largest snapshot age of any replica on this node."),
    MAX_TIMER_OVERDUE_SECONDS("How overdue the earliest timer of any replica on this node is."),
    MAX_EFFECT_AGE_SECONDS("The age of the oldest undelivered effect of any replica on this node."),
    MEMORY_BUDGET_BYTES("The heap that the framework may use on this node."),
    MEMORY_USED_BYTES("The estimated heap that all groups on this node hold for a use."),
    MEMORY_LIMIT_BYTES("The part of the memory budget that a use may take now."),
    ENTITY_CACHE_BYTES("Memory outside the heap that this node's entity stores on disk use."),
    DISK_USED_BYTES("Size of the files in the data directory."),
    DISK_FREE_BYTES("Space available on the data directory's file system."),
    DISK_CAPACITY_BYTES("Size of the data directory's file system."),

    // Gauges of a group
    ROLE("1 for the replica's current role."),
    TERM("The replica's current term."),
    HAS_LEADER("1 if the replica knows a leader, otherwise 0."),
    FINDINGS("Findings of this kind that explain() reports for the replica."),
    COMMIT_INDEX("The replica's commit index."),
    APPLIED_INDEX("The last index that the replica has applied."),
    LOG_BYTES("Size of the replica's log in memory."),
    SNAPSHOT_INDEX("The last index in the replica's newest snapshot, or 0."),
    SNAPSHOT_AGE_SECONDS("Time since the replica stored its newest snapshot."),
    BACKUP_AGE_SECONDS("Time since this replica took the newest backup that was reported as stored."),
    ARCHIVE_RESTORABLE_TIMESTAMP_SECONDS(
            "The newest time that every backup with --follow has reported as restorable, or 0 while one reports none."),
    ARCHIVE_AGE_SECONDS("Time since the newest moment that an archiver can restore; infinite while it reports none."),
    FOLLOWER_LAG_ENTRIES("Entries of the leader's log that the follower has not acknowledged."),
    BATCH_HELD_SECONDS("How long the first command in the leader's queue has waited, by what holds it back."),

    // Gauges of a group that uses the feature
    PENDING_TIMERS("Timers that have not fired."),
    PARKED_TIMERS("Due timers that wait for room in the effect backlog."),
    SET_ASIDE_TIMERS("Timers that wait for an operator, because a leader could not read them."),
    TIMER_OVERDUE_SECONDS("How long the earliest timer has been due, or 0."),
    PENDING_EFFECTS("Effects that await delivery."),
    PENDING_EFFECT_BYTES("Size of the effects that await delivery."),
    EFFECT_AGE_SECONDS("Time since the oldest undelivered effect was emitted, or 0."),
    FAILING_EFFECTS("Effects whose last attempt on this node failed."),
    IDEMPOTENCY_KEYS("Idempotency keys that are retained."),
    IDEMPOTENCY_KEY_BYTES("Size of the retained idempotency keys and their replies."),
    IDEMPOTENCY_KEY_AGE_SECONDS("Elapsed log time since the oldest retained idempotency key was used."),
    IDEMPOTENCY_KEY_RETENTION_SECONDS("How long idempotency keys are really kept, given their size limit."),
    ENTITIES("Entities in the replica's entity store."),
    ENTITY_BYTES("Size of the encoded entities, with their timers, effects and idempotency keys."),
    ENTITY_DISK_BYTES("Size of the entity store's files at the last snapshot; 0 for a store in the heap."),
    ENTITY_UNWRITTEN_BYTES("Heap that changed entities take until they are written to the entity store on disk."),
    INDEX_BUILD_ROWS("Rows that an index has covered so far, while it is being built."),
    FEED_EVENTS("Events that the replica retains."),
    FEED_BYTES("Size of the retained events."),
    FEED_LIMIT_BYTES("The size beyond which the replica drops events: the declared one, or less in the heap."),
    FEED_AGE_SECONDS("Age of the oldest retained event."),
    PROJECTION_LAG_EVENTS("Events that a projection has not processed."),
    PROJECTION_LAG_SECONDS("Age of the oldest retained event that a projection has not processed."),
    PROJECTION_RETENTION_RATIO("How close a projection's next event is to being dropped, from 0 to 1."),
    PROJECTION_FAILING("1 while a projection reports a failure, and otherwise 0."),
    MACHINE_VERSION("The active machine version.");

    private final String description;

    Metric(String description) {
        this.description = description;
    }

    String meterName() {
        return "murmuration." + label(this).replace('_', '.');
    }

    String description() {
        return description;
    }

    /** A constant's name as a label value, such as {@code no_leader}. */
    static String label(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
