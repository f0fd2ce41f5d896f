package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import io.murmuration.codec.cbor.Difference;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Encodes values of one class, and compares each with its decoded copy. Thread-safe. */
interface ValueEncoder {

    /**
     * A value's bytes, and what they decode to.
     *
     * @param difference how the copy differs from the value, or null
     */
    record Checked(Encoded encoded, Object copy, @Nullable Difference difference) {}

    /**
     * A state's bytes, and the result of its verification.
     *
     * @param difference how the decoded copy differs from the state, or null
     * @param heapTooSmall whether verification was abandoned for lack of heap
     */
    record CheckedState(EncodedState encoded, @Nullable Difference difference, boolean heapTooSmall) {}

    /**
     * Encodes a command, query or reply.
     *
     * @param tagged whether the tagged encoding may be used
     * @throws Codec.CodecException if it cannot be encoded, or its bytes cannot be decoded
     */
    Checked encode(Object value, boolean tagged);

    /** Like {@link #encode}, for a state of at most {@code bytesMax} bytes. */
    CheckedState encodeState(Object state, long bytesMax);

    /** The encoder for a value whose declared type is known. Only a class that fits several types needs it. */
    default ValueEncoder declaredAs(Supplier<JavaType> declared) {
        return this;
    }

    /** What {@link #attempt} runs. */
    @FunctionalInterface
    interface Step<T> {
        T run() throws Exception;
    }

    /** Runs code that calls the user's constructors and serializers, which may throw anything. */
    static <T> T attempt(Object value, String failure, Step<T> step) {
        try {
            return step.run();
        } catch (Codec.CodecException | OutOfMemoryError e) {
            throw e; // A lack of memory says nothing about the value, so the caller decides what fails.
        } catch (Throwable any) {
            Throwable e = ApplicationErrors.caught(any);
            String hint = e instanceof MismatchedInputException input
                    ? TypeWalk.parameterNamesHint(input.getTargetType())
                    : "";
            throw new Codec.CodecException(
                    "A " + value.getClass().getName() + " " + failure + ": "
                            + (e.getMessage() == null ? e : e.getMessage()) + hint,
                    e);
        }
    }
}
