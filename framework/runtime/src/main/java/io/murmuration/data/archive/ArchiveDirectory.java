package io.murmuration.data.archive;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The directory that an archiver has locked, with its timelines from the oldest on. Not thread-safe. */
final class ArchiveDirectory implements Closeable {
    /** An ordinary backup locks the same file. */
    private static final String LOCK = ".lock";

    private static final DateTimeFormatter ID_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private static final int SEED_BYTES = 8;

    /** A base, with its timeline. */
    record Kept(StoredTimeline timeline, StoredTimeline.NamedBase base) {}

    private final Path directory;
    private final FileChannel lock;
    private final List<StoredTimeline> timelines = new ArrayList<>();

    private ArchiveDirectory(Path directory, FileChannel lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /** Creates or locks the directory, and deletes what an interrupted archiver has left. */
    static ArchiveDirectory open(Path out, String name, Consumer<String> warnings) throws IOException {
        Path directory = out.toAbsolutePath();
        if (out.toString().equals("-") || (Files.exists(directory) && !Files.isDirectory(directory))) {
            throw new ArchiveRefused(
                    "\"" + out + "\" is not a directory. An archive has many files, so name a directory.");
        } else if (Files.exists(directory.resolve("manifest.json"))) {
            throw new ArchiveRefused(directory + " holds an ordinary backup. Name another directory for the archive.");
        } else if (!Files.exists(directory)) {
            Path parent = Objects.requireNonNull(directory.getParent());
            if (!Files.isDirectory(parent)) {
                throw new ArchiveRefused("The directory " + parent + " does not exist. Create it first.");
            }
            OwnerFiles.createDirectory(directory);
        }
        FileChannel lock = FileChannel.open(
                directory.resolve(LOCK),
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
                OwnerFiles.permissions(directory, "rw-------"));
        try {
            ArchiveDirectory opened = new ArchiveDirectory(directory, lock);
            opened.load(name, warnings);
            return opened;
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    private void load(String name, Consumer<String> warnings) throws IOException {
        if (!tryLock()) {
            throw new ArchiveRefused(
                    "Another murmuration backup is writing to " + directory + ". Stop it, or name another directory.");
        }
        for (Path path : ArchivePaths.timelines(directory)) {
            StoredTimeline timeline = StoredTimeline.read(path, warnings);
            Segment last = timeline.last();
            if (last != null && !last.timeline().name().equals(name)) {
                throw new ArchiveRefused(directory + " holds the archive of "
                        + last.timeline().name() + ". Name another directory for " + name + ".");
            }
            timelines.add(timeline);
        }
        for (StoredTimeline timeline : timelines) {
            timeline.deleteLeftovers();
        }
        timelines.removeIf(timeline -> !Files.exists(timeline.path()));
    }

    private boolean tryLock() throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    /**
     * Names this directory's archiver to the nodes. It is a hash of a random seed in the lock file and of the path, so
     * that an archiver which continues a copy has its own pins, although it has the same timeline.
     */
    String archiverId(IntSupplier random) throws IOException {
        ByteBuffer seed = ByteBuffer.allocate(SEED_BYTES);
        if (lock.read(seed, 0) < SEED_BYTES) {
            seed.clear().put(HexFormat.of().toHexDigits(random.getAsInt()).getBytes(StandardCharsets.US_ASCII));
            Channels.newOutputStream(lock).write(seed.array());
            lock.force(true);
            SegmentWriter.forceDirectory(directory);
        }
        String source = HexFormat.of().formatHex(seed.array()) + directory.toRealPath();
        return HexFormat.of().toHexDigits((int) SegmentFile.hashOf(source.getBytes(StandardCharsets.UTF_8)));
    }

    @Nullable
    StoredTimeline newest() {
        return timelines.isEmpty() ? null : timelines.get(timelines.size() - 1);
    }

    /** Adds an empty timeline. Its id sorts after all others, even if the clock has gone back. */
    StoredTimeline create(Instant now, int random) throws IOException {
        StoredTimeline newest = newest();
        Instant earliest = newest == null
                ? now
                : ID_TIME.parse(newest.id().substring(0, newest.id().indexOf('-')), Instant::from)
                        .plusSeconds(1);
        String id =
                String.format(Locale.ROOT, "%s-%08x", ID_TIME.format(now.isAfter(earliest) ? now : earliest), random);
        StoredTimeline created = new StoredTimeline(OwnerFiles.createDirectory(ArchivePaths.timeline(directory, id)));
        timelines.add(created);
        return created;
    }

    List<StoredTimeline.NamedBase> bases() {
        return timelines.stream().flatMap(timeline -> timeline.bases().stream()).toList();
    }

    /** The newest base that matches, unless there is none or no file is older. */
    @Nullable
    Kept newestThatReplacesFiles(Predicate<StoredTimeline.NamedBase> matches) {
        for (int at = timelines.size() - 1; at >= 0; at--) {
            StoredTimeline timeline = timelines.get(at);
            List<StoredTimeline.NamedBase> matching =
                    timeline.bases().stream().filter(matches).toList();
            if (!matching.isEmpty()) {
                StoredTimeline.NamedBase newest = matching.get(matching.size() - 1);
                return at > 0 || timeline.hasFilesBefore(newest) ? new Kept(timeline, newest) : null;
            }
        }
        return null;
    }

    /** Returns whether a base was among the deleted files. */
    boolean deleteBefore(Kept kept) throws IOException {
        int before = bases().size();
        while (!timelines.get(0).equals(kept.timeline())) {
            timelines.get(0).delete();
            timelines.remove(0);
        }
        kept.timeline().deleteBefore(kept.base());
        return bases().size() < before;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
