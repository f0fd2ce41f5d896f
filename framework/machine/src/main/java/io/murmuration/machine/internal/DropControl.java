package io.murmuration.machine.internal;

import java.util.concurrent.CompletionStage;

/** Lets a sharded service decide when a replica's group drops tables and kinds. A shard drops none by itself. */
public interface DropControl {
    /** Marks the state of a shard. */
    interface Gated {}

    /**
     * Tells the replica, until it restarts, whether it may propose the drops of its release.
     *
     * @return whether the replica has its state, and they would lose no request. It fails if the replica is down
     */
    CompletionStage<Boolean> permitDrops(boolean permitted);
}
