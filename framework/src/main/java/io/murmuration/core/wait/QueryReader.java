package io.murmuration.core.wait;

/** Evaluates one query again and again, on the Machine's thread. */
@FunctionalInterface
public interface QueryReader {
    /** Returns the answer in the state at this index. A failure of the application's code is an answer too. */
    Answer read(Object state, long index);

    /** Whether a call of {@link #read} has yet to return. Called on any thread. */
    default boolean isRunning() {
        return false;
    }

    /** Releases what it keeps of the last answer. Called on any thread. */
    default void forget() {}
}
