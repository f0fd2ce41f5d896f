package io.murmuration.machine.internal;

import io.murmuration.machine.spi.EntityRefused;
import org.jspecify.annotations.Nullable;

/** Creates the exceptions with which a dry run refuses a fold, whether or not its machine rejects on exceptions. */
public final class Refusals {
    // RefusalCause recognizes these sentences on nodes of other releases, so they must not change.

    /** Begins the refusal of a range that a caller has chosen. */
    public static final String INVALID_RANGE = "The range of the page is invalid.";

    /** Follows {@link #INVALID_RANGE} if the limit is the cause. */
    public static final String LIMIT_TOO_LOW = "it must be at least 1.";

    /** Follows {@link #INVALID_RANGE} if the position is the cause. */
    public static final String INVALID_POSITION = "Pass the \"next\" of the previous page unchanged.";

    /** Follows {@link #INVALID_RANGE} if the position is well-formed, but no page of this range has returned it. */
    public static final String FOREIGN_POSITION =
            "Its position does not belong to this list. After a change of the filter or order, start without one.";

    /** Follows {@link #INVALID_RANGE} if an entity reads another partition. */
    public static final String FOREIGN_PARTITION = "It is in another partition.";

    /** Begins the refusal of an event's key. */
    static final String FOREIGN_EVENT = "The key of an event is in another partition.";

    /** Begins the refusal of a key range's limit. */
    public static final String INVALID_KEY_LIMIT = "The limit of a page is ";

    /** Begins the refusal of a bound of entity keys or row keys. */
    public static final String INVALID_KEY_BOUND = "A bound of a key range ";

    /** Begins the refusal of a call between entities. The rest of that sentence is the cause, and names no key. */
    static final String INVALID_CALL = "A call is refused, because ";

    /** Declines to retry all timers. */
    public static final String NONE_SET_ASIDE = "No timer is set aside.";

    /** Ends the refusal of an index that is still to be built. */
    public static final String INDEX_NOT_READY = "Retry when the index is complete.";

    /** Refuses a read of a partition for as long as it would skip too many rows. */
    static final String ROWS_NOT_SWEPT =
            "The range has too many rows of deleted entities. Retry when the group has removed them.";

    /** Ends the refusal of a table or kind that a member lacks. */
    public static final String NOT_ON_ALL_MEMBERS = "Retry when all members run a release that declares it.";

    /** Begins the report of a stale or missing entry. */
    public static final String INDEX_MISMATCH = "An index does not match its rows:";

    /** Follows "The release on" and a node's name, if its replica cannot continue. */
    public static final String INCOMPATIBLE_RELEASE = "cannot use the stored data.";

    /** The cause of a refusal that is the same on all replicas. */
    private static final class BadInput extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        BadInput(String message, @Nullable Throwable cause) {
            super(message, cause);
        }
    }

    /** The cause of a refusal for an encoded size, which may differ between releases. */
    private static final class TooLarge extends IllegalStateException {
        private static final long serialVersionUID = 1L;

        TooLarge(String message) {
            super(message);
        }
    }

    private Refusals() {}

    /** A refusal with the problem and its remedy. */
    public static RuntimeException of(String message) {
        return of(message, new IllegalStateException(message));
    }

    /** A refusal with a cause. */
    public static RuntimeException of(String message, Throwable cause) {
        return new EntityRefused(message, cause);
    }

    /** A refusal that depends only on the command and the state. */
    static RuntimeException ofInput(String message, @Nullable Throwable cause) {
        return of(message, new BadInput(message, cause));
    }

    /** A refusal for a limit in bytes. */
    public static RuntimeException ofSize(String message) {
        return of(message, new TooLarge(message));
    }

    /** Whether a limit in bytes is the cause. */
    public static boolean isOfSize(Throwable thrown) {
        return thrown instanceof EntityRefused && thrown.getCause() instanceof TooLarge;
    }

    static RuntimeException ofRange(String remedy) {
        return ofInput(INVALID_RANGE + " " + remedy, null);
    }

    /** Whether every replica throws this, so that it may decide a result. */
    public static boolean isOfInput(@Nullable Throwable thrown) {
        return thrown instanceof EntityRefused && thrown.getCause() instanceof BadInput;
    }
}
