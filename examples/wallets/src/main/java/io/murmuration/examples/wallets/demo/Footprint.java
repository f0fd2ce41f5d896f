package io.murmuration.examples.wallets.demo;

import io.murmuration.testkit.jvm.JvmNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Measures a running node from outside. */
final class Footprint {
    private Footprint() {}

    static String of(JvmNode node) {
        return "%s had a peak of %s resident, and has %d MB of table files"
                .formatted(node.name(), peakResident(node), tableBytes(node) / 1_000_000);
    }

    private static String peakResident(JvmNode node) {
        try {
            for (String line :
                    Files.readAllLines(Path.of("/proc/" + node.handle().pid() + "/status"))) {
                if (line.startsWith("VmHWM:")) {
                    return Long.parseLong(line.replaceAll("\\D", "")) * 1_024 / 1_000_000 + " MB";
                }
            }
        } catch (IOException notLinux) {
            // Other systems report no peak.
        }
        return "an unknown size";
    }

    /** Counts a file once, although a table and its checkpoints have hard links to it. */
    static long tableBytes(JvmNode node) {
        Map<Object, Long> sizes = new HashMap<>();
        try {
            Files.walkFileTree(node.folder().resolve("tables"), new SimpleFileVisitor<>() {
                @Override
                public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                    sizes.put(Objects.requireNonNullElse(attributes.fileKey(), file), attributes.size());
                    return FileVisitResult.CONTINUE;
                }

                @Override
                public FileVisitResult visitFileFailed(Path deletedMeanwhile, IOException failure) {
                    return FileVisitResult.CONTINUE;
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return sizes.values().stream().mapToLong(Long::longValue).sum();
    }
}
