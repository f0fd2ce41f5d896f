package io.murmuration.actor.table;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/**
 * Reads the chunks of a {@link TableExport} for the nodes that download it. An export can only be read in order, so
 * each node has a stream and its last few chunks. A request for an earlier one reads again from the start. Not
 * thread-safe.
 */
public final class ChunkReader implements AutoCloseable {
    private static final int NODES_MAX = 16;

    /** Exceeds a download's window, so that a retry finds its chunk. */
    private static final int KEPT_CHUNKS = 6;

    private static final int SKIP_BYTES = (1 << 20) - 64;

    private record Position(TableExport.Stream stream, TreeMap<Long, byte[]> kept) {
        long bytes() {
            return kept.values().stream().mapToLong(chunk -> chunk.length).sum();
        }
    }

    private final TableExport export;

    /** The most recent requester last. */
    private final Map<String, Position> positions = new LinkedHashMap<>(4, 0.75f, true);

    /** For each node. A download fits its window to a quarter of its own share of the budget. */
    private final LongSupplier keptBytesMax;

    private volatile long keptBytes;

    /** Takes over the export. */
    public ChunkReader(TableExport export, LongSupplier keptBytesMax) {
        this.keptBytesMax = keptBytesMax;
        this.export = export;
    }

    /** Returns a chunk that lies within the snapshot. */
    public byte[] read(String node, long offset, int length) {
        Position position = positions.get(node);
        if (position == null
                || (position.stream().position() > offset && position.kept().floorKey(offset) == null)) {
            position = restart(node);
        }
        while (position.stream().position() < offset) {
            next(position, (int) Math.min(SKIP_BYTES, offset - position.stream().position()));
        }
        long unread = offset + length - position.stream().position();
        if (unread == length) {
            return next(position, length);
        }
        // Chunks vary in length, so a repeated or overtaken request may span several that were read.
        ByteBuffer chunk = ByteBuffer.allocate(length);
        position.kept().forEach((start, kept) -> {
            long from = offset + chunk.position() - start;
            if (chunk.hasRemaining() && from < kept.length) {
                chunk.put(kept, (int) from, Math.min(chunk.remaining(), kept.length - (int) from));
            }
        });
        return (unread > 0 ? chunk.put(next(position, (int) unread)) : chunk).array();
    }

    private Position restart(String node) {
        Position first = new Position(export.open(), new TreeMap<>());
        Position before = positions.put(node, first);
        if (positions.size() > NODES_MAX) {
            Iterator<Position> oldest = positions.values().iterator();
            before = oldest.next();
            oldest.remove();
        }
        if (before != null) {
            before.stream().close();
        }
        return first;
    }

    /** The size of the chunks that it keeps for repeated requests. Any thread may call it. */
    public long keptBytes() {
        return keptBytes;
    }

    private byte[] next(Position position, int length) {
        long offset = position.stream().position();
        byte[] chunk = position.stream().next(length);
        if (chunk.length < length) {
            throw new IllegalArgumentException("The snapshot ends before offset " + (offset + length) + ".");
        }
        position.kept().put(offset, chunk);
        if (position.kept().size() > KEPT_CHUNKS) {
            position.kept().pollFirstEntry();
        }
        while (position.bytes() > keptBytesMax.getAsLong() && position.kept().size() > 1) {
            position.kept().pollFirstEntry();
        }
        keptBytes = positions.values().stream().mapToLong(Position::bytes).sum();
        return chunk;
    }

    @Override
    public void close() {
        positions.values().forEach(position -> position.stream().close());
        export.close();
    }
}
