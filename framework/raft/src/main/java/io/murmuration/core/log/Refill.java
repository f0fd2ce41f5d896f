package io.murmuration.core.log;

import io.murmuration.core.model.SnapshotRpc;
import org.jspecify.annotations.Nullable;

/**
 * Tracks a follower from its first pull of a snapshot until it has caught up. The leader retains its entries meanwhile,
 * or compaction could overtake it again and again. It catches up in rounds, each to the end that the log had when the
 * round began. Not thread-safe.
 */
final class Refill {
    private long snapshot;
    private long from;
    private long target;
    private long beganAt;
    private long reported;

    /** The snapshot that was on offer T to 2 T ago, the one to follow it, and when that was offered. */
    private long oldestOffer;

    private long nextOffer;
    private long nextOfferAt;
    private boolean overtaken;
    private SnapshotRpc.@Nullable Held lastOffer;

    /** The snapshot that is being downloaded, if known, and when a part of it was last requested. */
    private SnapshotRpc.@Nullable Held download;

    private long requestedAt;

    void offered(SnapshotRpc.Held offer, boolean first, long timeout, long now) {
        long index = offer.last().index();
        lastOffer = offer;
        if (first || now - nextOfferAt >= timeout) {
            oldestOffer = first ? index : nextOffer;
            nextOffer = index;
            nextOfferAt = now;
        }
    }

    /** Records that compaction had passed a snapshot when its pull arrived. */
    void overtaken() {
        overtaken = true;
    }

    /** Once that has happened, the oldest snapshot for which a first pull may be on its way. */
    long pinOfOffers() {
        return overtaken ? oldestOffer : CompactedPrefix.NO_PIN;
    }

    /** The index of the snapshot that the follower is pulling or has pulled; 0 if no refill is in progress. */
    long snapshot() {
        return snapshot;
    }

    void pulled(long index, long last, long now) {
        snapshot = index;
        beginRound(index, last, now);
    }

    /** Records a request for a part of a snapshot, or the report that it is complete. */
    void downloads(long index, boolean complete, long now) {
        SnapshotRpc.Held known = lastOffer != null && lastOffer.last().index() == index ? lastOffer : download;
        download = complete || known == null || known.last().index() != index ? null : known;
        requestedAt = now;
    }

    /** The snapshot that is being downloaded, or null if none was requested within this time. */
    SnapshotRpc.@Nullable Held download(long silenceMax, long now) {
        return now - requestedAt < silenceMax ? download : null;
    }

    void beginRound(long match, long last, long now) {
        from = match;
        target = last;
        beganAt = now;
    }

    /**
     * Ends the refill after a round that was shorter than T and passed the newest snapshot. It also ends if the
     * follower loses ground, and a snapshot is smaller than the entries that it lacks.
     */
    void matched(long match, LogState state, long now) {
        if (snapshot == 0 || match < target) {
            return;
        }
        LogTail tail = state.tail();
        SnapshotRpc.Held newest = state.prefix().held();
        boolean brief = now - beganAt < state.settings().timeoutNanos();
        boolean caughtUp =
                match == tail.lastIndex() || (brief && match >= state.prefix().index());
        boolean losesGround = !brief && tail.lastIndex() - match >= match - from;
        if (caughtUp || (losesGround && newest != null && newest.size() < tail.bytesAfter(match))) {
            snapshot = 0;
        } else {
            beginRound(match, tail.lastIndex(), now);
        }
    }

    /** Returns true once for each snapshot. */
    boolean reportOverflow() {
        boolean first = reported != snapshot;
        reported = snapshot;
        return first;
    }
}
