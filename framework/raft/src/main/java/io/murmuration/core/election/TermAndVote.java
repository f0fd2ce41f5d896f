package io.murmuration.core.election;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LocalTimeoutException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds this node's term and vote, which change in memory immediately but are sent only once durable. Not thread-safe.
 *
 * <p>Guarantees that they only move forward, that they are stored as one record, and that no reply is sent before its
 * term (for a granted vote: that vote) is on disk (figure 2: "updated on stable storage before responding").
 */
final class TermAndVote {
    /** How long the Store or Log may take to answer before the replica stops with an error. */
    static final long LOCAL_TIMEOUT_NANOS = 60_000_000_000L;

    /** The most replies that wait for the disk. Further ones are dropped, as any message may be. */
    private static final int HELD_MAX = 1_024;

    private record Pending(long sequence, long since) {}

    private record Held(long sequence, Effect effect) {}

    private final List<Pending> pending = new ArrayList<>();
    private final List<Held> held = new ArrayList<>();
    private Ballot current;
    private long submitted;
    private long durable;
    private long termSequence;
    private long lastWriteNanos;
    private long previousWriteNanos;

    TermAndVote(Ballot recovered) {
        this.current = recovered;
    }

    Ballot current() {
        return current;
    }

    long term() {
        return current.term();
    }

    /** Whether the current term is on disk. Its vote may still be in flight. */
    boolean termIsDurable() {
        return termSequence <= durable;
    }

    /** Whether no write is in flight. */
    boolean settled() {
        return pending.isEmpty();
    }

    /**
     * The duration of the faster of the last two writes, because the disk may have stalled once; 0 before the second.
     */
    long writeNanos() {
        return Math.min(lastWriteNanos, previousWriteNanos);
    }

    /** Changes the term and vote in memory, and returns the effect that persists them. */
    Effect change(Ballot next, long now) {
        boolean raised = next.term() > current.term();
        boolean cast = next.term() == current.term() && current.votedFor() == null && next.votedFor() != null;
        if (!raised && !cast) {
            throw new InvariantViolation(
                    "The term and vote only move forward: " + next + " cannot follow " + current + ".");
        }
        current = next;
        submitted++;
        if (raised) {
            termSequence = submitted;
        }
        pending.add(new Pending(submitted, now));
        return new Effect.Persist(submitted, next);
    }

    /** Marks this write and all earlier ones durable, and returns the effects that waited for them. */
    List<Effect> written(long sequence, long now) {
        if (sequence > submitted) {
            throw new InvariantViolation("The Store reports that write " + sequence + " is durable, but only "
                    + submitted + " were submitted.");
        }
        durable = Math.max(durable, sequence);
        while (!pending.isEmpty() && pending.get(0).sequence() <= durable) {
            previousWriteNanos = lastWriteNanos;
            lastWriteNanos = now - pending.remove(0).since();
        }
        List<Effect> released = new ArrayList<>();
        for (Iterator<Held> each = held.iterator(); each.hasNext(); ) {
            Held next = each.next();
            if (next.sequence() <= durable) {
                released.add(next.effect());
                each.remove();
            }
        }
        return released;
    }

    /** The effect if the current term is durable. Otherwise null, and {@link #written} returns it later. */
    @Nullable
    Effect onceTermIsDurable(Effect effect) {
        return onceDurable(termSequence, effect);
    }

    /** The effect if the current vote is durable. Otherwise null, and {@link #written} returns it later. */
    @Nullable
    Effect onceVoteIsDurable(Effect effect) {
        return onceDurable(submitted, effect);
    }

    private @Nullable Effect onceDurable(long sequence, Effect effect) {
        if (sequence <= durable) {
            return effect;
        }
        if (held.size() < HELD_MAX) {
            held.add(new Held(sequence, effect));
        }
        return null;
    }

    /** When {@link #checkTimeout} is due. */
    long timeoutAt() {
        return pending.isEmpty() ? Deadline.NEVER : pending.get(0).since() + LOCAL_TIMEOUT_NANOS;
    }

    /** Throws if the disk no longer answers. After a pause of the whole process, the timeout restarts instead. */
    void checkTimeout(long slack, long now) {
        if (Deadline.missed(timeoutAt(), now, slack)) {
            pending.replaceAll(write -> new Pending(write.sequence(), now));
        } else if (Deadline.due(timeoutAt(), now)) {
            throw new LocalTimeoutException(
                    "The term and vote " + current + " are not durable 60 s after they were submitted"
                            + " to the Store; the replica stops. Check this node's disk.");
        }
    }
}
