package io.murmuration.actor;

/** One materialization of a watch stream. May be called on any thread. */
public interface Subscriber {
    /**
     * Signals that the group is closed on this node, so nothing more will be delivered.
     *
     * @param why the reason, as a sentence
     */
    void closed(String why);
}
