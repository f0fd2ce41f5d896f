package io.murmuration.rocksdb;

import io.murmuration.actor.table.TableEngine.Sweep;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Moves all earlier writes into the last level, a few files at a time, which drops the rows that they have replaced.
 * RocksDB would do so only under the pressure of further writes. While space is short, these steps also replace its
 * automatic compactions. One thread at a time may use it.
 */
final class Sweeper {
    /** The step on all but small volumes. */
    static final long STEP_BYTES = 32 << 20;

    static final int UNMERGED_FILES_MAX = 8;

    private final RocksDB db;
    private final TableVolume volume;
    private final ManualCompaction compaction;

    /** The sequence number of the last write to be moved, or -1. */
    private long until = -1;

    private volatile boolean automatic;

    Sweeper(RocksDB db, ManualCompaction compaction, TableVolume volume, boolean automatic) {
        this.volume = volume;
        this.automatic = automatic;
        this.db = db;
        this.compaction = compaction;
    }

    /** Turns automatic compactions off or on, and returns whether they are off. Any thread may call this. */
    synchronized boolean conserve(boolean exhausted) throws RocksDBException {
        boolean wanted =
                !exhausted && volume.fitsAutomaticCompactions(db.getLongProperty("rocksdb.live-sst-files-size"));
        if (wanted != automatic) {
            // The change holds even if RocksDB cannot write its file of options.
            automatic = wanted;
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setDisableAutoCompactions(!wanted)
                    .build());
        }
        return !automatic;
    }

    boolean isAutomatic() {
        return automatic;
    }

    void begin() {
        until = db.getLatestSequenceNumber();
    }

    Sweep step(long rowBytes) throws RocksDBException {
        boolean running = db.getLongProperty("rocksdb.num-running-compactions") > 0;
        if (!automatic && running) {
            // Waits for it, so that two compactions do not count on the same room.
            db.pauseBackgroundWork();
            db.continueBackgroundWork();
            return Sweep.MORE;
        }
        if (!automatic && Integer.parseInt(db.getProperty("rocksdb.num-files-at-level0")) >= UNMERGED_FILES_MAX) {
            begin();
        }
        List<LiveFileMetaData> files = until < 0 ? List.of() : db.getLiveFilesMetaData();
        int lastLevel = db.numberLevels() - 1;
        byte[] key = files.stream()
                .filter(file -> file.level() < lastLevel && file.smallestSeqno() <= until)
                .map(LiveFileMetaData::smallestKey)
                .min(Arrays::compareUnsigned)
                .orElse(null);
        if (key == null) {
            until = -1;
            boolean busy = (automatic && db.getLongProperty("rocksdb.compaction-pending") > 0)
                    || db.getLongProperty("rocksdb.num-running-compactions") > 0;
            return busy ? Sweep.LATER : Sweep.DONE;
        }
        if (!hasRoom(files, key, rowBytes)) {
            return Sweep.LATER;
        }
        compaction.runAt(key);
        return Sweep.MORE;
    }

    /** A compaction that filled the volume would stall the journal. */
    private boolean hasRoom(List<LiveFileMetaData> files, byte[] key, long rowBytes) throws RocksDBException {
        long baseLevel = db.getLongProperty("rocksdb.base-level");
        List<LiveFileMetaData> unmerged = at(files, 0);
        long first = spanning(unmerged, key, key).isEmpty() ? 0 : mergedBytes(unmerged, at(files, baseLevel));
        // Each level's output stays while the next is written, and the checkpoint keeps the inputs.
        long later = 0;
        for (long level = baseLevel; level < db.numberLevels() - 1; level++) {
            List<LiveFileMetaData> below = at(files, level + 1);
            long largest =
                    below.stream().mapToLong(LiveFileMetaData::size).max().orElse(0);
            long ofNewFile = Math.min(first + later + bytes(below), volume.stepBytes() + largest);
            long ofOldFile = mergedBytes(spanning(at(files, level), key, key), below);
            later += Math.max(first + later == 0 ? 0 : ofNewFile, ofOldFile);
        }
        return !waitsForCursors() && volume.fits(Math.min(rowBytes, first) + Math.min(rowBytes, later));
    }

    /** Whether cursors keep so many replaced files that further steps would only take space. */
    boolean waitsForCursors() throws RocksDBException {
        return db.getLongProperty("rocksdb.total-sst-files-size") - db.getLongProperty("rocksdb.live-sst-files-size")
                > volume.stepBytes();
    }

    /** The size of some files, and of those in the next level that lie in their range. */
    private static long mergedBytes(List<LiveFileMetaData> upper, List<LiveFileMetaData> lower) {
        if (upper.isEmpty()) {
            return 0;
        }
        byte[] from = upper.stream()
                .map(LiveFileMetaData::smallestKey)
                .min(Arrays::compareUnsigned)
                .orElseThrow();
        byte[] to = upper.stream()
                .map(LiveFileMetaData::largestKey)
                .max(Arrays::compareUnsigned)
                .orElseThrow();
        return bytes(upper) + bytes(spanning(lower, from, to));
    }

    private static List<LiveFileMetaData> spanning(List<LiveFileMetaData> files, byte[] from, byte[] to) {
        return files.stream()
                .filter(file -> Arrays.compareUnsigned(file.smallestKey(), to) <= 0
                        && Arrays.compareUnsigned(file.largestKey(), from) >= 0)
                .toList();
    }

    private static List<LiveFileMetaData> at(List<LiveFileMetaData> files, long level) {
        return files.stream().filter(file -> file.level() == level).toList();
    }

    private static long bytes(List<LiveFileMetaData> files) {
        return files.stream().mapToLong(LiveFileMetaData::size).sum();
    }
}
