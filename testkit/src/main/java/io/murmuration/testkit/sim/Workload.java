package io.murmuration.testkit.sim;

import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Generates the commands of the simulated callers. The simulator adds reads of the whole state by itself. */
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

    /**
     * Returns the name under which a command is sent, as an HTTP API that records callers would send it. Folds read it
     * with {@link io.murmuration.machine.Meta#caller}.
     *
     * @param caller the caller's number, from 0
     * @param command the command that it is about to send
     * @return the name, or null for none, as from a Java client
     */
    default @Nullable String authenticate(int caller, Command<?> command) {
        return null;
    }

    /**
     * Returns the query of a caller whose turn it is to read.
     *
     * @param random the only source of randomness that may be used
     * @param caller the caller's number, from 0
     * @return a query, or null to read the whole state. In a sharded service it needs a key function
     */
    default @Nullable Query<?> query(RandomGenerator random, int caller) {
        return null;
    }

    /**
     * Receives each call when it has ended, before its caller makes the next one. A workload that remembers replies
     * belongs to one run, so create a new one for each.
     *
     * @param call the call, with its outcome and reply
     */
    default void ended(Call call) {}
}
