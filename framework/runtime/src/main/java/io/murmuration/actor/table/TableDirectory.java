package io.murmuration.actor.table;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link TableFiles} of a group in {@code tables/GROUP} of the data directory. Each entry has a random name that
 * ends with {@code .checkpoint}, {@code .rows} or {@code .work}. The last kind is the directory of an open table. It
 * does not block before its first use. Thread-safe.
 */
public final class TableDirectory implements TableFiles {
    private static final String CHECKPOINT = ".checkpoint";
    private static final String WORK = ".work";

    private final Path directory;
    private final Supplier<@Nullable TableEngine> engine;
    private final Set<Runnable> closers = ConcurrentHashMap.newKeySet();
    private final Set<Path> leftovers = ConcurrentHashMap.newKeySet();

    /** The files of the group's previous run in this process, whose background work may not have ended. */
    private @Nullable TableFiles previous;

    private boolean prepared;
    private boolean closed;

    /** The engine is null if it is not on the class path, which is enough for a table in the heap. */
    public TableDirectory(Path directory, Supplier<@Nullable TableEngine> engine, @Nullable TableFiles previous) {
        this.directory = directory;
        this.engine = engine;
        this.previous = previous;
    }

    @FunctionalInterface
    private interface Operation<T> {
        T run() throws IOException;
    }

    /** Runs one operation at a time. The first also deletes the tables that a crash has left. */
    private synchronized <T> T perform(Operation<T> operation) {
        if (closed) {
            throw TableFailed.closed();
        }
        try {
            if (!prepared) {
                closePrevious();
                deleteEntries(name -> !isSource(name) && name.contains(WORK));
                prepared = true;
            }
            return operation.run();
        } catch (IOException e) {
            throw TableFailed.disk(e.toString(), e);
        }
    }

    /** Lists the checkpoints in a group's directory, which need not exist. */
    public static List<Path> checkpointsIn(Path directory) throws IOException {
        return list(directory).stream()
                .filter(entry -> entry.toString().endsWith(CHECKPOINT))
                .toList();
    }

    private static boolean isSource(String name) {
        return name.endsWith(CHECKPOINT) || name.endsWith(TableEnvelope.FILE_SUFFIX);
    }

    @Override
    public long freeBytes() {
        // The directory is created with its first table.
        var existing = directory.toAbsolutePath().toFile();
        while (existing != null && !existing.exists()) {
            existing = existing.getParentFile();
        }
        return existing == null || existing.getTotalSpace() == 0 ? Long.MAX_VALUE : existing.getUsableSpace();
    }

    @Override
    public Table create() {
        return perform(() -> open(null, work -> engine().create(work)));
    }

    @Override
    public Table copyOf(String checkpoint, boolean writable) {
        return perform(() -> {
            TableEngine present = engine();
            Path source = directory.resolve(checkpoint);
            if (!Files.isDirectory(source)) {
                throw TableFailed.corrupt(source + " is missing", null);
            }
            return open(checkpoint, work -> present.openCopy(source, work, writable));
        });
    }

    private TableEngine engine() {
        TableEngine present = engine.get();
        if (present == null) {
            throw new Codec.CodecException(
                    "Its entities are in a table on disk. Add murmuration-rocksdb to the class path, at least until"
                            + " the next snapshot.",
                    null);
        }
        return present;
    }

    @FunctionalInterface
    private interface Opener {
        TableEngine.Database open(Path work) throws IOException;
    }

    private Table open(@Nullable String checkpoint, Opener opener) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            fsync(directory.resolve(".."));
            fsync(directory.resolve("../.."));
        }
        Path work = Files.createDirectory(directory.resolve(UUID.randomUUID() + WORK));
        try {
            OpenTable table = new OpenTable(opener.open(work), checkpoint, this, engine(), closer -> {
                closers.remove(closer);
                deleteLeftover(work);
            });
            closers.add(table.closer());
            return table;
        } catch (IOException | RuntimeException e) {
            deleteLeftover(work);
            throw e;
        }
    }

    /** Takes no lock, because {@link #close} waits for it while holding one. */
    String checkpoint(TableEngine.Database database) {
        String id = UUID.randomUUID().toString();
        Path unfinished = directory.resolve(id + WORK);
        try {
            database.checkpoint(unfinished);
            Files.move(unfinished, directory.resolve(id + CHECKPOINT));
            fsync(directory);
            return id + CHECKPOINT;
        } catch (IOException e) {
            throw TableFailed.disk(e.toString(), e);
        }
    }

    /** Returns false if the checkpoint has been deleted. */
    boolean renew(TableEngine.Database database, String checkpoint) {
        return perform(() -> {
            if (!Files.isDirectory(directory.resolve(checkpoint))) {
                return false;
            }
            Path scratch = directory.resolve(UUID.randomUUID() + WORK);
            try {
                database.renew(directory.resolve(checkpoint), scratch);
                return true;
            } finally {
                deleteLeftover(scratch);
            }
        });
    }

    Path pathOf(String source) {
        return directory.resolve(source);
    }

    @Override
    public File open(String file) {
        return perform(() -> {
            try {
                OpenFile opened = new OpenFile(FileChannel.open(directory.resolve(file)));
                closers.add(opened.closer);
                return opened;
            } catch (NoSuchFileException e) {
                throw TableFailed.corrupt(directory.resolve(file) + " is missing", e);
            }
        });
    }

    private final class OpenFile implements File {
        private final FileChannel channel;
        private final Runnable closer = this::close;

        OpenFile(FileChannel channel) {
            this.channel = channel;
        }

        @Override
        public int read(long offset, byte[] into) {
            try {
                return channel.read(ByteBuffer.wrap(into), offset);
            } catch (IOException e) {
                throw channel.isOpen() ? TableFailed.corrupt(e.toString(), e) : TableFailed.closed();
            }
        }

        @Override
        public void close() {
            closers.remove(closer);
            try {
                channel.close();
            } catch (IOException e) {
                throw TableFailed.disk(e.toString(), e);
            }
        }
    }

    @Override
    public void delete(String source) {
        perform(() -> deleteEntries(source::equals));
    }

    @Override
    public boolean hasSeveralSources() {
        return perform(() -> list(directory).stream()
                        .filter(entry -> isSource(entry.toString()))
                        .count()
                > 1);
    }

    @Override
    public void retain(Set<String> sources) {
        perform(() -> deleteEntries(name -> isSource(name) && !sources.contains(name)));
    }

    @Override
    public void finishDeletions() {
        perform(() -> {
            for (Path work : List.copyOf(leftovers)) {
                deleteTree(work);
                leftovers.remove(work);
            }
            if (Files.isDirectory(directory)) {
                fsync(directory);
            }
            return true;
        });
    }

    @Override
    public synchronized void close() {
        closed = true;
        closePrevious();
        List.copyOf(closers).forEach(Runnable::run);
    }

    private void closePrevious() {
        if (previous != null) {
            previous.close();
            previous = null;
        }
    }

    /** Closes everything, and durably deletes the directory. */
    public synchronized void erase() throws IOException {
        close();
        if (Files.exists(directory)) {
            deleteTree(directory);
            fsync(directory.resolveSibling("."));
        }
    }

    private boolean deleteEntries(Predicate<String> doomed) throws IOException {
        for (Path entry : list(directory)) {
            if (doomed.test(entry.getFileName().toString())) {
                deleteTree(entry);
            }
        }
        return true;
    }

    private void deleteLeftover(Path work) {
        try {
            deleteTree(work);
        } catch (IOException failed) {
            // A purge or the next run deletes it, or reports why it cannot.
            leftovers.add(work);
        }
    }

    private static void deleteTree(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : list(path)) {
                deleteTree(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    private static List<Path> list(Path path) throws IOException {
        List<Path> entries = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(path)) {
            stream.forEach(entries::add);
        } catch (NoSuchFileException missing) {
            return List.of();
        }
        return Collections.unmodifiableList(entries);
    }

    /** Makes a directory's entries durable, except on Windows, which cannot open one. */
    public static void fsync(Path path) throws IOException {
        if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(path)) {
                channel.force(true);
            }
        }
    }
}
