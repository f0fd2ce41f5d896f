package io.murmuration.tool.backup;

import io.murmuration.BackupInfo;
import io.murmuration.data.archive.ArchivePaths;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.tool.cli.CommandException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Writes a sharded service's backup into a directory. Each backup has a subdirectory of its own, and one rename of the
 * manifest switches to it, so an earlier backup stays complete until the new one is.
 */
public final class BackupDirectory implements Closeable {
    private static final String LOCK = ".lock";

    private final Path directory;
    private final FileChannel lock;
    private final UUID id = UUID.randomUUID();
    private final Path files;
    private boolean complete;

    private BackupDirectory(Path directory, FileChannel lock) {
        this.directory = directory;
        this.lock = lock;
        this.files = directory.resolve(BackupManifest.FILES_PREFIX + id);
    }

    public static BackupDirectory open(Path out, String service) throws IOException {
        Path directory = out.toAbsolutePath();
        if (out.toString().equals("-") || (Files.exists(directory) && !Files.isDirectory(directory))) {
            throw CommandException.unusable("--out is \"" + out + "\", which is not a directory. The backup of the"
                    + " sharded service " + service + " has many files, so name a directory.");
        } else if (!ArchivePaths.timelines(directory).isEmpty()) {
            throw CommandException.unusable(
                    directory + " holds an archive of murmuration backup --follow. Name another directory.");
        } else if (!Files.exists(directory)) {
            Path parent = Objects.requireNonNull(directory.getParent());
            if (!Files.isDirectory(parent)) {
                throw CommandException.unusable("The directory " + parent + " does not exist. Create it first.");
            }
            Files.createDirectory(directory);
            BackupFiles.forceDirectory(parent);
        }
        FileChannel lock =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        BackupDirectory opened = new BackupDirectory(directory, lock);
        try {
            opened.begin(service);
            return opened;
        } catch (IOException | RuntimeException e) {
            lock.close();
            throw e;
        }
    }

    private void begin(String service) throws IOException {
        if (!tryLock()) {
            throw CommandException.unusable(
                    "Another backup is being written to " + directory + ". Wait for it, or name another directory.");
        }
        deleteAllBut(Files.exists(directory.resolve(BackupManifest.FILE)) ? previous(service) : id);
        Files.createDirectory(files);
        if (BackupFiles.isPosix(files)) {
            Files.setPosixFilePermissions(files, PosixFilePermissions.fromString("rwx------"));
        }
    }

    private boolean tryLock() throws IOException {
        try {
            return lock.tryLock() != null;
        } catch (OverlappingFileLockException heldByThisProcess) {
            return false;
        }
    }

    private UUID previous(String service) {
        BackupManifest previous;
        try {
            previous = BackupManifest.read(directory);
        } catch (IOException e) {
            throw CommandException.unusable(directory + " has a " + BackupManifest.FILE + " that this command cannot"
                    + " read, so it is not replaced. Move it away, or name another directory.");
        }
        if (!previous.service().equals(service)) {
            throw CommandException.unusable(directory + " holds a backup of the service " + previous.service()
                    + ". Name another directory for " + service + ".");
        }
        return previous.id();
    }

    public UUID id() {
        return id;
    }

    /** Creates an empty file for a group's backup, which only its owner can read. */
    Path newFile(String group) throws IOException {
        return Files.move(
                Files.createTempFile(files, "", ".partial"),
                BackupManifest.file(directory, id, group),
                StandardCopyOption.REPLACE_EXISTING);
    }

    /** Moves the directory's backup into a subdirectory unless the new one continues it, and returns that. */
    Optional<Path> keepEarlier(BackupManifest later) throws IOException {
        Path manifest = directory.resolve(BackupManifest.FILE);
        if (!Files.exists(manifest)) {
            return Optional.empty();
        }
        BackupManifest earlier = BackupManifest.read(directory);
        Path earlierFiles = directory.resolve(BackupManifest.FILES_PREFIX + earlier.id());
        Path first =
                BackupManifest.file(directory, id, later.groups().getFirst().group());
        if (!Files.isDirectory(earlierFiles) || EarlierBackup.isContinued(shardsOf(earlier), shardsOf(later), first)) {
            return Optional.empty();
        }
        Path kept = Files.createDirectory(directory.resolve(EarlierBackup.newName()));
        BackupFiles.force(Files.copy(manifest, kept.resolve(BackupManifest.FILE)));
        Files.move(earlierFiles, kept.resolve(earlierFiles.getFileName()));
        BackupFiles.forceDirectory(kept);
        return Optional.of(kept);
    }

    private static List<BackupInfo> shardsOf(BackupManifest manifest) {
        return manifest.groups().subList(0, manifest.groups().size() - 1);
    }

    /** Makes this the directory's backup. Its files must have been fsynced. */
    public void complete(BackupManifest manifest) throws IOException {
        Path partial = files.resolve(BackupManifest.FILE + ".partial");
        Files.writeString(partial, manifest.json().toPrettyString() + "\n");
        BackupFiles.force(partial);
        BackupFiles.forceDirectory(files);
        BackupFiles.forceDirectory(directory);
        Files.move(partial, directory.resolve(BackupManifest.FILE), StandardCopyOption.ATOMIC_MOVE);
        complete = true;
        BackupFiles.forceDirectory(directory);
        deleteAllBut(id);
    }

    /** Deletes replaced and interrupted backups, and nothing that this class has not written. */
    private void deleteAllBut(UUID kept) throws IOException {
        for (Path entry : list(directory)) {
            String name = entry.getFileName().toString();
            if (name.matches(BackupManifest.FILES_PREFIX + "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}")
                    && !name.endsWith(kept.toString())
                    && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                delete(entry);
            }
        }
    }

    private static void delete(Path files) throws IOException {
        for (Path file : list(files)) {
            if (file.getFileName().toString().matches(".*\\.(backup|partial)")) {
                Files.deleteIfExists(file);
            }
        }
        if (list(files).isEmpty()) {
            Files.delete(files);
        }
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.toList();
        }
    }

    /** Discards the new files unless the backup is complete. */
    @Override
    public void close() throws IOException {
        try (lock) {
            if (!complete) {
                delete(files);
            }
        }
    }
}
