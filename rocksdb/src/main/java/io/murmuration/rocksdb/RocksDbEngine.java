package io.murmuration.rocksdb;

import io.murmuration.actor.table.TableEngine;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.rocksdb.RocksDatabase.Compactions;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.TickerType;

/**
 * Opens one RocksDB database for each table. Their write buffers, indices and filters are all charged to one cache, so
 * memory does not grow with the data. Internal: the framework loads it by its name. Thread-safe.
 */
public final class RocksDbEngine implements TableEngine {
    private static final long MIB = 1 << 20;
    static final long MANIFEST_BYTES = MIB / 4;
    private static final int FILTER_BITS_PER_KEY = 10;

    /** Keeps indices and filters in the cache while rows pass through it. */
    private static final double INDEX_SHARE = 0.5;

    /**
     * A file with this many deletions close together is compacted at once, because every scan steps over each of them.
     * With fewer, each snapshot of a queue would rewrite the files below it.
     */
    private static final long DELETIONS_MAX = 16_384;

    /** A step of a scan that takes this long has probably passed hundreds of deleted keys. */
    private static final long SLOW_STEP_NANOS = 200_000;

    private final OpenFiles files;
    private final Function<Path, File> volumes;
    private final long slowStepNanos;
    private final LRUCache cache;
    private final WriteBuffers writeBuffers;
    private final BloomFilter filter;
    private final TablePropertiesCollectorFactory deletions;
    private final Statistics statistics;
    private final Options creating;
    private final Options opening;
    private final ScheduledExecutorService background = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "murmuration-table-space");
        thread.setDaemon(true);
        return thread;
    });

    /**
     * The directories of the groups in which a compaction has met corruption. RocksDB refuses all writes after that, so
     * their tables are reopened without compaction, until a new one has a checkpoint.
     */
    private final Set<Path> corrupt = ConcurrentHashMap.newKeySet();

    private boolean closed;

    /**
     * Loads the native library.
     *
     * @param memoryBytes the size of the cache
     * @throws IllegalArgumentException if that fails, or its version is too old
     */
    public RocksDbEngine(long memoryBytes) {
        this(memoryBytes, OpenFiles.ofProcess(), SLOW_STEP_NANOS);
    }

    RocksDbEngine(long memoryBytes, OpenFiles files, long slowStepNanos) {
        this(memoryBytes, files, slowStepNanos, Path::toFile);
    }

    /** {@code volumes} returns what reports the size and the free space for a directory. */
    RocksDbEngine(long memoryBytes, OpenFiles files, long slowStepNanos, Function<Path, File> volumes) {
        this.volumes = volumes;
        this.files = files;
        this.slowStepNanos = slowStepNanos;
        RocksLibrary.load();
        // A write buffer is charged in pieces of 256 KiB, one of which would fill a part of a small cache.
        int partBits = memoryBytes < 64 * MIB ? 0 : 3;
        cache = new LRUCache(memoryBytes, partBits, false, INDEX_SHARE);
        writeBuffers = new WriteBuffers(cache, memoryBytes);
        filter = new BloomFilter(FILTER_BITS_PER_KEY);
        deletions = TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                2 * DELETIONS_MAX, DELETIONS_MAX, 0);
        statistics = new Statistics();
        statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
        creating = options().setCreateIfMissing(true).setErrorIfExists(true);
        opening = options();
    }

    private Options options() {
        BlockBasedTableConfig format = new BlockBasedTableConfig();
        Options options = new Options()
                .setTableFormatConfig(format.setFormatVersion(Math.min(format.formatVersion(), RocksLibrary.FORMAT_MAX))
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinaryAndHash)
                        // A miss then reads one block of a file's index or filter, instead of all of it.
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        // The files of ascending keys would stay pinned after they have moved to lower levels.
                        .setPinL0FilterAndIndexBlocksInCache(false)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true))
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                // Every snapshot adds a small file. Merging more of them at once rewrites the rest less often.
                .setLevel0FileNumCompactionTrigger(Sweeper.UNMERGED_FILES_MAX)
                .setMaxBytesForLevelBase(LevelSizing.BYTES_MIN)
                .setTargetFileSizeMultiplier(2)
                .setMaxBackgroundJobs(Math.max(2, Runtime.getRuntime().availableProcessors() / 2))
                .setMaxOpenFiles(OpenFiles.SHARE_MIN)
                // Each part of the cache of open files would round its share up.
                .setTableCacheNumshardbits(0)
                // Every checkpoint copies the manifest.
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setAllowFAllocate(false)
                .setAvoidFlushDuringShutdown(true)
                .setStatistics(statistics)
                .setStatsDumpPeriodSec(0)
                .setStatsPersistPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2);
        options.setTablePropertiesCollectorFactory(List.of(deletions));
        return writeBuffers.configure(options);
    }

    @Override
    public Database create(Path directory) {
        try {
            return open(creating, directory, 0);
        } catch (RocksDBException e) {
            throw RocksDatabase.failure(e);
        }
    }

    @Override
    public void requireReadable(Path checkpoint) {
        RocksLibrary.requireReadable(checkpoint);
    }

    @Override
    public Database openCopy(Path checkpoint, Path directory, boolean writable) throws IOException {
        requireReadable(checkpoint);
        Set<String> names = CheckpointFiles.unpack(checkpoint, directory);

        // RocksDB reports these as I/O errors, which a restart would meet again.
        if (!names.contains("CURRENT") || !names.contains(currentManifest(directory))) {
            throw TableFailed.corrupt(checkpoint + " lacks its manifest", null);
        }
        long bytes = names.stream()
                .mapToLong(name -> directory.resolve(name).toFile().length())
                .sum();
        try {
            return writable
                    ? open(opening, directory, bytes)
                    : new RocksDatabase(
                            RocksDB.openReadOnly(opening, directory.toString()),
                            opening,
                            files,
                            writeBuffers,
                            slowStepNanos,
                            new TableVolume(volumes.apply(directory)),
                            Compactions.NONE,
                            new RecoveryVeto(),
                            intact -> {});
        } catch (RocksDBException e) {
            throw RocksDatabase.failure(e);
        }
    }

    private Database open(Options common, Path directory, long bytes) throws RocksDBException {
        Path group = directory.resolveSibling(".");
        boolean fresh = common.createIfMissing();
        TableVolume volume = new TableVolume(volumes.apply(directory));
        Compactions affordable = volume.fitsAutomaticCompactions(bytes) ? Compactions.AUTOMATIC : Compactions.MANUAL;
        Compactions compactions = fresh || !corrupt.contains(group) ? affordable : Compactions.NONE;
        RecoveryVeto veto = new RecoveryVeto();
        try (Options own = new Options(common)
                .setListeners(List.of(veto))
                .setMaxOpenFiles(files.nextShare())
                .setMemtablePrefixBloomSizeRatio(writeBuffers.filterRatio(files.databases() + 1))
                .setTargetFileSizeBase(volume.fileBytes())
                .setMaxCompactionBytes(volume.stepBytes())
                .setDisableAutoCompactions(compactions != Compactions.AUTOMATIC)) {
            RocksDB database = RocksDB.open(own, directory.toString());
            files.add(database, own.maxOpenFiles());
            return new RocksDatabase(
                    database, common, files, writeBuffers, slowStepNanos, volume, compactions, veto, intact -> {
                        if (!intact) {
                            corrupt.add(group);
                        } else if (fresh) {
                            corrupt.remove(group);
                        }
                    });
        } catch (RocksDBException e) {
            veto.close();
            throw e;
        }
    }

    private static String currentManifest(Path directory) throws IOException {
        return Files.readString(directory.resolve("CURRENT"), StandardCharsets.ISO_8859_1)
                .strip();
    }

    @Override
    public synchronized void schedule(Runnable task, long delayMillis) {
        if (!closed) {
            var _ = background.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        }
    }

    @Override
    public synchronized CacheUse cacheUse() {
        return closed
                ? CacheUse.NONE
                : new CacheUse(
                        statistics.getTickerCount(TickerType.BLOCK_CACHE_DATA_HIT),
                        statistics.getTickerCount(TickerType.BLOCK_CACHE_DATA_MISS),
                        cache.getUsage());
    }

    @Override
    public synchronized void close() {
        closed = true;
        background.shutdownNow();
        creating.close();
        opening.close();
        statistics.close();
        deletions.close();
        filter.close();
        writeBuffers.close();
        cache.close();
    }
}
