package io.murmuration.rocksdb;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Divides the files that the tables of a node may keep open among them. Thread-safe. */
final class OpenFiles {
    /** RocksDB's own minimum. */
    static final int SHARE_MIN = 20;

    private static final int SHARE_MAX = 512;

    /** Each open file also takes native memory. */
    private static final int TOTAL_MAX = 8_192;

    private final int total;
    private final Map<RocksDB, Integer> shares = new HashMap<>();

    OpenFiles(int total) {
        this.total = total;
    }

    /** Leaves three quarters of the process's file descriptors to the journal and the sockets. */
    static OpenFiles ofProcess() {
        boolean known = ModuleLayer.boot().findModule("jdk.management").isPresent();
        return new OpenFiles(
                known && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? (int) Math.min(TOTAL_MAX, unix.getMaxFileDescriptorCount() / 4)
                        : TOTAL_MAX);
    }

    /** The share with which to open another database. RocksDB never closes the first quarter of it. */
    synchronized int nextShare() {
        return shareOf(shares.size() + 1);
    }

    synchronized int databases() {
        return shares.size();
    }

    /** A power of two, so that it rarely changes. */
    private int shareOf(int databases) {
        return Math.max(SHARE_MIN, Math.min(SHARE_MAX, Integer.highestOneBit(total / databases)));
    }

    synchronized void add(RocksDB database, int openedWith) {
        shares.put(database, openedWith);
        int share = shareOf(shares.size());
        shares.replaceAll((each, before) -> before == share || limit(each, share) ? share : before);
    }

    /** Must be called before the database is closed. */
    synchronized void remove(RocksDB database) {
        shares.remove(database);
    }

    private static boolean limit(RocksDB database, int share) {
        try {
            database.setDBOptions(
                    MutableDBOptions.builder().setMaxOpenFiles(share).build());
            return true;
        } catch (RocksDBException unwritable) {
            // That table's own next write reports its disk.
            return false;
        }
    }
}
