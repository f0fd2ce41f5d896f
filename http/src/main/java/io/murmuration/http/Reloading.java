package io.murmuration.http;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A value from small local files. The first use after a second reads them again. Thread-safe. */
final class Reloading<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reloading.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int BYTES_MAX = 1024 * 1024;

    private final Supplier<T> load;
    private final UnaryOperator<T> fallback;
    private final String consequence;
    private volatile long loadedNanos = System.nanoTime();
    private volatile T value;
    private String reported = "";

    /**
     * @param load throws an IllegalArgumentException if the files are invalid, which the first time reaches the caller
     * @param fallback gives the value while they are invalid, from the previous one
     * @param consequence describes that for the log
     */
    Reloading(Supplier<T> load, UnaryOperator<T> fallback, String consequence) {
        this.load = load;
        this.fallback = fallback;
        this.consequence = consequence;
        this.value = load.get();
    }

    T get() {
        long loaded = loadedNanos;
        long now = System.nanoTime();
        if (now - loaded >= INTERVAL_NANOS) {
            reload(loaded);
        }
        return value;
    }

    /** Concurrent users wait for it, so that none gets a value from before a long idle time. */
    private synchronized void reload(long loaded) {
        if (loadedNanos != loaded) {
            return;
        }
        try {
            value = load.get();
            reported = "";
        } catch (IllegalArgumentException invalid) {
            value = fallback.apply(value);
            String problem = String.valueOf(invalid.getMessage());
            if (!problem.equals(reported)) {
                LOG.warn("{} {}", problem, consequence);
            }
            reported = problem;
        }
        loadedNanos = System.nanoTime();
    }

    /** Reads the file that a key of {@code murmuration.http} names. */
    static byte[] read(Path file, String key) {
        if (!Files.isRegularFile(file)) {
            throw invalid(file, key, "it is not an existing, regular file");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw invalid(file, key, "it exceeds " + BYTES_MAX + " bytes");
            }
            return bytes;
        } catch (IOException unreadable) {
            throw invalid(file, key, "it cannot be read (" + unreadable + ")");
        }
    }

    static IllegalArgumentException invalid(Path file, String key, String problem) {
        return new IllegalArgumentException(
                "The file " + file + " (murmuration.http." + key + ") is not valid: " + problem + ". Correct it.");
    }
}
