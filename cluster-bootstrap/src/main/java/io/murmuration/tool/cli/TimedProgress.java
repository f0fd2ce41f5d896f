package io.murmuration.tool.cli;

import java.time.Duration;
import java.util.function.Consumer;

/** Passes on a line of progress at most every five seconds. Not thread-safe. */
public final class TimedProgress implements Consumer<String> {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Consumer<String> lines;
    private long printedAt = System.nanoTime();

    public TimedProgress(Consumer<String> lines) {
        this.lines = lines;
    }

    /** Whether the next line would be printed. */
    public boolean isDue() {
        return System.nanoTime() - printedAt >= INTERVAL.toNanos();
    }

    @Override
    public void accept(String line) {
        if (isDue()) {
            printedAt = System.nanoTime();
            lines.accept(line);
        }
    }
}
