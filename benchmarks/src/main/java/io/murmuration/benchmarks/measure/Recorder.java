package io.murmuration.benchmarks.measure;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.zip.DataFormatException;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Records the latencies and failures of one load. Thread-safe. */
public final class Recorder {
    private static final long LONGEST_MICROS = TimeUnit.MINUTES.toMicros(5);
    private static final int DIGITS = 3;

    private final long start = System.nanoTime();
    private final Histogram micros = new ConcurrentHistogram(LONGEST_MICROS, DIGITS);
    private final AtomicLong failures = new AtomicLong();
    private final AtomicLong lastAnswer = new AtomicLong(start);
    private final LongAccumulator gapNanos = new LongAccumulator(Math::max, 0);
    private volatile String failure = "";

    /**
     * The result of a load.
     *
     * @param failures the number of failed requests
     * @param failure the message of the last failure
     * @param seconds the duration of the load
     * @param micros latencies in microseconds
     * @param gap the longest time without a reply, in microseconds
     */
    public record Measured(long failures, String failure, double seconds, Latencies micros, long gap) {
        public long answers() {
            return micros.all().getTotalCount();
        }

        public double perSecond() {
            return answers() / seconds;
        }

        /** Returns a latency percentile in microseconds. */
        public long percentile(double percent) {
            return micros.all().getValueAtPercentile(percent);
        }

        /** Merges this with a concurrent load. The gap is the longer of the two. */
        public Measured and(Measured other) {
            Histogram both = new Histogram(LONGEST_MICROS, DIGITS);
            both.add(micros.all());
            both.add(other.micros.all());
            return new Measured(
                    failures + other.failures,
                    other.failures > 0 ? other.failure : failure,
                    Math.max(seconds, other.seconds),
                    new Latencies(both),
                    Math.max(gap, other.gap));
        }
    }

    /** The whole histogram is serialized, because percentiles from several processes cannot be merged. */
    record Latencies(Histogram all) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Latencies of(byte[] bytes) throws DataFormatException {
            return new Latencies(Histogram.decodeFromCompressedByteBuffer(ByteBuffer.wrap(bytes), LONGEST_MICROS));
        }

        @JsonValue
        byte[] bytes() {
            ByteBuffer bytes = ByteBuffer.allocate(all.getNeededByteBufferCapacity());
            int length = all.encodeIntoCompressedByteBuffer(bytes);
            return Arrays.copyOf(bytes.array(), length);
        }
    }

    /** When the load began, by {@link System#nanoTime}. */
    long start() {
        return start;
    }

    /** Records the reply to a request that was due at this {@link System#nanoTime}. */
    public void answered(long due) {
        long now = System.nanoTime();
        micros.recordValue(Math.min(LONGEST_MICROS, Math.max(0, now - due) / 1_000));
        gapNanos.accumulate(now - lastAnswer.getAndSet(now));
    }

    public void failed(Throwable cause) {
        failures.incrementAndGet();
        failure = String.valueOf(cause.getMessage());
    }

    /** Returns the result. Call it after all requests have completed. */
    public Measured measured() {
        long now = System.nanoTime();
        gapNanos.accumulate(now - lastAnswer.get());
        return new Measured(
                failures.get(), failure, (now - start) / 1e9, new Latencies(micros), gapNanos.get() / 1_000);
    }
}
