package io.murmuration.machine;

import org.jspecify.annotations.Nullable;

/**
 * The result of a command that a fold has sent with {@link Applied#request}. It lacks the text of a rejection, so that
 * rewording one cannot change a state.
 *
 * @param outcome what the receiver did
 * @param reply the reply of an accepted command; null for a {@code Command<Void>}, and for any other outcome
 * @param rejection the value that the receiver has passed to {@link Applied#rejectedWith}, or null
 * @param <R> the type of the reply
 * @since 0.4.0
 */
public record Answer<R>(
        Outcome outcome, @Nullable R reply, @Nullable Object rejection) {
    /**
     * What the receiver did with a request.
     *
     * @since 0.4.0
     */
    public enum Outcome {
        /** Its fold has accepted the command. */
        ACCEPTED,
        /** Its fold has rejected the command. */
        REJECTED,
        /** An operator has discarded the request or its answer. The command may or may not be applied. */
        UNKNOWN
    }

    /** {@return whether the receiver is known to have accepted the command} */
    public boolean accepted() {
        return outcome == Outcome.ACCEPTED;
    }

    /**
     * Applies an answer to the entity that has sent the request.
     *
     * @param <E> the type of that entity
     * @param <C> the type of the requested command
     * @param <R> the type of its reply
     * @since 0.4.0
     */
    @FunctionalInterface
    public interface Fold<E, C, R> {
        /**
         * {@return the next entity}
         *
         * @param entity the sender as it is now, or the initial entity if it does not exist
         * @param rows its rows
         * @param request the command that it has sent
         * @param answer the result
         * @param meta the index, term and time of the answer's entry
         */
        Applied<E, Void> apply(E entity, Rows rows, C request, Answer<R> answer, Meta meta);
    }
}
