package io.murmuration.core.apply;

import org.jspecify.annotations.Nullable;

/** A request from a {@link Watcher}. It is answered at most once, as soon as a response is available. */
public sealed interface Question {
    /** The requesting watcher. Its next request replaces this one. */
    Watcher watcher();

    /** Distinguishes this request from others of the same watcher. */
    long number();

    /** Requests the next index to be applied. Answered by an empty {@link Told.Changes}. */
    record Position(Watcher watcher, long number) implements Question {}

    /**
     * Requests the commands applied from an index on. Answered by {@link Told.Changes}, {@link Told.Forgotten} or
     * {@link Told.Undecodable}.
     *
     * @param from the first index that is wanted
     */
    record Changes(Watcher watcher, long number, long from) implements Question {}

    /**
     * Requests the latest state. Answered by {@link Told.State}.
     *
     * @param seen the index of the state that the watcher already has; -1 if it has none
     * @param source the {@link Told.State#source} of that state
     */
    record Newest(
            Watcher watcher,
            long number,
            long seen,
            @Nullable Object source) implements Question {}
}
