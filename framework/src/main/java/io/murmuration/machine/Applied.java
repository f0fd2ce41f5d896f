package io.murmuration.machine;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a fold: the next state, and either a reply or the reason for a rejection. If it has neither, the fold
 * replied null: the command takes effect, and the caller is told that the reply was lost.
 *
 * @param state the next state
 * @param reply the reply, or null if the command was rejected or the fold replied null
 * @param reason why the command was rejected, or null if it was not
 * @param <S> the type of the state
 * @param <R> the type of the reply
 * @since 0.1.0
 */
public record Applied<S, R>(
        S state, @Nullable R reply, @Nullable String reason) {
    /**
     * Validates the result.
     *
     * @throws NullPointerException if the state is null
     * @throws IllegalArgumentException if there is both a reply and a reason
     */
    public Applied {
        Objects.requireNonNull(state, "A fold returned no state; return the state it was given if nothing changes.");
        if (reply != null && reason != null) {
            throw new IllegalArgumentException("A fold answers with a reply or with a reason, not with both.");
        }
    }

    /**
     * Creates the result of a successful command.
     *
     * @param state the next state
     * @param reply the reply; if it is null, the command still takes effect, and the caller gets
     *     {@link io.murmuration.OutcomeUnknownException.ReplyLost}
     * @param <S> the type of the state
     * @param <R> the type of the reply
     * @return the next state and the reply
     */
    public static <S, R> Applied<S, R> of(S state, R reply) {
        return new Applied<>(state, reply, null);
    }

    /**
     * Creates the result of a command that your business rules reject. The caller gets
     * {@link io.murmuration.NotAppliedException.Rejected} with the reason. The given state is kept, so a fold can
     * record its rejections.
     *
     * @param state the next state, usually the one that the fold received
     * @param reason the reason to report to the caller
     * @param <S> the type of the state
     * @param <R> the type of the reply
     * @return the state and the reason
     */
    public static <S, R> Applied<S, R> rejected(S state, String reason) {
        return new Applied<>(state, null, Objects.requireNonNull(reason, "A rejection needs a reason."));
    }
}
