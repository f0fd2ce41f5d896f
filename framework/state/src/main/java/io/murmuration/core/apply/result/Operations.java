package io.murmuration.core.apply.result;

import io.murmuration.core.apply.entities.LengthDigest;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.machine.internal.LoggedWrapper;

/**
 * The codes of a logged result. It is a reply, a series of operations, and {@link #END}, in the fields of
 * {@link RowOutput}. They are stored, so what a released code does must never change, and a new one needs a feature
 * level.
 */
final class Operations {

    static final int END = 0;

    /** The key of a cell and its value, which is empty for a deletion. Each cell occurs once. */
    static final int PUT = 1;

    /** The key of a cell, the checksum of its present value, and a {@link Delta} from that. */
    static final int PATCH = 2;

    /** The key of the entity that owns the following actions, and the idempotency key. */
    static final int OWNER = 3;

    /** A timer's key, its delay in milliseconds, and its command. */
    static final int SCHEDULE = 4;

    /** A timer's key. */
    static final int CANCEL = 5;

    /** An effect's key and value. */
    static final int EMIT = 6;

    /** An event's key and value. */
    static final int PUBLISH = 7;

    /** The hash by which a retry with the same idempotency key is recognized. */
    static final int CONTENTS = 8;

    /** The key of the timer that has fired. An entry names its effect by itself. */
    static final int TIMER = 9;

    /** The command, if neither the entry nor its timer holds it. */
    static final int COMMAND = 10;

    /** The state's wrappers, encoded as in a snapshot. */
    static final int WRAPPERS = 11;

    /** The change of a {@link LoggedWrapper}. */
    static final int WRAPPER_CHANGE = 12;

    /**
     * No spelling of the entry's idempotency key has a row, not even an expired one. This alone precedes the reply,
     * whose codes are lower, because a replica needs it before it looks the entry up.
     */
    static final int NEW_KEY = 13;

    /** The leader's {@link LengthDigest}. A replica with another ignores what the leader says it has replaced. */
    static final int LENGTH_DIGEST = 14;

    /** Like {@link #PUT}, and then the length of the value that it replaces on the leader. */
    static final int REPLACE = 15;

    /** After a {@link #REPLACE}, the replaced value as a {@link Delta} from the new one, for the check of indices. */
    static final int REPLACED_VALUE = 16;

    /** The key of a called entity, its fold's step, and how many of the following effects that fold has emitted. */
    static final int CALLED = 17;

    /** Why the leader has refused a request for a size. It tells observers and comparisons not to run that fold. */
    static final int REFUSAL = 18;

    /** The {@link ResultOrigins#markOf mark} of the leader's release. */
    static final int RELEASE = 19;

    /** A timer's key, its wall-clock time in milliseconds since 1970, and its command. */
    static final int SCHEDULE_AT = 20;

    private Operations() {}
}
