package io.murmuration.core.model.flow;

import io.murmuration.core.model.time.Deadline;
import java.util.ArrayDeque;

/**
 * Limits the bytes of catch-up that all groups of a node have on one connection, so that heartbeats and requests wait
 * about T/5 behind them. Transfers that do not fit take turns. It affects only when a message is sent. Late answers
 * shrink it, but not below what the link has been shown to carry.
 *
 * <p>While the answers are late, it tells a slow peer from a narrow link. The link drains, and then carries an empty
 * probe and one burst of messages. A slow peer, or the queue of another sender, delays both alike. Only the time that
 * the burst takes longer than the probe is caused by its bytes.
 *
 * <p>A connection delivers in order, so the answer to any message shows that all earlier ones have left it. A transfer
 * that stops therefore has nothing to release. Thread-safe.
 */
public final class LinkWindow {
    /** The smallest piece into which a transfer is cut, so that headers stay a small part of it. */
    public static final int PIECE_BYTES_MIN = 4 << 10;
    /** The first and smallest window, which a link of 50 kB/s carries in a sixth of a second. */
    private static final long BYTES_MIN = 2L * PIECE_BYTES_MIN;

    private static final long BYTES_MAX = 8L << 20;
    /** Limits the growth in one round trip, because a traffic shaper lets a first burst pass at full speed. */
    private static final double GROWTH_MAX = 4;
    /** Low, because a peer that pauses hides a queue as long as its pause. */
    private static final double BURST_GROWTH_MAX = 1.6;
    /** After this many T without an arrival, the bandwidth is measured again. */
    private static final int IDLE_TIMEOUTS = 10;

    /** A message on the link. {@code queued} counts it and the bytes before it when it was sent. */
    private record Piece(long end, long bytes, long queued, boolean alone, long sentAt) {}

    private enum Phase {
        STREAMING,
        DRAINING,
        PROBED,
        BURSTING
    }

    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private final WaitingLine waiting = new WaitingLine();
    private long limit = BYTES_MIN;
    private long sent;
    private long arrived;
    private long arrivedAt;
    /** The part of a round trip that this window does not cause: distance, and other load. */
    private long baseNanos;

    private long shortestNanos = Long.MAX_VALUE;
    /** The round trip of an empty message; 0 if it is unknown. */
    private long distanceNanos;

    private long timelyAt;

    private Phase phase = Phase.STREAMING;
    private long probeAt;
    private boolean probeAnswered;
    /** The round trip of the last probe that was answered. */
    private long probeNanos;

    private long burstAt;
    private long burstEnd;
    /** How many bytes the link has been shown to carry in T/5. */
    private long provenBytes;

    /** When a transfer that was not admitted must ask again, to keep its place. */
    public static long askAgainAt(long timeout, long now) {
        return Deadline.after(now, timeout / 50);
    }

    /** The size that the next message should have. */
    public synchronized long pieceBytes(long timeout, long now) {
        if (now - arrivedAt >= IDLE_TIMEOUTS * timeout) {
            restart();
        }
        return Math.max(PIECE_BYTES_MIN, limit / Math.max(3, waiting.size()));
    }

    /**
     * Counts a message as sent if at least half of it fits, or if the link is empty, but not between two bursts.
     * Otherwise the transfer waits in line, and no later one takes the room that it needs.
     *
     * @return the position after the message, or 0 if it must wait
     */
    public synchronized long admit(Object transfer, long bytes, long timeout, long now) {
        long room = limit - (sent - arrived) - bytes / 2;
        long aheadMax = sent == arrived ? Math.max(0, room) : room;
        boolean fits = waiting.join(transfer, bytes, aheadMax, Deadline.after(now, timeout / 2), now);
        // A probe leaves ahead of its burst, or they would share a frame.
        boolean probing = phase == Phase.PROBED && !probeAnswered && now - probeAt < timeout / 100;
        if (phase == Phase.DRAINING || probing || !fits) {
            return 0;
        }
        waiting.leave(transfer);
        sent += bytes;
        pieces.add(new Piece(sent, bytes, sent - arrived, pieces.isEmpty() && phase == Phase.STREAMING, now));
        if (phase == Phase.PROBED) {
            phase = Phase.BURSTING;
            burstAt = now;
        }
        burstEnd = phase == Phase.BURSTING ? sent : burstEnd;
        return sent;
    }

    /** Gives up a place in the line. */
    public synchronized void leave(Object transfer) {
        waiting.leave(transfer);
    }

    /** Whether this transfer is next in line. It must then probe the link, whose messages may never be answered. */
    public synchronized boolean isNext(Object transfer, long now) {
        return waiting.isWithin(transfer, 0, now);
    }

    /** Whether a waiting transfer must probe the link at once, because the next burst begins with that. */
    public synchronized boolean awaitsProbe() {
        return phase == Phase.DRAINING && pieces.isEmpty();
    }

    /** Records a probe that is sent now, and returns its position. */
    public synchronized long probed(long now) {
        if (awaitsProbe()) {
            phase = Phase.PROBED;
            probeAt = now;
            probeAnswered = false;
        }
        return sent;
    }

    /** Records the answer to the very probe that was sent at this time. */
    public synchronized void probeAnswered(long sentAt, long now) {
        if (sentAt == probeAt && !probeAnswered) {
            probeAnswered = true;
            probeNanos = now - sentAt;
        }
    }

    /** Records the answer to the message or probe at this position. */
    public synchronized void arrived(long position, long timeout, long now) {
        Piece last = null;
        while (!pieces.isEmpty() && pieces.element().end() <= position) {
            last = pieces.remove();
            long trip = now - last.sentAt();
            shortestNanos = Math.min(shortestNanos, trip);
            // Capped, because windows that share a bottleneck would take each other's queues for distance.
            baseNanos = Math.min(trip, last.alone() ? Math.max(timeout / 2, shortestNanos) : baseNanos);
        }
        if (last != null) {
            arrived = last.end();
            arrivedAt = now;
            resize(last, timeout, now);
        }
    }

    /** Like {@link #arrived}, for an answer that may have overtaken messages, and so measures nothing. */
    public synchronized void passed(long position) {
        while (!pieces.isEmpty() && pieces.element().end() <= position) {
            arrived = pieces.remove().end();
        }
    }

    /** Learns the distance, which the round trip of one large entry does not tell from a lack of bandwidth. */
    public synchronized void learnDistance(RoundTrips trips) {
        distanceNanos = distanceNanos == 0 ? trips.base() : Math.min(distanceNanos, trips.base());
    }

    /** Shrinks only after T without a timely answer, as CoDel does: a pause or a busy peer is not a standing queue. */
    private void resize(Piece piece, long timeout, long now) {
        long trip = Math.max(1, now - piece.sentAt());
        long allowed = baseNanos + timeout / 5;
        long fitting = (long) (piece.queued() * Math.min(GROWTH_MAX, (double) allowed / trip));
        if (trip < (piece.alone() ? Math.min(timeout, distanceNanos + timeout / 4) : baseNanos + timeout / 20)) {
            // Without a queue, the window of a distant link doubles, as far as this piece is a fair sample.
            fitting = Math.max(fitting, piece.queued() + Math.min(piece.queued(), 4 * piece.bytes()));
        }
        fitting = Math.max(BYTES_MIN, Math.min(BYTES_MAX, fitting));
        boolean late = trip > allowed && now - timelyAt >= timeout;
        if (trip <= allowed) {
            limit = Math.max(limit, fitting);
            timelyAt = now;
        } else if (late) {
            limit = Math.min(limit, fitting);
        }
        prove(piece, late, timeout, now);
        limit = Math.max(limit, Math.min(BYTES_MAX, provenBytes));
    }

    /** An answer ends a burst. Another follows if the answers are still late. */
    private void prove(Piece piece, boolean late, long timeout, long now) {
        if (probeAnswered && piece.end() <= burstEnd) {
            double growth = Math.min(BURST_GROWTH_MAX, timeout / 5.0 / Math.max(1, now - burstAt - probeNanos));
            provenBytes = Math.max(provenBytes, (long) (piece.queued() * growth));
        }
        // The estimate falls if the last message on the link took longer than the peer's jitter explains.
        long added = now - piece.sentAt() - probeNanos;
        long tolerated = timeout / 5 + probeNanos / 2;
        if (late && pieces.isEmpty() && added > tolerated) {
            provenBytes = Math.min(provenBytes, (long) (piece.queued() * ((double) tolerated / added)));
        }
        // A trickle needs no wider window.
        boolean measures = late && (phase != Phase.STREAMING || piece.queued() > PIECE_BYTES_MIN);
        phase = measures ? Phase.DRAINING : Phase.STREAMING;
    }

    /** Forgets the bandwidth, because the connection may be another one. */
    public synchronized void restart() {
        limit = BYTES_MIN;
        shortestNanos = Long.MAX_VALUE;
        distanceNanos = 0;
        phase = Phase.STREAMING;
        burstEnd = 0;
        provenBytes = 0;
    }
}
