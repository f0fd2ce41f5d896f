package io.murmuration.core.model.flow;

/**
 * Tells a slow peer from a narrow link while the answers of a {@link LinkWindow} are late. The link drains, and then
 * carries an empty probe and one burst of messages. A slow peer, or the queue of another sender, delays both alike.
 * Only the time that the burst takes longer than the probe is caused by its bytes. Not thread-safe.
 */
final class LinkBursts {
    /** Low, because a peer that pauses hides a queue as long as its pause. */
    private static final double GROWTH_MAX = 1.6;

    private enum Phase {
        STREAMING,
        DRAINING,
        PROBED,
        BURSTING
    }

    private Phase phase = Phase.STREAMING;
    private long probeAt;
    private boolean probeAnswered;
    /** The round trip of the last probe that was answered. */
    private long probeNanos;

    private long burstAt;
    private long burstEnd;
    private long provenBytes;

    /** How many bytes the link has been shown to carry in T/5. */
    long provenBytes() {
        return provenBytes;
    }

    /** Whether messages must wait. A probe leaves ahead of its burst, or they would share a frame. */
    boolean holdsBack(long timeout, long now) {
        return isDraining() || (phase == Phase.PROBED && !probeAnswered && now - probeAt < timeout / 100);
    }

    boolean isStreaming() {
        return phase == Phase.STREAMING;
    }

    boolean isDraining() {
        return phase == Phase.DRAINING;
    }

    void probed(long now) {
        phase = Phase.PROBED;
        probeAt = now;
        probeAnswered = false;
    }

    void probeAnswered(long sentAt, long now) {
        if (sentAt == probeAt && !probeAnswered) {
            probeAnswered = true;
            probeNanos = now - sentAt;
        }
    }

    void sent(long position, long now) {
        if (phase == Phase.PROBED) {
            phase = Phase.BURSTING;
            burstAt = now;
        }
        burstEnd = phase == Phase.BURSTING ? position : burstEnd;
    }

    /** Records the answer to a message, which ends a burst. Another follows if the answers are still late. */
    void arrived(long position, long queued, boolean late, long timeout, long now) {
        if (probeAnswered && position <= burstEnd) {
            long added = Math.max(1, now - burstAt - probeNanos);
            provenBytes = Math.max(provenBytes, (long) (queued * Math.min(GROWTH_MAX, timeout / 5.0 / added)));
        }
        // A trickle needs no wider window.
        boolean measures = late && (phase != Phase.STREAMING || queued > LinkWindow.PIECE_BYTES_MIN);
        phase = measures ? Phase.DRAINING : Phase.STREAMING;
    }

    /** Lowers the estimate if the last message on the link took longer than the peer's jitter explains. */
    void drained(long queued, long tripNanos, long timeout) {
        long added = tripNanos - probeNanos;
        long tolerated = timeout / 5 + probeNanos / 2;
        if (added > tolerated) {
            provenBytes = Math.min(provenBytes, (long) (queued * ((double) tolerated / added)));
        }
    }

    void restart() {
        phase = Phase.STREAMING;
        burstEnd = 0;
        provenBytes = 0;
    }
}
