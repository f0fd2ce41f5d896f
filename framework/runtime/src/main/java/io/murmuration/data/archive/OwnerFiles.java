package io.murmuration.data.archive;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Creates and deletes an archive's files and directories, which only their owner may read. */
final class OwnerFiles {
    private OwnerFiles() {}

    /** Creates a directory durably. */
    static Path createDirectory(Path directory) throws IOException {
        Files.createDirectory(directory, permissions(directory, "rwx------"));
        SegmentWriter.forceDirectory(
                Objects.requireNonNull(directory.toAbsolutePath().getParent()));
        return directory;
    }

    static FileAttribute<?>[] permissions(Path path, String posix) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(posix))}
                : new FileAttribute<?>[0];
    }

    /** Sorted by name. */
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }

    /** Deletes a base or a timeline without its bases. A file that no archiver has written stays, in its directory. */
    static void deleteDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        for (Path file : list(directory)) {
            if (file.getFileName().toString().matches(".*\\.(backup|segment|epochs|partial)")) {
                Files.deleteIfExists(file);
            }
        }
        if (list(directory).isEmpty()) {
            Files.deleteIfExists(directory);
        }
    }
}
