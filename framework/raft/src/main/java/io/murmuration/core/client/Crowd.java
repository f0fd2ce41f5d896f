package io.murmuration.core.client;

/**
 * Tracks the groups of one node that have commands in flight. When many are busy, they saturate the processors and
 * disks together, so a second message of one group gains nothing and costs every member another round. It affects only
 * when a command is sent.
 */
@FunctionalInterface
public interface Crowd {
    /** Never asks a group to hold commands back. */
    Crowd NONE = () -> false;

    /** {@return whether a group with commands in flight should hold further ones back, to batch them} */
    boolean isDense();

    /**
     * Asks whether a group without commands in flight may send. If not, its Gateway is flushed within a bounded time,
     * and the answer is then yes.
     *
     * @param commands how many commands are waiting
     * @return whether to send them now
     */
    default boolean admits(int commands) {
        return true;
    }

    /** Called when a group starts to have commands in flight. */
    default void join() {}

    /** Called when that group has no more commands in flight. */
    default void leave() {}

    /**
     * Asks whether new commands wait for the node's next round. If so, the Gateway is flushed within a bounded time.
     *
     * @param commands how many commands are unsent
     * @return whether to hold them back
     */
    default boolean awaitsRound(int commands, long now) {
        return false;
    }

    /** {@return whether a round is in flight, during which the node gathers the commands of all groups} */
    default boolean isInRound() {
        return false;
    }

    /**
     * Called for each batch that the group sends.
     *
     * @param inFlight the group's commands in flight, including these
     */
    default void sent(int inFlight, long now) {}

    /**
     * Called when the last command of a batch is answered.
     *
     * @param tripNanos the time since the batch was sent
     * @param inFlight the group's commands for which an answer is still expected
     */
    default void answered(long tripNanos, int inFlight, long now) {}
}
