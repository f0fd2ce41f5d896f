package io.murmuration.machine;

import io.murmuration.machine.internal.UnreadAnswers;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command that a fold has sent with {@link Applied#request}. It lacks the text of a rejection, so that
 * rewording one cannot change a state. Only the first three components count for {@code equals} and {@code toString}.
 *
 * @param outcome what the receiver did
 * @param reply the reply of an accepted command; null for a {@code Command<Void>}, and for any other outcome
 * @param rejection the value that the receiver has passed to {@link Applied#rejectedWith}, or null
 * @param refused whether the outcome is {@code REJECTED} because the framework has refused the command, for example for
 *     an invalid key. The receiver is then unchanged, and its leader logs the cause.
 * @param <R> the type of the reply
 */
public record Answer<R>(
        Outcome outcome, @Nullable R reply, @Nullable Object rejection, boolean refused) {
    /**
     * Creates an answer that is no refusal.
     *
     * @param outcome what the receiver did
     * @param reply the reply, or null
     * @param rejection the value of a typed rejection, or null
     */
    public Answer(Outcome outcome, @Nullable R reply, @Nullable Object rejection) {
        this(outcome, reply, rejection, false);
    }

    /** What the receiver did with a request. */
    public enum Outcome {
        /** Its fold has accepted the command. */
        ACCEPTED,
        /** Its fold has rejected the command, or the framework has {@linkplain Answer#refused refused} it. */
        REJECTED,
        /** An operator has discarded the request or its answer. The command may or may not be applied. */
        UNKNOWN
    }

    /** {@return what the receiver did} */
    @Override
    public Outcome outcome() {
        noteRead();
        return outcome;
    }

    /** {@return the reply of an accepted command, or null} */
    @Override
    public @Nullable R reply() {
        noteRead();
        return reply;
    }

    /** {@return the value of a typed rejection, or null} */
    @Override
    public @Nullable Object rejection() {
        noteRead();
        return rejection;
    }

    /** {@return whether the framework has refused the command} */
    @Override
    public boolean refused() {
        noteRead();
        return refused;
    }

    private void noteRead() {
        if (outcome == Outcome.REJECTED) {
            UnreadAnswers.remove(this);
        }
    }

    /** {@return whether the receiver is known to have accepted the command} */
    public boolean accepted() {
        return outcome() == Outcome.ACCEPTED;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Answer<?> that
                && outcome() == that.outcome()
                && Objects.equals(reply, that.reply)
                && Objects.equals(rejection, that.rejection);
    }

    @Override
    public int hashCode() {
        return Objects.hash(outcome(), reply, rejection);
    }

    /** A fold may have stored this text, so it never changes. */
    @Override
    public String toString() {
        return "Answer[outcome=" + outcome() + ", reply=" + reply + ", rejection=" + rejection + "]";
    }

    /**
     * Applies an answer to the entity that has sent the request.
     *
     * @param <E> the type of that entity
     * @param <C> the type of the requested command
     * @param <R> the type of its reply
     */
    @FunctionalInterface
    public interface Fold<E, C, R> {
        /**
         * {@return the next entity}
         *
         * @param entity the sender as it is now, or the initial entity if it does not exist. If it was deleted and
         *     another entity has its key, only the effects, requests and events of the result are kept
         * @param rows its rows
         * @param request the command that it has sent
         * @param answer the result
         * @param meta the index, term and time of the answer's entry
         */
        Applied<E, Void> apply(E entity, Rows rows, C request, Answer<R> answer, Meta meta);
    }
}
