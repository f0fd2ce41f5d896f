package io.murmuration.core.snapshot;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.time.Deadline;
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

    private final ChunkRequests requests;
    private Phase phase = Phase.BYTES;
    private long progressAt;
    private long tellAt = Deadline.NEVER;
    private @Nullable Members members;
    private @Nullable Object image;

    SnapshotDownload(Held held, boolean streamed, ChunkRequests requests, long now) {
        this.held = held;
        this.collected = streamed ? null : new Blocks.Builder(held.size());
        this.requests = requests;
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
        return phase == Phase.BYTES ? requests.wakeAt() : Deadline.NEVER;
    }

    /** When to tell the holder again that the snapshot has arrived and is being installed. */
    long tellAt() {
        return tellAt;
    }

    void reported(long again) {
        tellAt = again;
    }

    /** Returns the requests and probes to send now. */
    List<SnapshotPull> ask(long bufferBytes, long now) {
        requests.limit(bufferBytes);
        return requests.ask(received, written, now);
    }

    /** Records the answer to a probe. Waiting behind other downloads from a live holder is not a stall. */
    void probed(long number, long holderChunkBytes, long now) {
        progressAt = requests.isIdle() && requests.waitsForLink() ? now : progressAt;
        requests.probed(number, holderChunkBytes, now);
    }

    void gone() {
        requests.gone();
    }

    /** Keeps a chunk of this snapshot for {@link #takeNext}, unless it is a duplicate or was not requested. */
    void offer(SnapshotChunk chunk, long now) {
        long ahead = chunk.offset() - received;
        if (phase == Phase.BYTES
                && held.id().equals(chunk.id())
                && chunk.bytes().size() > 0
                && (requests.arrived(chunk.offset(), now) || ahead == 0)) {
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
    void add(SnapshotChunk chunk, long now) {
        Blocks piece = chunk.bytes();
        for (byte[] array : piece.arrays()) {
            if (collected != null) {
                // Copied, because chunks are smaller than blocks should be.
                collected.add(array, 0, array.length);
                written += array.length;
            }
            checksum.update(array);
        }
        if (!requests.appended(received, piece.size(), now)) {
            early.clear();
        }
        received += piece.size();
        progressAt = now;
    }

    /** Records that streamed chunks are written. Returns whether there may be more to request. */
    boolean written(long end, long now) {
        boolean waited = phase == Phase.BYTES && requests.isIdle();
        written = end;
        progressAt = waited ? now : progressAt;
        return phase == Phase.BYTES;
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
