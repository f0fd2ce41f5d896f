package io.murmuration.core.wait;

/** Evaluates one query again and again, on the Machine's thread. */
@FunctionalInterface
public interface QueryReader {
    /**
     * Returns the current answer. A failure of the application's code is an answer too.
     *
     * @param context what the Machine offers a read, whose type this core does not know
     */
    Answer read(Object context);

    /** Whether a call of {@link #read} has yet to return. Called on any thread. */
    default boolean isRunning() {
        return false;
    }

    /** Releases what it keeps of the last answer. Called on any thread. */
    default void forget() {}
}
