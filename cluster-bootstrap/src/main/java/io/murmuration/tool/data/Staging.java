package io.murmuration.tool.data;

import io.murmuration.tool.backup.BackupFiles;
import io.murmuration.tool.cli.CommandException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A private directory for unfinished files. It is deleted on failure, SIGINT and SIGTERM, and by the next run after a
 * kill.
 */
final class Staging implements Closeable {
    private static final String LOCK = "lock";
    private static final String TEMPORARY = "murmuration-copy-";
    private static final long NEW_MILLIS = 60_000;

    private final Path directory;
    private final FileChannel lock;
    private final Thread onExit = new Thread(this::discard);
    private boolean discarded;

    private Staging(Path directory, FileChannel lock) {
        this.directory = directory;
        this.lock = lock;
    }

    /** Creates the directory beside a target, so that one rename completes that. */
    static Staging beside(Path target) throws IOException {
        Path parent = target.toAbsolutePath().getParent();
        if (parent == null || !Files.isDirectory(parent)) {
            throw CommandException.unusable("The directory " + parent + " does not exist. Create it first.");
        }
        Path directory = parent.resolve("." + target.getFileName() + ".partial");
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            Files.createDirectory(directory);
        }
        restrict(directory, "rwx------");
        Staging staging = locked(directory);
        if (staging == null) {
            throw CommandException.unusable("Another command is writing " + target + ". Wait for it.");
        }
        return staging;
    }

    /** Returns null if another process uses the directory. */
    private static @Nullable Staging locked(Path directory) throws IOException {
        FileChannel lock = FileChannel.open(
                directory.resolve(LOCK),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        if (lock.tryLock() == null) {
            lock.close();
            return null;
        }
        Staging staging = new Staging(directory, lock);
        staging.clear();
        Runtime.getRuntime().addShutdownHook(staging.onExit);
        return staging;
    }

    /** Creates a directory among the temporary files, and deletes those that killed runs of this user have left. */
    static Staging temporary() throws IOException {
        Path directory = Files.createTempDirectory(TEMPORARY);
        Staging staging = Objects.requireNonNull(locked(directory));
        try (DirectoryStream<Path> others = Files.newDirectoryStream(directory.getParent(), TEMPORARY + "*")) {
            for (Path other : others) {
                deleteIfAbandoned(other, directory);
            }
        }
        return staging;
    }

    private static void deleteIfAbandoned(Path other, Path own) {
        try {
            // A new directory gets its lock a moment later.
            if (Files.isDirectory(other, LinkOption.NOFOLLOW_LINKS)
                    && Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))
                    && Files.getLastModifiedTime(other).toMillis() < System.currentTimeMillis() - NEW_MILLIS) {
                Optional.ofNullable(locked(other)).ifPresent(Staging::close);
            }
        } catch (IOException | UncheckedIOException | OverlappingFileLockException inUse) {
            // Its own run deletes it.
        }
    }

    Path directory() {
        return directory;
    }

    /** Creates a file that only its owner can read, and the directories above it. */
    static Path newFile(Path file) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        restrict(Files.createFile(file), "rw-------");
        return file;
    }

    static void restrict(Path path, String permissions) throws IOException {
        if (BackupFiles.isPosix(path)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
        }
    }

    /** Makes a finished file or directory durable under its final name. */
    synchronized void publish(Path finished, Path target) throws IOException {
        if (discarded) {
            throw new IOException("The command was interrupted.");
        }
        for (Path each : innermostFirst(finished)) {
            if (Files.isDirectory(each)) {
                BackupFiles.forceDirectory(each);
            } else {
                BackupFiles.force(each);
            }
        }
        Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
        BackupFiles.forceDirectory(Objects.requireNonNull(directory.getParent()));
    }

    private static List<Path> innermostFirst(Path root) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.sorted(Comparator.reverseOrder()).toList();
        }
    }

    /** Deletes the unfinished files. */
    void clear() throws IOException {
        for (Path each : innermostFirst(directory)) {
            if (!each.equals(directory) && !each.equals(directory.resolve(LOCK))) {
                Files.deleteIfExists(each);
            }
        }
    }

    private synchronized void discard() {
        discarded = true;
        try (lock) {
            clear();
            Files.delete(directory.resolve(LOCK));
            Files.delete(directory);
        } catch (IOException | UncheckedIOException inUse) {
            // The next run deletes the rest.
        }
    }

    @Override
    public void close() {
        discard();
        try {
            Runtime.getRuntime().removeShutdownHook(onExit);
        } catch (IllegalStateException exiting) {
            // The hook has nothing left to do.
        }
    }
}
