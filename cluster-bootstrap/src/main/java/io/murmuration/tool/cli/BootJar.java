package io.murmuration.tool.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Unpacks a Spring Boot jar, whose nested jars no class loader of the JDK can read. The JVM deletes the files when it
 * exits, also after SIGINT or SIGTERM.
 */
final class BootJar {
    private static final String CLASSES = "BOOT-INF/classes/";
    private static final String LIBRARIES = "BOOT-INF/lib/";

    private BootJar() {}

    /** Returns the class path inside a file, in the order of Spring's launcher. It is empty for an ordinary jar. */
    static List<Path> unpack(Path file) throws IOException {
        try (ZipFile jar = new ZipFile(file.toFile())) {
            if (jar.stream().noneMatch(BootJar::isOnClassPath)) {
                return List.of();
            }
            try {
                return unpack(jar);
            } catch (IOException failed) {
                throw CommandException.unusable(
                        file + " cannot be unpacked into " + System.getProperty("java.io.tmpdir") + " (" + failed
                                + "). Check the jar, or set java.io.tmpdir to a directory with room for it.");
            }
        }
    }

    private static List<Path> unpack(ZipFile jar) throws IOException {
        Path root = Files.createTempDirectory("murmuration-classes-").toRealPath();
        root.toFile().deleteOnExit();
        List<Path> classPath = new ArrayList<>(List.of(root.resolve(CLASSES)));
        for (ZipEntry entry : Collections.list(jar.entries())) {
            if (!isOnClassPath(entry)) {
                continue;
            }
            Path target = root.resolve(entry.getName()).normalize();
            if (!target.startsWith(root)) {
                throw new IOException("The entry " + entry.getName() + " is outside the jar");
            }
            prepare(target);
            try (InputStream content = jar.getInputStream(entry)) {
                Files.copy(content, target);
            }
            if (entry.getName().startsWith(LIBRARIES)) {
                classPath.add(target);
            }
        }
        return classPath;
    }

    private static boolean isOnClassPath(ZipEntry entry) {
        return !entry.isDirectory()
                && (entry.getName().startsWith(CLASSES) || entry.getName().startsWith(LIBRARIES));
    }

    /** Creates the directories above a path. The JVM deletes in reverse order, so they are registered first. */
    private static void prepare(Path path) throws IOException {
        Path parent = Objects.requireNonNull(path.getParent());
        if (!Files.exists(parent)) {
            prepare(parent);
            Files.createDirectory(parent);
        }
        path.toFile().deleteOnExit();
    }
}
