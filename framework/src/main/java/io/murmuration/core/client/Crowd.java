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

    /** Called when a group starts to have commands in flight. */
    default void join() {}

    /** Called when that group has no more commands in flight. */
    default void leave() {}
}
