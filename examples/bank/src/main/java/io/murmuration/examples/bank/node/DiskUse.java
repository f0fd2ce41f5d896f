package io.murmuration.examples.bank.node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** Measures the disk usage of a directory, at most once every two seconds. Thread-safe. */
final class DiskUse implements LongSupplier {
    private static final long FRESH_NANOS = 2_000_000_000L;

    private final Path directory;
    private long bytes;
    private long measuredAt = System.nanoTime() - FRESH_NANOS;

    DiskUse(Path directory) {
        this.directory = directory;
    }

    @Override
    public synchronized long getAsLong() {
        long now = System.nanoTime();
        if (now - measuredAt >= FRESH_NANOS) {
            bytes = measure();
            measuredAt = now;
        }
        return bytes;
    }

    private long measure() {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.mapToLong(DiskUse::size).sum();
        } catch (IOException | UncheckedIOException gone) {
            return bytes;
        }
    }

    private static long size(Path file) {
        try {
            return Files.isRegularFile(file) ? Files.size(file) : 0;
        } catch (IOException gone) {
            return 0;
        }
    }
}
