package io.murmuration.rocksdb;

import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Rewrites all files of a database, so that none holds a deleted or overwritten row. Thread-safe. */
final class FullCompaction {
    /** No row has this key. */
    private static final byte[] UNUSED_KEY = {-1, -1, -1};

    /** RocksDB's default. */
    private static final int MANIFEST_GROWTH_PERCENT = 500;

    private final RocksDB db;

    /** The options of the running compactions. Guarded by this. */
    private final Set<CompactRangeOptions> running = new HashSet<>();

    private boolean cancelled;

    FullCompaction(RocksDB db) {
        this.db = db;
    }

    /** Returns a test for whether the old files are gone. */
    BooleanSupplier run() {
        try (CompactRangeOptions all = new CompactRangeOptions()) {
            begin(all.setExclusiveManualCompaction(false)
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForce));
            try {
                db.compactRange(db.getDefaultColumnFamily(), null, null, all);
            } finally {
                end(all);
            }
            replaceManifest();
        } catch (RocksDBException e) {
            throw isCancelled() ? TableFailed.closed() : RocksDatabase.failure(e);
        }
        Set<String> old = unusedFiles();
        return () -> Collections.disjoint(old, unusedFiles());
    }

    private synchronized void begin(CompactRangeOptions options) {
        running.add(options.setCanceled(cancelled));
    }

    private synchronized void end(CompactRangeOptions options) {
        running.remove(options);
    }

    private synchronized boolean isCancelled() {
        return cancelled;
    }

    synchronized void cancel() {
        cancelled = true;
        running.forEach(options -> options.setCanceled(true));
    }

    /** The manifest has the first and last key of each former file. Without room to grow, a flush replaces it. */
    private synchronized void replaceManifest() throws RocksDBException {
        db.setDBOptions(manifestLimit(1, 0));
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
