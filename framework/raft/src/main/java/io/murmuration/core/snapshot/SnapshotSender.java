package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotGone;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.snapshot.SnapshotsView.Served;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Serves the newest snapshot to the nodes that request its chunks. At most one snapshot is in memory. It is read once
 * and shared by all receivers, so it is sent completely even if it is deleted meanwhile. Not thread-safe.
 *
 * <p>A request for a newer snapshot waits until the current downloads have finished, and is then answered without a
 * retry. A leader avoids that wait: it offers the snapshot that is being served, or declares it {@link #outdated}.
 */
final class SnapshotSender {
    /**
     * A snapshot that is not requested for this many T is released. A receiver delays a newer snapshot until it has all
     * chunks or has been silent this long. An active receiver probes sooner.
     */
    static final int QUIET_TIMEOUTS = 10;
    /** The most waiting requests, and the most receivers whose progress is reported. Dropped requests are retried. */
    static final int WAITING_MAX = 16;

    private static final int MISSES_MAX = 3;

    private final SnapshotSettings settings;
    private final EffectBuffer out;
    /** Unanswered requests, for the snapshot being loaded or for one newer than {@code served}. */
    private final Map<Peer, SnapshotPull> waiting = new LinkedHashMap<>();
    /** The receivers of {@code served}, the most recent requester last. */
    private final Map<Peer, Cursor> cursors = new LinkedHashMap<>();
    /** The progress of current and past receivers. */
    private final Map<Peer, Served> progress = new LinkedHashMap<>();

    private @Nullable SnapshotId loading;
    private @Nullable SnapshotId served;
    /** Null if the served snapshot is read from the disk. */
    private @Nullable Blocks bytes;

    private long size;
    private long pulledAt;

    /** How many requests in a row have come too late for their snapshot. */
    private int misses;

    SnapshotSender(SnapshotSettings settings, EffectBuffer out) {
        this.settings = settings;
        this.out = out;
    }

    /** Handles a chunk request. {@code newest} is the snapshot that this node holds. */
    void pull(Peer from, SnapshotPull message, @Nullable Held newest, long now) {
        SnapshotId id = message.id();
        if (id.equals(served)) {
            pulledAt = now;
            out.emit(new Effect.Pulled(from, id.index()));
            note(new Served(from, id.index(), message.offset(), size));
            send(from, message, now);
            return;
        }
        if (isGone(id, newest)) {
            misses++;
            out.emit(new Effect.Send(from.node(), new SnapshotGone(id)));
            return;
        }
        out.emit(new Effect.Pulled(from, id.index()));
        if (newest != null && id.equals(newest.id())) {
            note(new Served(from, id.index(), message.offset(), newest.size()));
        }
        // A receiver that requests a newer snapshot has abandoned its download, and must not wait for itself.
        cursors.computeIfPresent(from, (peer, cursor) -> cursor.ended());
        if (waiting.containsKey(from) || waiting.size() < WAITING_MAX) {
            waiting.put(from, message);
        }
        if (mayLoad(now)) {
            next(newest);
        }
    }

    private boolean mayLoad(long now) {
        long heldTill = heldTill();
        return loading == null && (heldTill == Deadline.NEVER || Deadline.due(heldTill, now));
    }

    /** Answers a {@link DownloadProbe} after the chunks that were requested before it, and keeps serving its sender. */
    void probe(Peer from, SnapshotPull probe, @Nullable Held newest, long now) {
        SnapshotId id = DownloadProbe.snapshot(probe);
        if (serves(id)) {
            pulledAt = now;
            Cursor cursor = cursors.remove(from);
            if (cursor != null) {
                cursors.put(from, new Cursor(cursor.offset(), cursor.holds(), now));
            }
        } else if (isGone(id, newest)) {
            misses++;
            out.emit(new Effect.Send(from.node(), new SnapshotGone(id)));
            return;
        } else if (waiting.isEmpty() && mayLoad(now)) {
            // Otherwise a newer snapshot could replace this one each time that the download waits for its link.
            next(newest);
            load(id);
        }
        out.emit(new Effect.Pulled(from, id.index()));
        SnapshotPull unanswered = waiting.get(from);
        if (serves(id) && bytes == null) {
            out.emit(new Effect.Export(from.node(), probe.id(), settings.chunkBytes(), 0, false));
        } else if (unanswered == null || !unanswered.id().equals(id)) {
            out.emit(new Effect.Send(
                    from.node(), new SnapshotChunk(probe.id(), settings.chunkBytes(), Blocks.of(), false)));
        }
    }

    /** If snapshots follow each other within a round trip, one must be loaded before it is requested. */
    void replaced(Held newest) {
        if (misses >= MISSES_MAX && loading == null && waiting.isEmpty() && heldTill() == Deadline.NEVER) {
            next(newest);
            load(newest.id());
        }
    }

    /** Ends the downloads of a snapshot that cannot complete a refill, if another receiver waits for them. */
    void outdated(long index, @Nullable Held newest) {
        if (served != null && served.index() == index && !waiting.isEmpty()) {
            next(newest);
        }
    }

    private boolean isGone(SnapshotId id, @Nullable Held newest) {
        return !id.equals(loading) && (newest == null || !id.equals(newest.id()));
    }

    /** A receiver has the whole snapshot and is installing it. */
    void arrived(Peer from, SnapshotId id, @Nullable Held newest) {
        if (id.equals(served)) {
            cursors.computeIfPresent(from, (peer, cursor) -> cursor.ended());
            if (!waiting.isEmpty() && heldTill() == Deadline.NEVER) {
                next(newest);
            }
        }
        Served known = progress.get(from);
        if (known != null && known.index() == id.index()) {
            note(new Served(from, id.index(), known.size(), known.size()));
        }
        out.emit(new Effect.Pulled(from, id.index()));
    }

    double fractionOf(Effect.Pulled pull) {
        Served known = progress.get(pull.follower());
        return known == null || known.index() != pull.index()
                ? 0
                : Math.min(1, (double) known.received() / known.size());
    }

    List<Served> view() {
        return List.copyOf(progress.values());
    }

    /** Records progress, evicting the least recent receiver if there are too many. */
    private void note(Served now) {
        progress.remove(now.to());
        progress.put(now.to(), now);
        if (progress.size() > WAITING_MAX) {
            progress.remove(progress.keySet().iterator().next());
        }
    }

    /**
     * Answers the waiting requests after the store has read a snapshot.
     *
     * @return false if the snapshot could not be read
     */
    boolean loaded(SnapshotId id, @Nullable Blocks found, @Nullable Held newest, long now) {
        if (!id.equals(loading)) {
            return true;
        }
        bytes = found;
        size = found == null ? 0 : found.size();
        begin(id, found != null, newest, now);
        return found != null;
    }

    /** Like {@link #loaded}, for a snapshot whose chunks are read from the disk. */
    void opened(SnapshotId id, long total, @Nullable Held newest, long now) {
        if (id.equals(loading)) {
            size = total;
            begin(id, true, newest, now);
        }
    }

    boolean serves(SnapshotId id) {
        return id.equals(served);
    }

    private void begin(SnapshotId id, boolean readable, @Nullable Held newest, long now) {
        loading = null;
        served = readable ? id : null;
        pulledAt = now;
        Iterator<Map.Entry<Peer, SnapshotPull>> each = waiting.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<Peer, SnapshotPull> one = each.next();
            if (one.getValue().id().equals(id)) {
                each.remove();
                if (!readable) {
                    out.emit(new Effect.Send(one.getKey().node(), new SnapshotGone(id)));
                } else {
                    send(one.getKey(), one.getValue(), now);
                }
            }
        }
        if (!waiting.isEmpty() && cursors.isEmpty()) {
            next(newest);
        }
    }

    void wake(@Nullable Held newest, long now) {
        if (Deadline.due(wakeAt(), now)) {
            next(newest);
        }
    }

    long wakeAt() {
        if (served == null) {
            return Deadline.NEVER;
        }
        return waiting.isEmpty() ? releaseAt() : Deadline.earlier(heldTill(), releaseAt());
    }

    private long releaseAt() {
        return Deadline.after(pulledAt, settings.timeouts(QUIET_TIMEOUTS));
    }

    /** When the last receiver that delays a newer snapshot times out; never if there is none. */
    private long heldTill() {
        long till = Deadline.NEVER;
        for (Cursor cursor : cursors.values()) {
            if (cursor.holds()) {
                till = Deadline.after(cursor.askedAt(), settings.timeouts(QUIET_TIMEOUTS));
            }
        }
        return till;
    }

    /** Releases the current snapshot before loading the next, so that two are never in memory. */
    private void next(@Nullable Held newest) {
        served = null;
        bytes = null;
        cursors.clear();
        waiting.entrySet().removeIf(one -> {
            SnapshotId wanted = one.getValue().id();
            if (newest != null && wanted.equals(newest.id())) {
                return false;
            }
            out.emit(new Effect.Send(one.getKey().node(), new SnapshotGone(wanted)));
            return true;
        });
        if (newest != null && !waiting.isEmpty()) {
            load(newest.id());
        }
    }

    /** Ends all downloads, because the snapshot cannot be read to its end. */
    void withdraw() {
        next(null);
    }

    private void load(SnapshotId id) {
        misses = 0;
        loading = id;
        out.emit(new Effect.Load(id));
    }

    private void send(Peer to, SnapshotPull message, long now) {
        long offset = message.offset();
        if (offset < 0 || offset >= size) {
            return;
        }
        int length = message.length() > 0 ? Math.min(message.length(), settings.chunkBytes()) : settings.chunkBytes();
        long end = Math.min(size - offset, length) + offset;
        boolean last = end == size;
        Cursor before = cursors.get(to);
        if (before != null && offset < before.offset()) {
            cursors.put(to, before.backAt(offset));
        } else {
            boolean advances = before == null || before.holds() || offset > before.offset();
            cursors.remove(to);
            cursors.put(to, new Cursor(offset, !last && advances, now));
        }
        out.emit(
                bytes == null
                        ? new Effect.Export(to.node(), message.id(), offset, (int) (end - offset), last)
                        : new Effect.Send(
                                to.node(), new SnapshotChunk(message.id(), offset, bytes.slice(offset, end), last)));
    }

    /**
     * One receiver's position in the snapshot being served.
     *
     * @param offset the offset that it last requested
     * @param holds whether a newer snapshot waits for it
     * @param askedAt when it last made progress
     */
    private record Cursor(long offset, boolean holds, long askedAt) {
        /** The receiver has finished or wants another snapshot. Its earlier requests may still arrive. */
        Cursor ended() {
            return new Cursor(Long.MAX_VALUE, false, askedAt);
        }

        /**
         * The receiver has started over, or the request is late. Neither starts nor extends a wait for this receiver
         * until it makes progress.
         */
        Cursor backAt(long earlier) {
            return new Cursor(earlier, holds, askedAt);
        }
    }
}
