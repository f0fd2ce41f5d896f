package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.time.Deadline;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Tracks one snapshot from its first chunk to its installation. Chunks are accepted in order and only once, so the
 * bytes of two snapshots are never mixed. Not thread-safe.
 */
final class SnapshotDownload {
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
    private Blocks.@Nullable Builder collected;
    private @Nullable Blocks bytes;
    private long received;
    private Phase phase = Phase.BYTES;
    private long progressAt;
    private long askAgainAt = Deadline.NEVER;
    private long retryNanos;
    private long tellAt = Deadline.NEVER;
    private int asks;
    private @Nullable Members members;
    private @Nullable Object image;

    SnapshotDownload(Held held, long retryNanos, long now) {
        this.held = held;
        this.collected = new Blocks.Builder(held.size());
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

    /** Records a chunk request. Each retry doubles the timeout, so that duplicates do not congest a slow link. */
    void asked(long retryNanosMax, long now) {
        if (asks++ > 0) {
            retryNanos = Math.min(2 * retryNanos, retryNanosMax);
        }
        askAgainAt = Deadline.after(now, retryNanos);
    }

    /** Whether this is the next chunk of this snapshot. */
    boolean expects(SnapshotChunk chunk) {
        return phase == Phase.BYTES
                && held.id().equals(chunk.id())
                && chunk.offset() == received
                && chunk.bytes().size() > 0;
    }

    /** Whether the chunk stays within the offered size, and is marked last exactly if it reaches that size. */
    boolean fits(SnapshotChunk chunk) {
        long end = received + chunk.bytes().size();
        return end <= held.size() && chunk.last() == (end == held.size());
    }

    /** Appends a chunk. Memory is allocated as bytes arrive, so an offer from a dead holder costs none. */
    void add(SnapshotChunk chunk, long retryNanosMin, long now) {
        Blocks piece = chunk.bytes();
        Blocks.Builder builder = Objects.requireNonNull(collected, "A download in progress has a buffer.");
        for (byte[] array : piece.arrays()) {
            // Copied, because chunks are smaller than blocks should be.
            builder.add(array, 0, array.length);
            checksum.update(array);
        }
        received += piece.size();
        progressAt = now;
        if (asks == 1) {
            retryNanos = Math.max(retryNanosMin, retryNanos - retryNanos / 8);
        }
        asks = 0;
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
