package io.murmuration.actor.metrics;

import io.murmuration.actor.dispatch.PendingResult;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/** Counts and times the commands of one group, in addition to the node's metrics. Thread-safe. */
public final class CommandTally implements RequestObserver {
    /** Six buckets per decade, from 100 microseconds to 70 s. */
    private static final long[] BOUNDS_MICROS = LongStream.iterate(10, unit -> unit <= 1_000_000, unit -> unit * 10)
            .flatMap(unit -> LongStream.of(10, 15, 20, 30, 50, 70).map(step -> step * unit))
            .toArray();

    /**
     * The totals so far.
     *
     * @param completed the commands that returned a reply
     * @param failed all other commands
     * @param latencyBoundsMicros the inclusive upper bound of each bucket but the last
     * @param latencyCounts the commands in each bucket, without those that were refused at once
     */
    public record Counts(long completed, long failed, List<Long> latencyBoundsMicros, List<Long> latencyCounts) {}

    private final RequestRecorder node;
    private final LongAdder completed = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final AtomicLongArray buckets = new AtomicLongArray(BOUNDS_MICROS.length + 1);

    CommandTally(RequestRecorder node) {
        this.node = node;
    }

    @Override
    public void observe(PendingResult result, long askedAt) {
        PendingResult.Observer metrics = node.observer(askedAt);
        result.observeWith(failure -> {
            if (metrics != null) {
                metrics.completed(failure);
            }
            record(failure, System.nanoTime() - askedAt);
        });
    }

    @Override
    public void refused(Throwable failure) {
        node.refused(failure);
        failed.increment();
    }

    void record(@Nullable Throwable failure, long nanos) {
        LongAdder counter = failure == null ? completed : failed;
        counter.increment();
        if (!RequestOutcome.of(failure).isRefusal()) {
            int found = Arrays.binarySearch(BOUNDS_MICROS, nanos / 1_000);
            buckets.incrementAndGet(found < 0 ? -found - 1 : found);
        }
    }

    Counts counts() {
        return new Counts(
                completed.sum(),
                failed.sum(),
                LongStream.of(BOUNDS_MICROS).boxed().toList(),
                IntStream.range(0, buckets.length()).mapToObj(buckets::get).toList());
    }
}
