package io.murmuration.core.model.hash;

import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Hashes what folds return, so that a later build can tell whether it returns the same. Two hashes are comparable only
 * if they have the same <i>shape</i>, which is a fingerprint of the value's declared types. Not thread-safe.
 */
public interface ValueDigests {
    /** The declared types of some values. */
    interface Form {
        long shape();

        /** Names the values for an operator, as in "the replies to Withdraw". */
        String label();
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

    /** Hashes a value of a form, equally in every JVM. All values that cannot be read have the same hash. */
    long hash(Form form, @Nullable Object value);

    /** Hashes a plain state that no thread modifies; empty if it is cancelled or cannot be read. Thread-safe. */
    OptionalLong hashState(Object state, BooleanSupplier cancelled);
}
