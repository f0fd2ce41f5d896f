package io.murmuration.actor.group;

import io.murmuration.persistence.directory.Storage;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A temporary copy of a data directory, which is deleted when it is closed. */
record DirectoryCopy(Path path) implements AutoCloseable {
    static DirectoryCopy of(Path original) throws IOException {
        DirectoryCopy copy = new DirectoryCopy(Files.createTempDirectory("murmuration-replay-"));
        // Closing any stream of that file would release the lock that this process holds on it.
        Path lock = original.resolve(Storage.LOCK_FILE);
        try (Stream<Path> all = Files.walk(original, FileVisitOption.FOLLOW_LINKS)) {
            for (Path each : all.toList()) {
                Path target = copy.path.resolve(original.relativize(each).toString());
                if (Files.isDirectory(each)) {
                    Files.createDirectories(target);
                } else if (!each.equals(lock)) {
                    // As a stream, so that the copy of a read-only file is writable.
                    try (InputStream content = Files.newInputStream(each)) {
                        Files.copy(content, target);
                    }
                }
            }
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
        return copy;
    }

    boolean hasNameEnding(String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            return all.anyMatch(each -> each.toString().endsWith(suffix));
        }
    }

    @Override
    public void close() throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(each);
            }
        }
    }
}
