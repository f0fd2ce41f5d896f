package io.murmuration.core.client;

/**
 * The groups of one node that have commands under way. Where they are many they keep processors and disks at work
 * between them, so a second message of one group fills no gap: it only costs another round on every member. Nothing but
 * the time at which a command leaves depends on it.
 */
@FunctionalInterface
public interface Crowd {
    /** For a group that is alone. */
    Crowd NONE = () -> false;

    /** {@return whether each group is to gather its commands while it has some under way} */
    boolean isDense();

    /** A group has commands under way, and had none. */
    default void join() {}

    /** That group has none under way any more. */
    default void leave() {}
}
