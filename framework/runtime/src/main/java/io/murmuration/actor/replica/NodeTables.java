package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import io.murmuration.GroupSettings;
import io.murmuration.actor.driver.ComparisonTurns;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.actor.driver.ScanNotes;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.table.ChangesBudget;
import io.murmuration.actor.table.TableDirectory;
import io.murmuration.actor.table.TableEngine;
import io.murmuration.actor.table.TableFiles;
import io.murmuration.core.log.FoldedEntries;
import io.murmuration.persistence.MurmurationStorage;
import io.murmuration.persistence.directory.TableFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/** The settings, storage engine and memory that the tables of entities on one node share. Thread-safe. */
public final class NodeTables implements Extension {
    /** Runs the folds and queries of groups whose table is on disk. */
    public static final String FOLD_DISPATCHER = "murmuration.entities.fold-dispatcher";

    /** Writes, transfers and deletes those tables. */
    public static final String IO_DISPATCHER = "murmuration.entities.io-dispatcher";

    /** Scans entities, and hashes them for {@code verify}, which can take minutes. */
    static final String HASH_DISPATCHER = "murmuration.entities.hash-dispatcher";

    private static final String STORAGE = "murmuration.entities.storage";
    private static final String MEMORY = "murmuration.entities.memory-max";
    private static final String KEY_BYTES = "murmuration.entities.key-bytes-max";
    private static final String ENGINE = "io.murmuration.rocksdb.RocksDbEngine";
    private static final long MEMORY_MIN = 1 << 20;

    /** Beyond this the page cache serves nearly as well, and the kernel can reclaim that. */
    private static final long DERIVED_MEMORY_MAX = 256 << 20;

    private final Config config;
    private final ClassLoader classes;
    private final @Nullable ChangesBudget changes;
    private final long engineBytes;
    private final long keyBytes;
    private final EntityScans scans = new EntityScans();
    private final ComparisonTurns comparisons = new ComparisonTurns();
    private final List<String> hashOverrides;

    /** The files of each group's latest run. Guarded by itself. */
    private final Map<String, TableDirectory> directories = new HashMap<>();

    private volatile @Nullable TableEngine engine;
    private boolean closed;

    private NodeTables(ActorSystem<?> system) {
        config = system.settings().config();
        classes = system.dynamicAccess().classLoader();
        hashOverrides = config.getStringList(FoldedEntries.OVERRIDE);
        String storage = config.getString(STORAGE);
        long bytes = memoryBytes(config.getBytes(MEMORY), Runtime.getRuntime().maxMemory());
        if (!storage.equals("heap") && !storage.equals("disk")) {
            throw new IllegalArgumentException(STORAGE + " is \"" + storage + "\"; it must be heap or disk.");
        }
        if (bytes < MEMORY_MIN) {
            throw new IllegalArgumentException(
                    MEMORY + " is " + bytes + "; it must be at least 1 MiB, or 0 to derive it from the heap.");
        }
        long heapBytes = Math.min(bytes / 4, Runtime.getRuntime().maxMemory() / 8);
        changes = storage.equals("disk")
                ? ChangesBudget.within(MemoryExtension.of(system).pool(MemoryUse.TABLES), heapBytes)
                : null;
        engineBytes = bytes - heapBytes;

        // Pekko runs the later callback first, so the tables are closed before the directory is unlocked.
        var _ = MurmurationStorage.get(system);
        keyBytes = changes == null ? 0 : keyBytesOf(config);
        system.classicSystem().registerOnTermination(this::close);
    }

    private static long keyBytesOf(Config config) {
        if (config.getBytes(KEY_BYTES) > 0) {
            return config.getBytes(KEY_BYTES);
        }
        return DataVolume.bytes(config) / 4;
    }

    /** The disk space for the idempotency keys of all tables. */
    long keyBytes() {
        return keyBytes;
    }

    static long memoryBytes(long configured, long heapBytes) {
        return configured == 0 ? Math.min(heapBytes / 2, DERIVED_MEMORY_MAX) : configured;
    }

    public static NodeTables of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE);
    }

    /**
     * Throws {@link IllegalArgumentException} if a group of entities cannot keep its table where it is configured, or
     * the engine on the class path cannot read the stored one. It changes no file.
     */
    public void requireUsable(String group, GroupSettings settings) {
        String problem = "The group \"" + group + "\" cannot be started: " + STORAGE + " = disk needs ";
        if (changes != null && !isEmbedded(settings)) {
            throw new IllegalArgumentException(problem + "the embedded storage, but the plugins are "
                    + settings.journalPlugin() + " and " + settings.snapshotPlugin()
                    + ". Remove murmuration.journal-plugin and murmuration.snapshot-plugin, or keep the entities in"
                    + " the heap.");
        }
        if (changes != null && engine() == null) {
            throw new IllegalArgumentException(
                    problem + "the module io.murmuration:murmuration-rocksdb. Add it to the class path.");
        }
        // A node with heap storage needs the engine only for the checkpoints that it has yet to convert.
        for (Path checkpoint : hasDirectory(settings) ? checkpointsOf(group) : List.<Path>of()) {
            TableEngine present = engine();
            if (present != null) {
                present.requireReadable(checkpoint);
            }
        }
    }

    /** Includes those of its shards, because a service is checked under its own name before they start. */
    private List<Path> checkpointsOf(String group) {
        Path own = directoryOf(group);
        List<Path> checkpoints = new ArrayList<>();
        try (DirectoryStream<Path> shards =
                Files.newDirectoryStream(own.resolveSibling(""), group + "-[0-9]*-of-[0-9]*")) {
            checkpoints.addAll(TableDirectory.checkpointsIn(own));
            for (Path shard : shards) {
                checkpoints.addAll(TableDirectory.checkpointsIn(shard));
            }
        } catch (IOException | DirectoryIteratorException unreadable) {
            // The node has no tables, or the replica reports the fault when it opens them.
        }
        return checkpoints;
    }

    /** How many groups have files of rows, as all do after a restore, before their replicas have started. It blocks. */
    long storedTables(String group) {
        try (Stream<Path> tables = Files.list(directoryOf(group).resolveSibling(""))) {
            return Math.max(1, tables.filter(NodeTables::hasFiles).count());
        } catch (IOException | UncheckedIOException unreadable) {
            // The replica reports the fault when it opens its own.
            return 1;
        }
    }

    private static boolean hasFiles(Path table) {
        String[] names = table.toFile().list();
        return names != null && names.length > 0;
    }

    private Path directoryOf(String group) {
        return TableFolder.of(Path.of(config.getString("murmuration.data-dir")), group);
    }

    static boolean isEmbedded(GroupSettings settings) {
        return settings.journalPlugin().equals("murmuration.journal") && hasDirectory(settings);
    }

    private static boolean hasDirectory(GroupSettings settings) {
        return settings.snapshotPlugin().equals("murmuration.snapshot-store");
    }

    /** The heap for unwritten changes, or null if tables are in the heap. */
    public @Nullable ChangesBudget changes() {
        return changes;
    }

    ComparisonTurns comparisons() {
        return comparisons;
    }

    boolean acceptsMissingHashes(String group) {
        return hashOverrides.stream()
                .anyMatch(name -> name.endsWith("*")
                        ? group.startsWith(name.substring(0, name.length() - 1))
                        : group.equals(name));
    }

    EntityScans scans() {
        return scans;
    }

    /** The groups whose entities the node is still scanning. It opens no storage on a node without tables. */
    public static List<String> scanning(ActorSystem<?> system) {
        return system.hasExtension(Id.INSTANCE) ? of(system).scans.running() : List.of();
    }

    /** By group, how much the node's release cannot read. */
    public static Map<String, EntityScans.Unreadable> unreadable(ActorSystem<?> system) {
        return system.hasExtension(Id.INSTANCE) ? of(system).scans.unreadable() : Map.of();
    }

    public TableEngine.CacheUse cacheUse() {
        TableEngine started = engine;
        return started == null ? TableEngine.CacheUse.NONE : started.cacheUse();
    }

    /** Returns the files for a new run of a replica, without blocking. Their first use closes those of the last run. */
    TableFiles filesOf(String group, GroupSettings settings) {
        return hasDirectory(settings) ? next(group) : new NoTableFiles();
    }

    ScanNotes notesOf(String group, GroupSettings settings) {
        return hasDirectory(settings) ? noteFile(group) : ScanNotes.NONE;
    }

    private ScanNoteFile noteFile(String group) {
        return new ScanNoteFile(
                Path.of(config.getString("murmuration.data-dir"), ScanNoteFile.DIRECTORY)
                        .resolve(directoryOf(group).getFileName()),
                config);
    }

    private TableDirectory next(String group) {
        Path path = directoryOf(group);
        synchronized (directories) {
            TableDirectory next = new TableDirectory(path, this::engine, directories.get(group));
            directories.put(group, next);
            return next;
        }
    }

    /** Deletes any table of a group whose replica has stopped. It blocks. */
    public void erase(String group, GroupSettings settings) throws IOException {
        if (hasDirectory(settings)) {
            TableDirectory directory = next(group);
            directory.erase();
            noteFile(group).write("");
            synchronized (directories) {
                directories.remove(group, directory);
            }
        }
    }

    /** Starts the engine at its first use. Returns null if it is not on the class path. */
    private synchronized @Nullable TableEngine engine() {
        if (engine == null && !closed) {
            try {
                engine = Class.forName(ENGINE, true, classes)
                        .asSubclass(TableEngine.class)
                        .getConstructor(long.class)
                        .newInstance(engineBytes);
            } catch (ClassNotFoundException missing) {
                return null;
            } catch (ReflectiveOperationException | LinkageError e) {
                Throwable cause = e instanceof InvocationTargetException ? Objects.requireNonNull(e.getCause()) : e;
                if (cause instanceof IllegalArgumentException explained) {
                    throw explained;
                }
                throw new IllegalArgumentException(
                        "RocksDB cannot be started (" + cause + "). The class path needs org.rocksdb:rocksdbjni in the"
                                + " version that murmuration-rocksdb declares. Import murmuration-bom, and do not"
                                + " exclude that library.",
                        cause);
            }
        }
        return engine;
    }

    private void close() {
        synchronized (this) {
            closed = true;
        }
        List<TableDirectory> open;
        synchronized (directories) {
            open = List.copyOf(directories.values());
        }
        open.forEach(TableDirectory::close);
        TableEngine started = engine;
        if (started != null) {
            started.close();
        }
    }

    private static final class Id extends ExtensionId<NodeTables> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeTables createExtension(ActorSystem<?> system) {
            return new NodeTables(system);
        }
    }
}
