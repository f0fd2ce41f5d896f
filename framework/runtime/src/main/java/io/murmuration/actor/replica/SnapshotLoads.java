package io.murmuration.actor.replica;

import java.nio.BufferOverflowException;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.jspecify.annotations.Nullable;
import scala.Option;

/**
 * Runs snapshot loads one at a time, because the store's reply to a failed load does not identify the request. Not
 * thread-safe.
 */
final class SnapshotLoads {
    private final LoadCall call;
    private final Executor whenHeapIsFull;
    private final ArrayDeque<Load> waiting = new ArrayDeque<>();
    private @Nullable Load inFlight;

    /** Asks the store for the newest snapshot of a range. */
    @FunctionalInterface
    interface LoadCall {
        void load(long minIndex, long maxIndex);
    }

    private record Load(
            long minIndex, long maxIndex, Consumer<@Nullable SelectedSnapshot> found, Consumer<Throwable> failed) {}

    /** {@code whenHeapIsFull} runs the retry of a load later, on the same thread. */
    SnapshotLoads(LoadCall call, Executor whenHeapIsFull) {
        this.whenHeapIsFull = whenHeapIsFull;
        this.call = call;
    }

    /** Loads the newest snapshot in a range. Some stores ignore the lower bound. */
    void newest(long minIndex, long maxIndex, Consumer<@Nullable SelectedSnapshot> found, Consumer<Throwable> failed) {
        waiting.add(new Load(minIndex, maxIndex, found, failed));
        next();
    }

    /** A snapshot that finds no room in the heap is intact, so its load is repeated and does not fail. */
    void exactly(long index, Consumer<@Nullable SelectedSnapshot> found, LongConsumer failed) {
        waiting.add(new Load(index, index, found, cause -> {
            if (isHeapFull(cause)) {
                whenHeapIsFull.execute(() -> exactly(index, found, failed));
            } else {
                failed.accept(index);
            }
        }));
        next();
    }

    /** The embedded store reports a full heap like this. */
    static boolean isHeapFull(Throwable failure) {
        return failure.getCause() instanceof BufferOverflowException;
    }

    void found(Option<SelectedSnapshot> snapshot) {
        Load load = ended();
        if (load != null) {
            load.found().accept(snapshot.isEmpty() ? null : snapshot.get());
        }
        next();
    }

    void failed(Throwable cause) {
        Load load = ended();
        if (load != null) {
            load.failed().accept(cause);
        }
        next();
    }

    private @Nullable Load ended() {
        Load load = inFlight;
        inFlight = null;
        return load;
    }

    private void next() {
        if (inFlight == null) {
            Load load = waiting.poll();
            inFlight = load;
            if (load != null) {
                call.load(load.minIndex(), load.maxIndex());
            }
        }
    }
}
