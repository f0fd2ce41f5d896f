package io.murmuration.rocksdb;

import io.murmuration.actor.table.TableEngine.Sweep;
import java.io.File;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Moves all earlier writes into the last level, a few files at a time, which drops the rows that they have replaced.
 * RocksDB would do so only under the pressure of further writes. One thread at a time may use it.
 */
final class Sweeper {
    /** RocksDB ends a file where merging it into the next level would read more than this. */
    static final long STEP_BYTES = 32 << 20;

    private final RocksDB db;
    private final ManualCompaction compaction;

    /** The sequence number of the last write to be moved, or -1. */
    private long until = -1;

    Sweeper(RocksDB db, ManualCompaction compaction) {
        this.db = db;
        this.compaction = compaction;
    }

    void begin() {
        until = db.getLatestSequenceNumber();
    }

    Sweep step(long rowBytes) throws RocksDBException {
        List<LiveFileMetaData> files = until < 0 ? List.of() : db.getLiveFilesMetaData();
        int lastLevel = db.numberLevels() - 1;
        byte[] key = files.stream()
                .filter(file -> file.level() < lastLevel && file.smallestSeqno() <= until)
                .map(LiveFileMetaData::smallestKey)
                .min(Arrays::compareUnsigned)
                .orElse(null);
        if (key == null) {
            until = -1;
            boolean busy = db.getLongProperty("rocksdb.compaction-pending") > 0
                    || db.getLongProperty("rocksdb.num-running-compactions") > 0;
            return busy ? Sweep.LATER : Sweep.DONE;
        }
        if (!hasRoom(files, rowBytes)) {
            return Sweep.LATER;
        }
        compaction.runAt(key);
        return Sweep.MORE;
    }

    /** A compaction that filled the volume would make the journal fail. */
    private boolean hasRoom(List<LiveFileMetaData> files, long rowBytes) throws RocksDBException {
        long all = files.stream().mapToLong(LiveFileMetaData::size).sum();
        long unmerged = files.stream()
                .filter(file -> file.level() == 0)
                .mapToLong(LiveFileMetaData::size)
                .sum();
        long largest = files.stream().mapToLong(LiveFileMetaData::size).max().orElse(0);
        long needed = Math.min(Math.min(rowBytes, all), unmerged + largest + STEP_BYTES);
        long keptByCursors = db.getLongProperty("rocksdb.total-sst-files-size") - all;
        return keptByCursors <= STEP_BYTES && new File(db.getName()).getUsableSpace() > needed;
    }
}
