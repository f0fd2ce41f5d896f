package io.murmuration.tool.data;

import io.murmuration.tool.backup.BackupFiles;
import io.murmuration.tool.cli.CommandException;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A private directory for unfinished files. It is deleted on failure, SIGINT and SIGTERM, and by the next run after a
 * kill.
 */
final class Staging implements Closeable {
    private static final String LOCK = "lock";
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
        FileChannel lock = FileChannel.open(
                directory.resolve(LOCK),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        if (lock.tryLock() == null) {
            lock.close();
            throw CommandException.unusable("Another command is writing " + target + ". Wait for it.");
        }
        Staging staging = new Staging(directory, lock);
        staging.clear();
        Runtime.getRuntime().addShutdownHook(staging.onExit);
        return staging;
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

    private static void restrict(Path path, String permissions) throws IOException {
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
