package io.murmuration.actor.dispatch;

/**
 * Names the actors that an {@link EventLoop} runs with priority. The names are part of remote paths, so they never
 * change.
 */
public final class ActorNames {
    /** A replica's election actor, below its group. */
    public static final String ELECTION = "election-behind";

    /** The node's heartbeat batcher, below {@code /system/murmuration}. No group can have this name. */
    public static final String HEARTBEATS = "~heartbeats";

    private ActorNames() {}
}
