package io.murmuration.machine.internal;

/**
 * Lists how the keys of the entity store begin, in ascending order. They are stored, so they must never change. An
 * entity of the first kind has its key in UTF-8, which contains neither 0xFE nor 0xFF.
 */
public final class KeyPrefixes {
    // The first byte

    /** An entity of a further kind. */
    static final byte OTHER_KIND = (byte) 0xFE;
    /** Anything but an entity. */
    public static final byte NO_ENTITY = (byte) 0xFF;

    // After NO_ENTITY: what folds write

    static final byte CELL = 0;

    // After NO_ENTITY and CELL

    /** Table, entity, generation and row key, to a row. */
    static final byte ROW = 1;
    /** The name of a {@link Relation}, to its {@link Catalog}. */
    static final byte CATALOG = 2;
    /** Table and entity, to the generation of the entity's live rows. Without this cell, that is 0. */
    static final byte GENERATION = 3;
    /** Table, entity and generation of rows whose entity was deleted. */
    static final byte GARBAGE = 4;
    /** Index, sort key and entity, and for a row also its generation and key. */
    static final byte SHARED_INDEX = 5;
    /** Index, entity, generation, sort key and row key. */
    static final byte OWN_INDEX = 6;
    /**
     * Kind, entity and id of a request that awaits its answer, to its sender's incarnation. Without an id, to the
     * current one. See {@link Incarnations}.
     */
    static final byte PENDING = 7;
    /** The {@link StoredSchema}. With a name, the {@link PendingUpgrade} or {@link CellKeys#lengthDigest}. */
    static final byte SCHEMA = 8;
    /** An index, to why its build is blocked or it is invalid. */
    static final byte PROBLEM = 9;
    /** An index, to why its entries are wrong on this replica. */
    static final byte STALE = 10;

    // After NO_ENTITY: timers, effects and idempotency keys

    /** List, due time and sequence, to a timer. */
    public static final byte TIMER = 1;
    /** A timer's id, to the key of its {@link #TIMER} row. */
    public static final byte TIMER_BY_ID = 2;
    /** The name of an effect key, to the count of its parked timers, and the due time and sequence of the first. */
    public static final byte PARKED_QUEUE = 3;
    /** That name, and the due time and sequence of a parked timer. */
    public static final byte PARKED = 4;
    /** A sequence, to an effect. */
    public static final byte EFFECT = 5;
    /** The name of an effect key, to the count and size of its effects, and the sequence of the first. */
    public static final byte EFFECT_QUEUE = 6;
    /** That name, and the sequence of each later effect. */
    public static final byte QUEUED = 7;
    /** A position, to an idempotency key and its reply. */
    public static final byte KEY = 8;
    /** An idempotency key, to its position. */
    public static final byte KEY_BY_NAME = 9;

    // After NO_ENTITY and QUEUED, where no name in UTF-8 begins

    /** The outcomes of the effects that a restore has undone. */
    public static final byte OUTCOMES = (byte) 0xFE;

    // After NO_ENTITY: the feed. Replicas may differ from FEED_HEAD on.

    /** A projection's name, to its record. */
    public static final byte PROJECTION = 10;
    /** The offset and position before the oldest event. */
    public static final byte FEED_HEAD = 11;
    /** The number of earlier events, to an event. */
    public static final byte EVENT = 12;

    private KeyPrefixes() {}
}
