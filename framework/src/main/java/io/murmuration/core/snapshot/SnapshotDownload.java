package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.time.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one snapshot from its first chunk to its installation. Chunks are added in order and only once, so the bytes
 * of two snapshots are never mixed. Not thread-safe.
 */
final class SnapshotDownload {
    /**
     * The most chunks in flight. With chunks of 1 MiB, they fill a gigabit link with a round trip of 30 ms. Artery's
     * queue for large messages holds the windows of 64 downloads.
     */
    static final int WINDOW_MAX = 4;
    /** What the download is waiting for. */
    enum Phase {
        /** The holder's next chunk. */
        BYTES,
        /** The decoder. */
        DECODER,
        /** The snapshot store. */
        STORE,
        /** This node's Log. */
        LOG
    }

    private final Held held;
    private final long startedAt;
    private final CRC32C checksum = new CRC32C();
    /** Null if the chunks are streamed into a table. */
    private Blocks.@Nullable Builder collected;

    private @Nullable Blocks bytes;
    private long received;
    /** How many of the received bytes no longer wait for the disk. */
    private long written;
    /** Requested chunks that overtook the next one, by offset. */
    private final TreeMap<Long, SnapshotChunk> early = new TreeMap<>();
    /** The size of the holder's chunks, as the last one showed; 0 before the first. */
    private long chunkBytes;
    /** The first offset that has not been requested. */
    private long askedUntil;
    /** How many chunks may be in flight. It grows by one with each prompt chunk, and is otherwise 1 again. */
    private int window = 1;

    private Phase phase = Phase.BYTES;
    private long progressAt;
    private long askAgainAt = Deadline.NEVER;
    private long retryNanos;
    private long tellAt = Deadline.NEVER;
    private boolean retried;
    private @Nullable Members members;
    private @Nullable Object image;

    SnapshotDownload(Held held, boolean streamed, long retryNanos, long now) {
        this.held = held;
        this.collected = streamed ? null : new Blocks.Builder(held.size());
        this.retryNanos = retryNanos;
        this.startedAt = now;
        this.progressAt = now;
    }

    Held held() {
        return held;
    }

    SnapshotId id() {
        return held.id();
    }

    Phase phase() {
        return phase;
    }

    /** The number of bytes received, which is the next offset. */
    long received() {
        return received;
    }

    /** When the last chunk arrived. */
    long progressAt() {
        return progressAt;
    }

    long askAgainAt() {
        return phase == Phase.BYTES ? askAgainAt : Deadline.NEVER;
    }

    /** When to tell the holder again that the snapshot has arrived and is being installed. */
    long tellAt() {
        return tellAt;
    }

    void told(long again) {
        tellAt = again;
    }

    /** Records a timeout. Each doubles the next, so that duplicates do not congest a slow link. */
    void timedOut(long retryNanosMax) {
        retryNanos = Math.min(2 * retryNanos, retryNanosMax);
        retried = true;
        window = 1;
        askedUntil = received;
    }

    /** Returns the offsets to request now, and restarts the timeout. */
    List<Long> ask(long now) {
        List<Long> offsets = new ArrayList<>();
        long stride = Math.max(1, chunkBytes);
        long end = Math.min(held.size(), written + 2 * WINDOW_MAX * stride);
        for (; askedUntil < Math.min(end, received + window * stride); askedUntil += stride) {
            if (!early.containsKey(askedUntil)) {
                offsets.add(askedUntil);
            }
        }
        if (received >= end && Deadline.due(askAgainAt, now)) {
            // The disk is slow. A duplicate keeps the holder from releasing the snapshot and the log after it.
            offsets.add(received - stride);
        }
        askAgainAt = Deadline.after(now, retryNanos);
        return offsets;
    }

    /** Keeps a chunk of this snapshot for {@link #takeNext}, unless it is a duplicate or too far ahead. */
    void offer(SnapshotChunk chunk) {
        long ahead = chunk.offset() - received;
        if (phase == Phase.BYTES
                && held.id().equals(chunk.id())
                && chunk.bytes().size() > 0
                && (ahead == 0 || (ahead > 0 && ahead < WINDOW_MAX * chunkBytes && early.size() < WINDOW_MAX))) {
            early.putIfAbsent(chunk.offset(), chunk);
        }
    }

    /** Removes and returns the chunk at {@link #received}, or null if it has not arrived. */
    @Nullable
    SnapshotChunk takeNext() {
        early.headMap(received).clear();
        return early.remove(received);
    }

    /** Whether the chunk stays within the offered size, and is marked last exactly if it reaches that size. */
    boolean fits(SnapshotChunk chunk) {
        long end = received + chunk.bytes().size();
        return end <= held.size() && chunk.last() == (end == held.size());
    }

    /** Appends a chunk. Memory is allocated as bytes arrive, so an offer from a dead holder costs none. */
    void add(SnapshotChunk chunk, long retryNanosMin, long now) {
        Blocks piece = chunk.bytes();
        for (byte[] array : piece.arrays()) {
            if (collected != null) {
                // Copied, because chunks are smaller than blocks should be.
                collected.add(array, 0, array.length);
                written += array.length;
            }
            checksum.update(array);
        }
        received += piece.size();
        // On a slow link, a timeout would request a whole window again, and the duplicates would stall the download.
        window = now - progressAt < retryNanosMin / 4 ? Math.min(window + 1, WINDOW_MAX) : 1;
        progressAt = now;
        if (!retried) {
            retryNanos = Math.max(retryNanosMin, retryNanos - retryNanos / 8);
        }
        retried = false;

        // A holder that was restarted with another chunk size answers the earlier requests at the wrong offsets.
        askedUntil = piece.size() == chunkBytes ? Math.max(askedUntil, received) : received;
        chunkBytes = piece.size();
    }

    /** Records that streamed chunks are written. Returns whether the download has waited for that. */
    boolean written(long end, long now) {
        boolean waited = phase == Phase.BYTES && askedUntil < Math.min(held.size(), received + window * chunkBytes);
        written = end;
        progressAt = waited ? now : progressAt;
        return waited;
    }

    /** All chunks have been streamed. */
    void importing() {
        phase = Phase.DECODER;
    }

    /** Sets the bytes for the store, after the chunks have been streamed. */
    void imported(Blocks stored) {
        bytes = stored;
    }

    SnapshotsView.IncomingSnapshot view(long now) {
        return new SnapshotsView.IncomingSnapshot(held, received, now - startedAt, now - progressAt);
    }

    boolean complete() {
        return received == held.size();
    }

    boolean intact() {
        return checksum.getValue() == held.id().checksum();
    }

    /** Returns the bytes for the decoder. */
    Blocks decoding() {
        phase = Phase.DECODER;
        Blocks whole = Objects.requireNonNull(collected, "A complete snapshot has bytes.")
                .build();
        collected = null;
        bytes = whole;
        return whole;
    }

    /** Returns the bytes for the store, and releases them here. */
    Blocks storing(Members inForce, Object decoded) {
        phase = Phase.STORE;
        members = inForce;
        image = decoded;
        Blocks whole = Objects.requireNonNull(bytes, "A decoded snapshot has bytes.");
        bytes = null;
        return whole;
    }

    /** Returns the effect for Log, and releases the image here. */
    Effect.Install installing() {
        phase = Phase.LOG;
        Object decoded = Objects.requireNonNull(image, "A stored snapshot was decoded.");
        image = null;
        return new Effect.Install(
                held.last(), Objects.requireNonNull(members, "A stored snapshot was decoded."), decoded);
    }
}
