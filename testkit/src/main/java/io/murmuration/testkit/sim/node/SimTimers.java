package io.murmuration.testkit.sim.node;

import java.util.Arrays;

/** Holds one timer for each actor of a replica. Not thread-safe. */
final class SimTimers {
    private final long[] armedAt = new long[ActorKind.COUNT];

    /** Cancels all timers. */
    void forget() {
        Arrays.fill(armedAt, Long.MAX_VALUE);
    }

    void forget(ActorKind actor) {
        armedAt[actor.slot()] = Long.MAX_VALUE;
    }

    /** Replaces the actor's timer. */
    void arm(ActorKind actor, long at) {
        armedAt[actor.slot()] = at;
    }

    /** Whether this timer is still set and has not been replaced. */
    boolean armed(ActorKind actor, long at) {
        return armedAt[actor.slot()] == at;
    }
}
