package io.murmuration.chaos;

import io.murmuration.Group;
import io.murmuration.testkit.sim.Workload;

/**
 * A group to test, and the commands to send to it. The runner and every node create an instance with the constructor
 * without parameters. Only the runner calls {@link #next}, one call at a time, with the number of the node as the
 * caller. It adds linearizable reads of the whole state by itself, which in a machine of entities only count them.
 *
 * <p>The commands must keep the state small and bounded, and none may equal a command that a timer or an effect handler
 * produces.
 */
public interface ChaosWorkload extends Workload {
    /**
     * Defines the group that every node starts. Its state machine is also the specification of the check.
     *
     * @return the group, with its effect handlers
     */
    Group<?> group();
}
