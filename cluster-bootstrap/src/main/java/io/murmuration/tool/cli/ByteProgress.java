package io.murmuration.tool.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Prints how far a command has read, at most every five seconds across all its files. Not thread-safe. */
public final class ByteProgress {

    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final Consumer<String> lines;
    private final LongSupplier nanos;
    private long printedAt;

    public ByteProgress(Consumer<String> lines) {
        this(lines, System::nanoTime);
    }

    ByteProgress(Consumer<String> lines, LongSupplier nanos) {
        this.lines = lines;
        this.nanos = nanos;
        this.printedAt = nanos.getAsLong();
    }

    /** Returns a stream that passes bytes on to {@code out}, and counts them in lines that begin with {@code task}. */
    public OutputStream counting(String task, long total, OutputStream out) {
        return new OutputStream() {
            private long done;

            @Override
            public void write(int octet) throws IOException {
                write(new byte[] {(byte) octet}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                out.write(bytes, offset, length);
                done += length;
                long now = nanos.getAsLong();
                if (now - printedAt >= INTERVAL.toNanos()) {
                    printedAt = now;
                    lines.accept(String.format(Locale.ROOT, "%s: %,d of %,d bytes.", task, done, total));
                }
            }
        };
    }
}
