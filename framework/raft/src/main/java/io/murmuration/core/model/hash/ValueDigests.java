package io.murmuration.core.model.hash;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes what folds return, so that a later build can tell whether it returns the same. Each hash is stored under its
 * <i>shape</i>, which is a fingerprint of the value's declared types. Not thread-safe.
 */
public interface ValueDigests {
    /** The declared types of some values. */
    interface Form {
        long shape();

        /** Names the values for an operator, as in "the replies to Withdraw". */
        String label();

        /** A hash of what the values are for, followed by one for each class, field and constant; or empty. */
        default List<Long> parts() {
            return List.of();
        }

        /** Whether equal results must have the hash that was stored, so that another hash proves a changed fold. */
        default boolean isConclusive() {
            return true;
        }

        /** Whether a migration may have converted such a value when it was decoded. */
        default boolean isMigrated() {
            return false;
        }
    }

    /** The form of a command's replies, or null if they are not compared. */
    @Nullable
    Form ofReply(Object command);

    /** The form of an effect or a scheduled command, or null if it is not compared. */
    @Nullable
    Form ofAction(Object value);

    /** The form of an entity or of a plain state, or null if it is not compared. */
    @Nullable
    Form ofState();

    /** The form of this build that has a shape, or null if its types have changed. */
    @Nullable
    Form withShape(long shape);

    /**
     * The form that hashes this build's values as the build that has stored a shape and its {@link Form#parts} did. It
     * has that shape, and omits the fields that have been added since. Null if this build has no such values.
     */
    default @Nullable Form asNoted(long shape, List<Long> parts) {
        return withShape(shape);
    }

    /** Hashes a value of a form, equally in every JVM. All values that cannot be read have the same hash. */
    long hash(Form form, @Nullable Object value);

    /** Hashes a plain state that no thread modifies; empty if it is cancelled or cannot be read. Thread-safe. */
    OptionalLong hashState(Form form, Object state, BooleanSupplier cancelled);
}
