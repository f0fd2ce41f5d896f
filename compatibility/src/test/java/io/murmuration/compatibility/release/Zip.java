package io.murmuration.compatibility.release;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/** Copies directory trees into and out of zip files. */
final class Zip {
    private Zip() {}

    static void extract(Path zip, Path directory) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(zip)) {
            copy(files.getPath("/"), directory);
        }
    }

    static void create(Path directory, Path zip) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(zip, Map.of("create", "true"))) {
            copy(directory, files.getPath("/"));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(file, target);
                }
            }
        }
    }
}
