package io.murmuration.testkit.sim.node;

import java.util.Arrays;

/**
 * Which actors of which nodes take nothing from their mailboxes, and which disks end no sync ({@link ActorKind#STORE}).
 * Mutable. What stands still ends by itself, or with the life of the actor; a disk's with the process.
 */
public final class StalledActors {
    /** Until its process is started anew; far enough, and far from where numbers wrap. */
    public static final long FOR_EVER = Long.MAX_VALUE / 4;

    private static final long NEVER = -1;

    private final long glimpse;
    private final long[] until;
    private final long[] since;
    /** Since when it has moved for moments only. */
    private final long[] apparent;

    private final long[] life;

    /** @param glimpse who asks now and then may miss that something has moved for so long, in nanoseconds */
    public StalledActors(int replicas, long glimpse) {
        this.glimpse = glimpse;
        apparent = new long[replicas * ActorKind.COUNT];
        until = new long[replicas * ActorKind.COUNT];
        since = new long[replicas * ActorKind.COUNT];
        life = new long[replicas * ActorKind.COUNT];
        Arrays.fill(until, NEVER);
    }

    /** All groups of a machine have one disk. */
    private static int slot(SimNode node, ActorKind actor) {
        return (actor == ActorKind.STORE ? node.number() : node.slot()) * ActorKind.COUNT + actor.slot();
    }

    /** A disk stands still for whoever uses it: a replica that starts anew in its process finds it so. */
    private static long lifeOf(SimNode node, ActorKind actor) {
        return node.lifeOf(actor == ActorKind.STORE ? ActorKind.CALLER : actor);
    }

    public void begin(SimNode node, ActorKind actor, long now, long end) {
        int at = slot(node, actor);
        boolean already = stands(node, actor, now);
        boolean moved = life[at] != lifeOf(node, actor) || now - until[at] >= glimpse;
        apparent[at] = already || !moved ? apparent[at] : now;
        since[at] = already ? since[at] : now;
        until[at] = already ? Math.max(until[at], end) : end;
        life[at] = lifeOf(node, actor);
    }

    boolean stands(SimNode node, ActorKind actor, long now) {
        int at = slot(node, actor);
        return until[at] > now && node.up() && life[at] == lifeOf(node, actor);
    }

    /** Whether a message to this life of an actor, or to any, waits in its mailbox. */
    public boolean holds(SimNode node, ActorKind to, long meant, long now) {
        return to != ActorKind.STORE && stands(node, to, now) && (meant == Event.ANY_LIFE || meant == node.lifeOf(to));
    }

    /** Whether any of a node stands still. */
    public boolean any(SimNode node, long now) {
        return stands(node, ActorKind.STORE, now)
                || stands(node, ActorKind.LOG, now)
                || stands(node, ActorKind.MACHINE, now);
    }

    /** How long it stands still yet. */
    public long rest(SimNode node, ActorKind actor, long now) {
        return stands(node, actor, now) ? until[slot(node, actor)] - now : 0;
    }

    /** How long it has stood still. */
    public long span(SimNode node, ActorKind actor, long now) {
        return stands(node, actor, now) ? now - since[slot(node, actor)] : 0;
    }

    /** How long it seems to have stood still. */
    public long apparent(SimNode node, ActorKind actor, long now) {
        return stands(node, actor, now) ? now - apparent[slot(node, actor)] : 0;
    }

    /** Whether something of the node stands still until somebody starts its process anew. */
    public boolean forEver(SimNode node, long now) {
        return Math.max(
                        rest(node, ActorKind.STORE, now),
                        Math.max(rest(node, ActorKind.LOG, now), rest(node, ActorKind.MACHINE, now)))
                > FOR_EVER / 2;
    }

    /** When the last of those that end by themselves does. */
    public long last() {
        return Arrays.stream(until).filter(end -> end < FOR_EVER).max().orElse(0);
    }
}
