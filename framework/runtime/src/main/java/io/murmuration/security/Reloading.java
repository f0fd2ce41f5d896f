package io.murmuration.security;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A value from small local files. The first use after an interval reads them again. Thread-safe. */
public final class Reloading<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Reloading.class);

    /** The value to use, and what is wrong with the files, if anything. */
    public record Loaded<T>(T value, @Nullable String problem) {}

    private final long intervalNanos;
    private final Supplier<Loaded<T>> load;
    private final String consequence;
    private volatile long loadedNanos = System.nanoTime();
    private volatile Loaded<T> current;

    /** Throws an IllegalArgumentException if there is a problem now. A later one is logged with its consequence. */
    public Reloading(Duration interval, Supplier<Loaded<T>> load, String consequence) {
        this.intervalNanos = interval.toNanos();
        this.load = load;
        this.consequence = consequence;
        this.current = load.get();
        if (current.problem() != null) {
            throw new IllegalArgumentException(current.problem());
        }
    }

    public T get() {
        if (isDue()) {
            reload();
        }
        return current.value();
    }

    private boolean isDue() {
        long loaded = loadedNanos;
        return System.nanoTime() - loaded >= intervalNanos;
    }

    /** Concurrent users wait for it, so that none gets a value from before a long idle time. */
    private synchronized void reload() {
        if (!isDue()) {
            return;
        }
        Loaded<T> next = load.get();
        if (next.problem() != null && !next.problem().equals(current.problem())) {
            LOG.warn("{} {}", next.problem(), consequence);
        }
        current = next;
        loadedNanos = System.nanoTime();
    }
}
