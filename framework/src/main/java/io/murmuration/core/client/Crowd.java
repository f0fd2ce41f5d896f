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
}
