package io.murmuration.actor;

import io.murmuration.GroupChange;

/** A subscriber to the group's leader and members. Called on the Gateway's thread. */
public interface GroupSubscriber extends Subscriber {
    /**
     * Delivers the reply to {@link WatchMessage.AskGroup}.
     *
     * @param version increases with each change
     * @param change the leader and members that the Gateway knows
     */
    void onChange(long version, GroupChange change);
}
