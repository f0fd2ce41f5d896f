package io.murmuration.actor;

import io.murmuration.core.apply.Question;
import io.murmuration.core.model.Members;

/** The messages that watch streams send to a Gateway, and Log's updates for those streams. */
public sealed interface WatchMessage extends GatewayMessage {
    /** A stream has started. This is its first message. */
    record Join(Subscriber subscriber) implements WatchMessage {}

    /** A stream has ended. This is its last message. */
    record Leave(Subscriber subscriber) implements WatchMessage {}

    /** A stream's request to the Machine. It supersedes the stream's earlier requests. */
    record Ask(Subscriber subscriber, Question question) implements WatchMessage {}

    /**
     * A stream's request for the group's leader and members.
     *
     * @param seen the last version that it received, or 0 if none
     */
    record AskGroup(GroupSubscriber subscriber, long seen) implements WatchMessage {}

    /** From Log: the group's members, as far as this node knows. */
    record MembersAre(Members members) implements WatchMessage {}
}
