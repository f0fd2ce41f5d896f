package io.murmuration;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Performs effects on the leader, after they are committed. It can be called more than once for an effect, and
 * concurrently for different keys.
 *
 * @param <E> the type of the effects
 */
@FunctionalInterface
public interface EffectHandler<E> {
    /**
     * Starts one attempt. It runs on {@code murmuration.effects-dispatcher}, so it cannot stall the group.
     *
     * @param effect the value that the fold emitted
     * @param delivery the effect's id, and the number of this attempt
     * @return a stage that completes when the effect is done, with null, {@link org.apache.pekko.Done} or a
     *     {@link io.murmuration.machine.Command}. That command is applied, once for the effect. Another stage or a
     *     future is awaited in the same way. After any other value, such as an HTTP response or an {@code Optional},
     *     the effect stays pending, and this leader retries it only for an operator. If the stage fails, the effect is
     *     retried. At the timeout, and when leadership ends, the stage is cancelled and a call that has not returned is
     *     interrupted
     * @throws Exception to have the effect retried
     */
    CompletionStage<?> handle(E effect, Delivery delivery) throws Exception;

    /**
     * Returns when effects are given up. {@link Group#handling(Class, EffectHandler, AttemptLimit)} sets it.
     *
     * @return empty if they are retried without limit
     */
    default Optional<AttemptLimit<E>> attemptLimit() {
        return Optional.empty();
    }
}
