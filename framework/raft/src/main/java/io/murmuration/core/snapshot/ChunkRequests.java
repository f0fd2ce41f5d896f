package io.murmuration.core.snapshot;

import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.flow.LinkWindow;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which chunks one download requests, and when. Their size and pace follow the {@link LinkWindow}. A chunk is
 * requested again only when the answer to a later {@link DownloadProbe} has overtaken it. Not thread-safe.
 */
final class ChunkRequests {
    /** A download that waits for its turn or its disk probes this often, in T, so that the holder keeps serving it. */
    private static final int KEEP_ALIVE_TIMEOUTS = 4;

    private enum Holder {
        UNKNOWN,
        SENDS_WHOLE_CHUNKS,
        SENDS_ANY_LENGTH
    }

    private static final class Request {
        final int length;
        /** Its position on the link; 0 while it is to be sent. */
        long position;

        long probesBefore;
        boolean answered;

        Request(int length) {
            this.length = length;
        }
    }

    private record Probe(long number, long position, long sentAt) {}

    private final Held held;
    private final LinkWindow link;
    private final long timeout;
    /** Contiguous, from the first byte that the download lacks. */
    private final TreeMap<Long, Request> requests = new TreeMap<>();

    private Holder holder = Holder.UNKNOWN;
    /** The size of the holder's chunks, which is assumed to be this node's until the holder shows it. */
    private int chunkBytes;
    /** Starts at one request, because a holder keeps no more while it loads the snapshot. */
    private int window = 1;

    private long probes;
    private long pieceBytesMax = Long.MAX_VALUE;
    private @Nullable Probe oldestProbe;
    /** The last probe that began a burst. */
    private @Nullable Probe burstProbe;
    /** When it last sent anything or received a chunk. */
    private long activeAt;

    private long askAt = Deadline.NEVER;

    ChunkRequests(Held held, SnapshotSettings settings, LinkWindow link, long now) {
        this.held = held;
        this.link = link;
        this.timeout = settings.timeouts(1);
        this.chunkBytes = settings.chunkBytes();
        this.activeAt = now;
        link.restart();
    }

    /** Returns the messages to send now, given how many bytes have been received and have reached the disk. */
    List<SnapshotPull> ask(long received, long written, long now) {
        List<SnapshotPull> pulls = new ArrayList<>();
        askAt = Deadline.NEVER;
        if (!awaitsHolder()) {
            request(
                    received,
                    Math.min(held.size(), written + 2L * SnapshotDownload.WINDOW_MAX * pieceBytes()),
                    pulls,
                    now);
        }
        if ((awaitsHolder() && probes == 0)
                || Deadline.due(probeAt(), now)
                || (waitsForLink() && link.awaitsProbe())
                || (waitsForLink() && now - activeAt >= timeout / 2 && link.isNext(this, now))) {
            probe(pulls, now);
        }
        return pulls;
    }

    /** Limits what is requested and not yet written, by asking for smaller pieces. */
    void limit(long bytes) {
        pieceBytesMax = Math.max(LinkWindow.PIECE_BYTES_MIN, bytes / (2 * SnapshotDownload.WINDOW_MAX));
    }

    private long pieceBytes() {
        return Math.min(chunkBytes, pieceBytesMax);
    }

    /** A whole chunk could block a slow link, so a first probe finds out whether the holder sends less. */
    private boolean awaitsHolder() {
        return holder == Holder.UNKNOWN && held.size() > LinkWindow.PIECE_BYTES_MIN;
    }

    private void request(long received, long end, List<SnapshotPull> pulls, long now) {
        boolean sized = holder == Holder.SENDS_ANY_LENGTH;
        long offset = received;
        for (int count = 0; count < window && offset < end; count++) {
            Request request = requests.get(offset);
            if (request == null) {
                long length = sized ? Math.min(pieceBytes(), link.pieceBytes(timeout, now)) : chunkBytes;
                request = new Request((int) Math.min(length, held.size() - offset));
            }
            if (request.position == 0 && !request.answered) {
                request.position = link.admit(this, request.length, timeout, now);
                if (request.position == 0) {
                    askAt = LinkWindow.askAgainAt(timeout, now);
                    return;
                }
                request.probesBefore = probes;
                requests.put(offset, request);
                activeAt = now;
                pulls.add(new SnapshotPull(held.id(), offset, sized ? request.length : 0));
            }
            offset += request.length;
        }
        link.leave(this);
    }

    private void probe(List<SnapshotPull> pulls, long now) {
        if (holder == Holder.SENDS_WHOLE_CHUNKS) {
            // Only a pull keeps such a holder serving. This one asks for no bytes.
            pulls.add(new SnapshotPull(held.id(), held.size()));
        }
        pulls.add(DownloadProbe.of(held.id(), ++probes));
        boolean beginsBurst = link.awaitsProbe();
        Probe probe = new Probe(probes, link.probed(now), now);
        oldestProbe = oldestProbe == null ? probe : oldestProbe;
        burstProbe = beginsBurst ? probe : burstProbe;
        activeAt = now;
    }

    /** Records the answer to a probe. {@code holderChunkBytes} is 0 if the holder sends only whole chunks. */
    void probed(long number, long holderChunkBytes, long now) {
        if (burstProbe != null && number == burstProbe.number()) {
            link.probeAnswered(burstProbe.sentAt(), now);
        }
        holder = holderChunkBytes > 0 ? Holder.SENDS_ANY_LENGTH : Holder.SENDS_WHOLE_CHUNKS;
        chunkBytes = holderChunkBytes > 0 ? (int) Math.min(Integer.MAX_VALUE, holderChunkBytes) : chunkBytes;
        if (oldestProbe != null && number >= oldestProbe.number()) {
            link.passed(oldestProbe.position());
            oldestProbe = null;
        }
        for (Request request : requests.values()) {
            if (request.probesBefore < number) {
                link.passed(request.position);
                request.position = 0;
            }
        }
    }

    /** The holder no longer has the snapshot, so the requested chunks will never take their room on the link. */
    void gone() {
        requests.values().forEach(request -> link.passed(request.position));
        if (oldestProbe != null) {
            link.passed(oldestProbe.position());
        }
        link.leave(this);
    }

    /** Records the arrival of a chunk, and returns whether it was requested. */
    boolean arrived(long offset, long now) {
        Request request = requests.get(offset);
        if (request != null) {
            request.answered = true;
            link.arrived(request.position, timeout, now);
        }
        return request != null;
    }

    /** Records that the download has appended a chunk. Returns false if that invalidates the other requests. */
    boolean appended(long offset, long length, long now) {
        Request request = requests.remove(offset);
        activeAt = now;
        window = Math.min(window + 1, SnapshotDownload.WINDOW_MAX);
        if (request != null && request.length == length) {
            return true;
        }
        // The holder has another chunk size, or this answers a request of an earlier download.
        chunkBytes = (int) length;
        if (holder == Holder.SENDS_ANY_LENGTH) {
            holder = Holder.UNKNOWN;
        }
        requests.clear();
        return false;
    }

    /** Whether all its requests are answered, so that it waits for this node and not for the holder. */
    boolean isIdle() {
        return requests.isEmpty() && !awaitsHolder();
    }

    boolean waitsForLink() {
        return askAt != Deadline.NEVER;
    }

    long wakeAt() {
        return Deadline.earlier(askAt, probeAt());
    }

    private long probeAt() {
        return Deadline.after(activeAt, isIdle() ? KEEP_ALIVE_TIMEOUTS * timeout : timeout / 2);
    }
}
