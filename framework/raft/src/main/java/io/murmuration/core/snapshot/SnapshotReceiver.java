package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotArrived;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LinkWindows;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Downloads at most one snapshot at a time, a window of chunks at a time, from the node that holds it. Other offers are
 * ignored while the download makes progress. Timeouts apply to progress, never to the whole download. Not thread-safe.
 */
final class SnapshotReceiver {
    /** After this many T without progress, another snapshot may replace the download. */
    static final int STALLED_TIMEOUTS = 10;
    /** After this many T without progress, the download is dropped to free its memory. */
    static final int ABANDONED_TIMEOUTS = 120;
    /** A rejected snapshot is neither retried nor logged again for this many T. */
    static final int REFUSED_TIMEOUTS = 100;

    /** A snapshot that could not be saved is downloaded again after this many T, since a full disk may recover soon. */
    static final int UNSAVED_TIMEOUTS = 10;

    private final Peer self;
    private final SnapshotSettings settings;
    private final EffectBuffer out;
    private final LinkWindows links;
    private @Nullable SnapshotDownload download;
    private long bufferBytes = Long.MAX_VALUE;

    /** Until when each snapshot is not fetched again. It has one for each holder, because they are asked in turn. */
    private final Map<SnapshotId, Long> refusedUntil = new HashMap<>();

    /** Why the downloads since the last usable one have failed, which is logged once. */
    private String failure = "";

    /** The number of the latest download. */
    private long number;

    SnapshotReceiver(Peer self, SnapshotSettings settings, EffectBuffer out, LinkWindows links) {
        this.links = links;
        this.self = self;
        this.settings = settings;
        this.out = out;
    }

    /** Whether a download is active and not stalled. */
    boolean busy(long now) {
        return download != null && !stalled(download, now);
    }

    SnapshotsView.@Nullable IncomingSnapshot view(long now) {
        return download == null ? null : download.view(now);
    }

    /** Downloads this snapshot, unless another is making progress. A repeated offer does not restart the download. */
    void fetch(Held offer, long now) {
        if (offer.id().holder().node().equals(self.node()) || busy(now)) {
            return;
        }
        if (download != null && download.id().equals(offer.id())) {
            return;
        }
        if (now - refusedUntil.getOrDefault(offer.id(), now) < 0) {
            return;
        }
        if (offer.size() > settings.bytesMax() && !streams()) {
            refuse(
                    offer.id(),
                    now,
                    "Snapshot at " + offer.last() + " on " + offer.id().holder() + " has " + offer.size()
                            + " bytes and exceeds murmuration.snapshot-bytes-max (" + settings.bytesMax()
                            + ") on this node; raise it here, or "
                            + (settings.table() == SnapshotSettings.Table.HEAP
                                    ? "set murmuration.entities.storage = disk."
                                    : "split the state into more groups."));
            return;
        }
        if (offer.size() <= 0 || offer.last().index() != offer.id().index()) {
            return;
        }
        number++;
        LinkWindow link = links.snapshotsFrom(offer.id().holder().node());
        download = new SnapshotDownload(offer, streams(), new ChunkRequests(offer, settings, link, now), now);
        ask(download, now);
    }

    private boolean streams() {
        return settings.table() == SnapshotSettings.Table.DISK;
    }

    boolean downloads(long which) {
        return download != null && which == number;
    }

    /** Requests the chunks that have waited for the disk. */
    void imported(long which, long end, long now) {
        if (download != null && which == number && download.written(end, now)) {
            ask(download, now);
        }
    }

    void importEnded(Blocks stored) {
        SnapshotDownload current = in(SnapshotDownload.Phase.DECODER);
        if (current != null) {
            current.imported(stored);
        }
    }

    void importFailed(long which, String why, long now) {
        SnapshotDownload current = download;
        if (current != null && which == number) {
            warnOnce(current, why, "is not installed, and will be fetched again. " + why);
            retryLater(current, now);
        }
    }

    /** Handles a chunk. One that is late, a duplicate or not from the holder is ignored. */
    void chunk(Peer from, SnapshotChunk chunk, long now) {
        SnapshotDownload current = download;
        if (current == null || !from.equals(current.id().holder())) {
            return;
        }
        current.offer(chunk, now);
        long before = current.received();
        for (SnapshotChunk next = current.takeNext(); next != null; next = current.takeNext()) {
            if (!current.fits(next)) {
                discardCorrupt(
                        current,
                        "its size differs from the offered " + current.held().size() + " bytes");
                return;
            }
            current.add(next, now);
            if (streams()) {
                out.emit(new Effect.Import(number, next.bytes(), current.received()));
            }
        }
        if (current.received() == before) {
            return;
        }
        if (!current.complete()) {
            ask(current, now);
        } else if (current.intact() && streams()) {
            current.importing();
            out.emit(new Effect.FinishImport());
            arrived(current, now);
        } else if (current.intact()) {
            out.emit(new Effect.Decode(current.decoding()));
            arrived(current, now);
        } else {
            discardCorrupt(current, "its checksum does not match");
        }
    }

    /** Handles the answer to a {@link DownloadProbe}. */
    void probed(Peer from, SnapshotId probe, long holderChunkBytes, long now) {
        SnapshotDownload current = in(SnapshotDownload.Phase.BYTES);
        if (current != null && from.equals(current.id().holder()) && DownloadProbe.isAbout(probe, current.id())) {
            current.probed(DownloadProbe.number(probe), holderChunkBytes, now);
            ask(current, now);
        }
    }

    /** Drops the download if its holder no longer has the snapshot. The next one starts at offset 0. */
    boolean gone(Peer from, SnapshotId id) {
        SnapshotDownload current = download;
        if (current == null
                || current.phase() != SnapshotDownload.Phase.BYTES
                || !current.id().equals(id)
                || !from.equals(id.holder())) {
            return false;
        }
        current.gone();
        download = null;
        return true;
    }

    /** Checks the decoded snapshot against the offer. Returns the job to save, or null if it is rejected. */
    SaveQueue.@Nullable Job decoded(EntryId last, Members members, Object image, long now) {
        SnapshotDownload current = in(SnapshotDownload.Phase.DECODER);
        if (current == null) {
            return null;
        }
        Held held = current.held();
        if (!last.equals(held.last())) {
            download = null;
            refuse(
                    held.id(),
                    now,
                    "The snapshot that " + held.id().holder() + " offered as " + held.last() + " ends at " + last
                            + " and is not installed. Check the versions and disks of both nodes.");
            return null;
        }
        return new SaveQueue.Job(
                held.last(), current.storing(members, image), held.id().checksum(), true);
    }

    void undecodable(String why, long now) {
        SnapshotDownload current = in(SnapshotDownload.Phase.DECODER);
        if (current != null) {
            download = null;
            avoid(current.id(), now, REFUSED_TIMEOUTS);
            warnOnce(
                    current,
                    why,
                    "cannot be read here (" + why + "); run the same version of the application on all nodes.");
        }
    }

    /** The snapshot is durable: passes it to Log. */
    void stored() {
        SnapshotDownload current = in(SnapshotDownload.Phase.STORE);
        if (current != null) {
            failure = "";
            out.emit(current.installing());
        }
    }

    void storeFailed(long now) {
        SnapshotDownload current = in(SnapshotDownload.Phase.STORE);
        if (current != null) {
            retryLater(current, now);
        }
    }

    private void retryLater(SnapshotDownload current, long now) {
        download = null;
        avoid(current.id(), now, UNSAVED_TIMEOUTS);
    }

    /** Log has installed the snapshot, or does not need it. */
    void ended(long index) {
        SnapshotDownload current = in(SnapshotDownload.Phase.LOG);
        if (current != null && current.held().last().index() == index) {
            download = null;
        }
    }

    void wake(long now) {
        SnapshotDownload current = download;
        if (current == null) {
            return;
        }
        if (current.phase() != SnapshotDownload.Phase.BYTES) {
            if (Deadline.due(current.tellAt(), now)) {
                arrived(current, now);
            }
        } else if (Deadline.due(abandonAt(current), now)) {
            download = null;
        } else if (Deadline.due(current.askAgainAt(), now)) {
            ask(current, now);
        }
    }

    long wakeAt() {
        if (download == null) {
            return Deadline.NEVER;
        }
        return download.phase() == SnapshotDownload.Phase.BYTES
                ? Deadline.earlier(download.askAgainAt(), abandonAt(download))
                : download.tellAt();
    }

    /** Reports to the holder every T: decoding and saving can take longer than a leader waits for a silent follower. */
    private void arrived(SnapshotDownload current, long now) {
        current.reported(Deadline.after(now, settings.timeouts(1)));
        out.emit(new Effect.Send(current.id().holder().node(), new SnapshotArrived(current.id())));
    }

    private long abandonAt(SnapshotDownload current) {
        return Deadline.after(current.progressAt(), settings.timeouts(ABANDONED_TIMEOUTS));
    }

    private boolean stalled(SnapshotDownload current, long now) {
        return current.phase() == SnapshotDownload.Phase.BYTES
                && now - current.progressAt() >= settings.timeouts(STALLED_TIMEOUTS);
    }

    private @Nullable SnapshotDownload in(SnapshotDownload.Phase phase) {
        return download != null && download.phase() == phase ? download : null;
    }

    private void ask(SnapshotDownload current, long now) {
        for (SnapshotPull pull : current.ask(bufferBytes, now)) {
            out.emit(new Effect.Send(current.id().holder().node(), pull));
        }
    }

    private void discardCorrupt(SnapshotDownload current, String what) {
        download = null;
        out.warn("The snapshot at " + current.held().last() + " from "
                + current.id().holder() + " is discarded as corrupt (" + what
                + ") and will be fetched again. If this recurs, check that node's memory and disk.");
    }

    private void refuse(SnapshotId id, long now, String why) {
        avoid(id, now, REFUSED_TIMEOUTS);
        out.warn(why);
    }

    private void avoid(SnapshotId id, long now, int timeouts) {
        refusedUntil
                .keySet()
                .removeIf(other -> other.holder().node().equals(id.holder().node()));
        refusedUntil.put(id, Deadline.after(now, settings.timeouts(timeouts)));
    }

    private void warnOnce(SnapshotDownload current, String cause, String predicate) {
        if (!cause.equals(failure)) {
            failure = cause;
            out.warn("The snapshot at " + current.held().last() + " from "
                    + current.id().holder() + " " + predicate);
        }
    }

    void limitBuffer(long bytes) {
        bufferBytes = bytes;
    }

    /** Drops a download that is still receiving chunks. */
    void abandon(String why, long now) {
        SnapshotDownload receiving = in(SnapshotDownload.Phase.BYTES);
        if (receiving != null) {
            receiving.gone();
            importFailed(number, why, now);
        }
    }

    boolean isReceiving() {
        return in(SnapshotDownload.Phase.BYTES) != null;
    }
}
