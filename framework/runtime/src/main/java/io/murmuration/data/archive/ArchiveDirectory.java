package io.murmuration.data.archive;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The directory that an archiver has locked, with its timelines from the oldest on. Not thread-safe. */
final class ArchiveDirectory implements Closeable {
    /** An ordinary backup locks the same file. */
    private static final String LOCK = ".lock";

    private static final DateTimeFormatter ID_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** How late a base may be before pruning waits for it. */
    private static final Duration BASE_DELAY = Duration.ofHours(1);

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
                Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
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

    /**
     * Limits the present to the time at which the next base was due by the nodes' clocks. A clock that jumps ahead
     * would otherwise prune all but the newest base.
     */
    Instant plausible(Instant now, Duration baseEvery) {
        return timelines.stream()
                .flatMap(timeline -> Stream.ofNullable(timeline.newestBaseAt(Instant.MAX)))
                .map(newest ->
                        newest.base().groups().get(0).taken().plus(baseEvery).plus(BASE_DELAY))
                .max(Instant::compareTo)
                .filter(now::isAfter)
                .orElse(now);
    }

    /** Keeps the newest base that was usable at this time, and everything later. Returns whether it deleted a base. */
    boolean prune(Instant windowBegins) throws IOException {
        for (int at = timelines.size() - 1; at >= 0; at--) {
            StoredTimeline timeline = timelines.get(at);
            StoredTimeline.NamedBase kept = timeline.newestBaseAt(windowBegins);
            if (kept == null) {
                continue;
            } else if (at == 0 && !timeline.hasFilesBefore(kept)) {
                return false;
            } else if (!timeline.verify(kept)) {
                return prune(windowBegins);
            }
            boolean deletesBase = at > 0 || timeline.hasBaseBefore(kept);
            for (int older = 0; older < at; older++) {
                timelines.get(0).delete();
                timelines.remove(0);
            }
            timeline.deleteBefore(kept);
            return deletesBase;
        }
        return false;
    }

    @Override
    public void close() throws IOException {
        lock.close();
    }
}
