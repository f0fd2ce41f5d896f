package io.murmuration.actor.dispatch;

/** Names of the actors that an {@link EventLoop} runs first. They are part of remote paths, so they never change. */
public final class ActorNames {
    /** A replica's election actor, below its group. */
    public static final String ELECTION = "election-behind";

    /** The node's heartbeat batcher, below {@code /system/murmuration}. No group can have this name. */
    public static final String HEARTBEATS = "~heartbeats";

    private ActorNames() {}
}
