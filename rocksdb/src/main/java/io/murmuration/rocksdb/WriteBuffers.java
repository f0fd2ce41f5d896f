package io.murmuration.rocksdb;

import org.rocksdb.Cache;
import org.rocksdb.Options;
import org.rocksdb.WriteBufferManager;

/** Keeps the write buffers of all tables on a node within half of their cache. Thread-safe. */
final class WriteBuffers implements AutoCloseable {
    private static final long BUFFER_BYTES_MAX = 64 << 20;

    /** A buffer grows by this much. RocksDB's 1 MiB would let a hundred nearly empty ones fill the cache. */
    private static final long BLOCK_BYTES = 16 << 10;

    /** About ten bits for each small row. */
    private static final int BYTES_PER_FILTER_BYTE = 128;

    private final Cache cache;
    private final long bytesMax;
    private final WriteBufferManager manager;

    WriteBuffers(Cache cache, long cacheBytes) {
        this.cache = cache;
        this.bytesMax = cacheBytes / 2;
        this.manager = new WriteBufferManager(bytesMax, cache);
    }

    Options configure(Options options) {
        return options.setWriteBufferManager(manager)
                // A full buffer stays until it is flushed, even above the limit, and eight tables can write at once.
                .setWriteBufferSize(bufferBytes())
                .setArenaBlockSize(BLOCK_BYTES)
                .setAllowConcurrentMemtableWrite(false)
                .setMemtableWholeKeyFiltering(true);
    }

    private long bufferBytes() {
        return Math.min(BUFFER_BYTES_MAX, bytesMax / 4);
    }

    /** The size of a buffer's filter, relative to the largest buffer. Even an empty buffer has its whole filter. */
    double filterRatio(int tables) {
        return Math.min(1, (double) bytesMax / tables / bufferBytes()) / BYTES_PER_FILTER_BYTE;
    }

    /**
     * Whether the volume could take all buffers, and they can grow. From 7/8 of the limit on, RocksDB flushes a tiny
     * file for each write. The cache also counts the flushed buffers that cursors keep.
     */
    boolean haveRoom(TableVolume volume) {
        return cache.getPinnedUsage() < bytesMax / 8 * 7 && fitOn(volume);
    }

    boolean fitOn(TableVolume volume) {
        return volume.fits(bytesMax + volume.marginBytes());
    }

    @Override
    public void close() {
        manager.close();
    }
}
