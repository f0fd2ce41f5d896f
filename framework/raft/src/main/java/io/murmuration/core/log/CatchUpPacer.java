package io.murmuration.core.log;

import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.flow.RoundTrips;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayDeque;

/**
 * Sends the entries of one lagging follower through the {@link LinkWindow} of its node. An acknowledgement also waits
 * for the follower's disk, so a late one is followed by a ping, whose answer measures the link alone. Not thread-safe.
 */
final class CatchUpPacer {
    private static final int UNANSWERED_MAX = 2 * Progress.DISTANT_WINDOW_MESSAGES;

    private record Sent(long sequence, long position, boolean ping, long at) {}

    private final LinkWindow link;
    private final long timeout;
    private final ArrayDeque<Sent> unanswered = new ArrayDeque<>();
    private long askAt = Deadline.NEVER;
    private long pingAt = Deadline.NEVER;
    /** When it last began to wait in line, or pinged. */
    private long waitingSince;

    CatchUpPacer(LinkWindow link, long timeout) {
        this.link = link;
        this.timeout = timeout;
    }

    long pieceBytes(long now) {
        return link.pieceBytes(timeout, now);
    }

    /** Whether the message with this sequence number may leave now. If so, it counts as sent. */
    boolean admit(long sequence, long bytes, long now) {
        long position = link.admit(this, bytes, timeout, now);
        if (position == 0) {
            waitingSince = askAt == Deadline.NEVER ? now : waitingSince;
            askAt = LinkWindow.askAgainAt(timeout, now);
            return false;
        }
        askAt = Deadline.NEVER;
        pingAt = Deadline.earlier(pingAt, Deadline.after(now, timeout / 20));
        remember(new Sent(sequence, position, false, now));
        return true;
    }

    /** No entries wait for the link. */
    void stopWaiting() {
        if (askAt != Deadline.NEVER) {
            askAt = Deadline.NEVER;
            link.leave(this);
        }
    }

    boolean needsPing(long now) {
        return Deadline.due(pingAt, now)
                || (askAt != Deadline.NEVER && link.awaitsProbe())
                || (askAt != Deadline.NEVER && now - waitingSince >= timeout / 2 && link.isNext(this, now));
    }

    void pinged(long sequence, long now) {
        pingAt = Deadline.NEVER;
        waitingSince = now;
        remember(new Sent(sequence, link.probed(now), true, now));
    }

    /** Records an answer of any kind to the message with this sequence number. */
    void answered(long sequence, RoundTrips trips, long now) {
        Sent last = null;
        while (!unanswered.isEmpty() && unanswered.element().sequence() <= sequence) {
            last = unanswered.remove();
        }
        if (last != null) {
            if (last.ping() && last.sequence() == sequence) {
                link.probeAnswered(last.at(), now);
            }
            link.learnDistance(trips);
            link.arrived(last.position(), timeout, now);
            pingAt = unanswered.isEmpty() || pingAt == Deadline.NEVER
                    ? Deadline.NEVER
                    : Deadline.after(now, timeout / 20);
        }
    }

    /** The follower has missed messages, so it may have returned over a slower link. */
    void missed(long sequence, RoundTrips trips, long now) {
        answered(sequence, trips, now);
        link.restart();
    }

    long wakeAt() {
        return Deadline.earlier(askAt, pingAt);
    }

    private void remember(Sent sent) {
        if (unanswered.size() == UNANSWERED_MAX) {
            unanswered.remove();
        }
        unanswered.add(sent);
    }
}
