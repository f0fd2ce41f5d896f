package io.murmuration.testkit.sim;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** Runs many seeds of one cluster in parallel. The runs share no mutable state. */
final class SeedRunner {
    /** The search stops after this many violations, which are enough to diagnose a problem. */
    private static final int VIOLATIONS_MAX = 3;

    private final LongFunction<Report> simulation;
    private final int threads;
    private final List<Violation> violations = new CopyOnWriteArrayList<>();

    SeedRunner(LongFunction<Report> simulation, int threads) {
        this.simulation = simulation;
        this.threads = threads;
    }

    /**
     * The totals of many runs.
     *
     * @param seeds the number of seeds that passed
     * @param total the sum of their reports
     * @param took the wall-clock time
     */
    record Sum(long seeds, Report total, Duration took) {
        private static final Sum NOTHING = new Sum(0, Report.NOTHING, Duration.ZERO);

        Sum plus(Sum other) {
            return new Sum(seeds + other.seeds, total.plus(other.total), took);
        }

        @Override
        public String toString() {
            double seconds = Math.max(1, took.toMillis()) / 1e3;
            return String.format(
                    Locale.ROOT,
                    "%,d seeds with %,d groups passed in %,.1f s: %,d steps (%,.0f per second), %,d s simulated"
                            + " (%,.0f times real time), %,d faults besides single messages, %,d terms with a leader,"
                            + " %,d quiescent periods, %,d of them ended by an unreachable node; calls: %,d answered,"
                            + " %,d refused, %,d of unknown outcome%n%s",
                    seeds,
                    total.groups(),
                    seconds,
                    total.steps(),
                    total.steps() / seconds,
                    total.simulated().toSeconds(),
                    total.simulated().toMillis() / 1e3 / seconds,
                    total.faults(),
                    total.leaders(),
                    total.quiescences(),
                    total.peerTimeouts(),
                    total.answered(),
                    total.failed(),
                    total.unknown(),
                    total.coverage());
        }
    }

    /** Runs the seeds of an inclusive range, and stops early at {@link #VIOLATIONS_MAX} violations. */
    Sum run(long from, long to) throws InterruptedException {
        long began = System.nanoTime();
        AtomicLong next = new AtomicLong(from);
        ExecutorService workers = Executors.newFixedThreadPool(threads);
        try {
            Sum all = Sum.NOTHING;
            Callable<Sum> share = () -> runFrom(next, to);
            for (Future<Sum> worker : workers.invokeAll(Collections.nCopies(threads, share))) {
                all = all.plus(worker.get());
            }
            return new Sum(all.seeds(), all.total(), Duration.ofNanos(System.nanoTime() - began));
        } catch (ExecutionException broken) {
            throw new IllegalStateException(
                    "The simulator itself failed, so the run says nothing about the group.", broken.getCause());
        } finally {
            workers.shutdownNow();
        }
    }

    private Sum runFrom(AtomicLong next, long to) {
        Sum sum = Sum.NOTHING;
        long seed = next.getAndIncrement();
        while (seed <= to && violations.size() < VIOLATIONS_MAX) {
            sum = run(seed, sum);
            seed = next.getAndIncrement();
        }
        return sum;
    }

    private Sum run(long seed, Sum before) {
        try {
            return before.plus(new Sum(1, simulation.apply(seed), Duration.ZERO));
        } catch (Violation violation) {
            violations.add(violation);
            return before;
        }
    }

    List<Violation> violations() {
        return violations;
    }
}
