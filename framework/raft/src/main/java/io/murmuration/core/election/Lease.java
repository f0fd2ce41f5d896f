package io.murmuration.core.election;

import java.util.ArrayDeque;

/**
 * Tracks until when no other leader can have been elected (thesis 6.4.1). Bounded. Not thread-safe.
 *
 * <p>A node that answers a heartbeat votes for no other node for T after receiving it, which is after it was sent. The
 * lease therefore runs from the <em>sending</em> of the latest round that a majority has answered, for T minus the
 * clock drift. A configuration change voids it until a round that started afterwards is confirmed. Once this node has
 * told a successor to campaign, there is no lease for the rest of the term, because that candidate gets votes
 * immediately. Log requests no read confirmation before the term's first commit, so that case needs no rule here.
 */
final class Lease {
    /** Ample: a full pipeline, and a round every T/10 until a leader without replies steps down after 2 T. */
    private static final int ROUNDS_MAX = 64;

    private record Round(long number, long startedAt) {}

    private final long span;
    private final ArrayDeque<Round> open = new ArrayDeque<>();
    private boolean forgone;
    private boolean suspended;
    private boolean held;
    private long until;

    Lease(long span) {
        this.span = span;
        this.forgone = span <= 0;
    }

    void started(long round, long now) {
        if (forgone || suspended) {
            return;
        }
        if (open.size() == ROUNDS_MAX) {
            open.remove();
        }
        open.add(new Round(round, now));
    }

    /** A majority has answered this round, which also confirms all earlier ones. */
    void confirmed(long round) {
        for (Round next = open.peek(); next != null && next.number() <= round; next = open.peek()) {
            held = true;
            until = next.startedAt() + span;
            open.remove();
        }
    }

    /** The configuration has changed, so earlier replies prove nothing. */
    void membersChanged() {
        held = false;
        open.clear();
    }

    /** Gives up the lease for the rest of the term, because a successor is told to campaign. */
    void forgo() {
        forgone = true;
        held = false;
        open.clear();
    }

    boolean holds(long now) {
        return held && now - until < 0;
    }

    /** Suspends the lease while members may vote sooner than it assumes, or resumes it. Voids earlier replies. */
    void suspend(boolean now) {
        suspended = now;
        membersChanged();
    }
}
