package io.murmuration.core.model;

/**
 * Feature levels. A group's level is part of its {@link Members} and only rises. A group works only from {@link #FLOOR}
 * on, and the lower levels name the rules by which stored entries are read and replayed. Nothing that needs a higher
 * level is logged or stored before the entry that activates it, so members can be rolled back until then.
 */
public final class FeatureLevel {

    /** The level of every group before its first activation. */
    public static final int BASE = 0;

    /** Commands and snapshots may use the tagged encoding of user values. */
    public static final int TAGGED_ENCODING = 1;

    /** Replicas store their commit index and their {@link Lineage}, halt on a fork, and a group can be deleted. */
    public static final int LINEAGE = 2;

    /** The log may hold ticks, effect completions, idempotency keys, aborted commands and a machine version. */
    public static final int MANAGED_STATE = 3;

    /** A sharded service tells the histories of a shard apart, as in the identity of the commands that it sends. */
    public static final int SHARD_HISTORIES = 4;

    /**
     * Timers can be parked and set aside, an operator can retry and discard pending work, its keys can be any text, and
     * the size of replies does not decide which commands are applied. A machine of entities needs it for all commands.
     */
    public static final int PENDING_WORK = 5;

    /**
     * Replicas store digests of what they have applied, and check every replay against them. A machine of entities
     * keeps its timers, effects and idempotency keys as rows.
     */
    public static final int CHECKED_REPLAY = 6;

    /**
     * The leader of a machine of entities logs each command's result, and the group stores its schema. A timer or an
     * effect's result whose fold fails is kept for a retry, and an answer never reaches a later entity with its
     * sender's key.
     */
    public static final int LOGGED_RESULTS = 7;

    /**
     * A machine of entities refuses a caller's command whose reply is too large to send, and a node announces that it
     * is unfit to lead.
     */
    public static final int BOUNDED_REPLIES = 8;

    /** The level that a leader activates before any session, command, timer or effect. */
    public static final int FLOOR = BOUNDED_REPLIES;

    /** The highest level that this build supports. */
    public static final int LATEST = BOUNDED_REPLIES;

    private FeatureLevel() {}
}
