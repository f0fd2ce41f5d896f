package io.murmuration.rocksdb;

import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Rewrites files of a database without their deleted and overwritten rows. Thread-safe. */
final class ManualCompaction {
    /** No row has this key. */
    static final byte[] UNUSED_KEY = {-1, -1, -1};

    /** RocksDB's default. */
    private static final int MANIFEST_GROWTH_PERCENT = 500;

    private static final long WATCH_NANOS = 2_000_000;

    private final RocksDB db;
    private final TableVolume volume;

    /** The options of the running compactions. Guarded by this. */
    private final Set<CompactRangeOptions> running = new HashSet<>();

    private boolean cancelled;

    ManualCompaction(RocksDB db, TableVolume volume) {
        this.volume = volume;
        this.db = db;
    }

    /** Rewrites all files, and returns a test for whether the old ones are gone. */
    BooleanSupplier run() {
        compact(null, BottommostLevelCompaction.kForce);
        try {
            replaceManifest();
        } catch (RocksDBException e) {
            throw failure(e);
        }

        Set<String> old = unusedFiles();
        return () -> Collections.disjoint(old, unusedFiles());
    }

    /** Merges the files that span a key into the last level, one level after the other. */
    void runAt(byte[] key) {
        compact(key, BottommostLevelCompaction.kForceOptimized);
    }

    private void compact(byte @Nullable [] key, BottommostLevelCompaction lastLevel) {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            begin(options.setExclusiveManualCompaction(false)
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(lastLevel));
            try {
                watchSpace(options);
                db.compactRange(db.getDefaultColumnFamily(), key, key, options);
            } catch (RocksDBException e) {
                if (!options.canceled() || isCancelled()) {
                    throw e;
                }
                throw TableFailed.disk("No space left on device for the rest of a compaction", e);
            } finally {
                end(options);
            }
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    /** Cancels a compaction before it takes the journal's last space, if other files have taken its room. */
    private void watchSpace(CompactRangeOptions options) {
        BooleanSupplier runningOut = volume.runningOut();
        Thread watcher = new Thread(
                () -> {
                    while (continues(options, runningOut.getAsBoolean())) {
                        LockSupport.parkNanos(WATCH_NANOS);
                    }
                },
                "murmuration-compaction-watch");
        watcher.setDaemon(true);
        watcher.start();
    }

    private synchronized boolean continues(CompactRangeOptions options, boolean outOfSpace) {
        if (outOfSpace && running.remove(options)) {
            options.setCanceled(true);
        }
        return running.contains(options);
    }

    private TableFailed failure(RocksDBException cause) {
        return isCancelled() ? TableFailed.closed() : RocksDatabase.failure(cause);
    }

    private synchronized void begin(CompactRangeOptions options) {
        running.add(options.setCanceled(cancelled));
    }

    private synchronized void end(CompactRangeOptions options) {
        running.remove(options);
    }

    synchronized boolean isCancelled() {
        return cancelled;
    }

    synchronized void cancel() {
        cancelled = true;
        running.forEach(options -> options.setCanceled(true));
    }

    /** The manifest has the first and last key of each former file. Without room to grow, a flush replaces it. */
    private synchronized void replaceManifest() throws RocksDBException {
        try {
            db.setDBOptions(manifestLimit(1, 0));
        } catch (RocksDBException e) {
            throw RocksLibrary.purgeFailure(e);
        }
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                FlushOptions waiting = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            db.delete(unlogged, UNUSED_KEY);
            db.flush(waiting);
        } finally {
            db.setDBOptions(manifestLimit(RocksDbEngine.MANIFEST_BYTES, MANIFEST_GROWTH_PERCENT));
        }
    }

    /** The builder of the Java binding lacks these two options. */
    private static MutableDBOptions manifestLimit(long bytes, int growthPercent) {
        try {
            Constructor<MutableDBOptions> byName =
                    MutableDBOptions.class.getDeclaredConstructor(String[].class, String[].class);
            byName.setAccessible(true);
            return byName.newInstance(
                    new String[] {"max_manifest_file_size", "max_manifest_space_amp_pct"},
                    new String[] {Long.toString(bytes), Integer.toString(growthPercent)});
        } catch (ReflectiveOperationException e) {
            throw TableFailed.disk("this version of rocksdbjni cannot replace its manifest (" + e + ")", e);
        }
    }

    /** The files that only old cursors need, and those that are being written. */
    private Set<String> unusedFiles() {
        try (Stream<Path> files = Files.list(Path.of(db.getName()))) {
            Set<String> names = files.map(file -> "/" + file.getFileName())
                    .filter(name -> name.endsWith(".sst") || name.startsWith("/MANIFEST"))
                    .collect(Collectors.toCollection(HashSet::new));
            db.getLiveFiles(false).files.forEach(names::remove);
            return names;
        } catch (IOException e) {
            throw TableFailed.disk(e.toString(), e);
        } catch (RocksDBException e) {
            throw RocksDatabase.failure(e);
        }
    }
}
