package io.murmuration.testkit.sim;

import io.murmuration.machine.Command;
import java.util.random.RandomGenerator;

/**
 * Generates the commands of the simulated callers. The simulator adds reads of the whole state by itself.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface Workload {
    /**
     * Returns a caller's next command.
     *
     * @param random the only source of randomness that may be used, so that the seed determines the whole run
     * @param caller the caller's number, from 0
     * @return a command, which may be a constant
     */
    Command<?> next(RandomGenerator random, int caller);
}
