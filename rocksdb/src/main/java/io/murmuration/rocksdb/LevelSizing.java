package io.murmuration.rocksdb;

import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Sizes a database's first level by what its snapshots write. RocksDB merges the new files into that level as soon as
 * they exceed its size, and with scattered keys it rewrites the whole level. A level that is too large is therefore
 * rewritten for a few small snapshots, and one that is too small sends each large snapshot through all levels at once.
 * One thread at a time may use it.
 */
final class LevelSizing {
    static final long BYTES_MIN = 8 << 20;

    /** More would save little compaction, and every read consults each snapshot's file until it is merged. */
    private static final int SNAPSHOTS_PER_MERGE = 5;

    private long levelBytes = BYTES_MIN;
    private long writtenBytes;

    void written(long bytes) {
        writtenBytes += bytes;
    }

    /** Called at each snapshot. A change makes RocksDB write a file, so small ones are skipped. */
    void adjust(RocksDB database, long bytesMax) throws RocksDBException {
        long wanted = Math.max(BYTES_MIN, Math.min(bytesMax, SNAPSHOTS_PER_MERGE * writtenBytes));
        writtenBytes = 0;
        if (wanted >= 2 * levelBytes || wanted <= levelBytes / 2) {
            database.setOptions(MutableColumnFamilyOptions.builder()
                    .setMaxBytesForLevelBase(wanted)
                    .build());
            levelBytes = wanted;
        }
    }
}
