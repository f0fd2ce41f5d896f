package io.murmuration;

import io.murmuration.machine.Command;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Gives up an effect that keeps failing. The effect then ends with a command that tells the fold, and the next effect
 * of its key starts. A new leader counts from 1 again. An attempt that has timed out may still have reached its
 * receiver.
 *
 * @param attempts the number of failed attempts after which the effect is given up; at least 1
 * @param giveUp creates the command from the effect and the last error. If it throws, it is called again after the
 *     backoff
 * @param <E> the type of the effects
 */
public record AttemptLimit<E>(int attempts, BiFunction<? super E, String, ? extends Command<?>> giveUp) {
    /** Checks the number. */
    public AttemptLimit {
        Objects.requireNonNull(giveUp, "An attempt limit needs a function that creates the command.");
        if (attempts < 1) {
            throw new IllegalArgumentException(
                    "An effect needs at least 1 attempt, but the limit is " + attempts + ".");
        }
    }

    /**
     * Limits a handler.
     *
     * @param handler the handler
     * @return a handler that calls it, and has this limit
     */
    public EffectHandler<E> on(EffectHandler<? super E> handler) {
        Objects.requireNonNull(handler);
        return new EffectHandler<>() {
            @Override
            public CompletionStage<?> handle(E effect, Delivery delivery) throws Exception {
                return handler.handle(effect, delivery);
            }

            @Override
            public Optional<AttemptLimit<E>> attemptLimit() {
                return Optional.of(AttemptLimit.this);
            }
        };
    }
}
