package io.murmuration.testkit.sim.node;

import java.util.Arrays;

/**
 * Tracks stalled actors, which process no messages, and stalled disks ({@link ActorKind#STORE}), which complete no
 * fsync. A stall ends at its deadline or when the actor restarts. A disk stall ends at its deadline or with the
 * process. Not thread-safe.
 */
public final class StalledActors {
    /** The deadline of a stall that lasts until a restart. It is far in the future but safe from overflow. */
    public static final long FOR_EVER = Long.MAX_VALUE / 4;

    private static final long NEVER = -1;

    private final long briefNanos;
    private final long[] until;
    private final long[] since;
    /** When the stall began, ignoring brief periods of progress. */
    private final long[] apparent;

    private final long[] instances;

    /** @param briefNanos progress that lasts less than this may be missed by a periodic health probe */
    public StalledActors(int replicas, long briefNanos) {
        this.briefNanos = briefNanos;
        apparent = new long[replicas * ActorKind.COUNT];
        until = new long[replicas * ActorKind.COUNT];
        since = new long[replicas * ActorKind.COUNT];
        instances = new long[replicas * ActorKind.COUNT];
        Arrays.fill(until, NEVER);
    }

    /** All groups of a host share one disk. */
    private static int slot(SimNode node, ActorKind actor) {
        return (actor == ActorKind.STORE ? node.number() : node.slot()) * ActorKind.COUNT + actor.slot();
    }

    /** A disk stall belongs to the process, so it outlasts a replica restart. */
    private static long instanceOf(SimNode node, ActorKind actor) {
        return node.instanceOf(actor == ActorKind.STORE ? ActorKind.CALLER : actor);
    }

    public void begin(SimNode node, ActorKind actor, long now, long end) {
        int at = slot(node, actor);
        boolean already = isStalled(node, actor, now);
        boolean moved = instances[at] != instanceOf(node, actor) || now - until[at] >= briefNanos;
        apparent[at] = already || !moved ? apparent[at] : now;
        since[at] = already ? since[at] : now;
        until[at] = already ? Math.max(until[at], end) : end;
        instances[at] = instanceOf(node, actor);
    }

    boolean isStalled(SimNode node, ActorKind actor, long now) {
        int at = slot(node, actor);
        return until[at] > now && node.up() && instances[at] == instanceOf(node, actor);
    }

    /** Whether a message for instance {@code instance} of the actor, or for any instance, is held in its mailbox. */
    public boolean holds(SimNode node, ActorKind to, long instance, long now) {
        return to != ActorKind.STORE
                && isStalled(node, to, now)
                && (instance == Event.ANY_INSTANCE || instance == node.instanceOf(to));
    }

    /** Whether the node's disk, Log or Machine is stalled. */
    public boolean any(SimNode node, long now) {
        return isStalled(node, ActorKind.STORE, now)
                || isStalled(node, ActorKind.LOG, now)
                || isStalled(node, ActorKind.MACHINE, now);
    }

    /** The remaining duration of the stall. */
    public long rest(SimNode node, ActorKind actor, long now) {
        return isStalled(node, actor, now) ? until[slot(node, actor)] - now : 0;
    }

    /** The duration of the stall so far. */
    public long span(SimNode node, ActorKind actor, long now) {
        return isStalled(node, actor, now) ? now - since[slot(node, actor)] : 0;
    }

    /** The duration of the stall as a periodic health probe may see it, ignoring brief periods of progress. */
    public long apparent(SimNode node, ActorKind actor, long now) {
        return isStalled(node, actor, now) ? now - apparent[slot(node, actor)] : 0;
    }

    /** Whether a component of the node is stalled until its process restarts. */
    public boolean forEver(SimNode node, long now) {
        return Math.max(
                        rest(node, ActorKind.STORE, now),
                        Math.max(rest(node, ActorKind.LOG, now), rest(node, ActorKind.MACHINE, now)))
                > FOR_EVER / 2;
    }

    /** The latest deadline of the stalls that end without a restart. */
    public long last() {
        return Arrays.stream(until).filter(end -> end < FOR_EVER).max().orElse(0);
    }
}
