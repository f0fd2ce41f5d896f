package io.murmuration.examples.wallets.demo;

import io.murmuration.examples.support.Attempts;
import io.murmuration.examples.support.Progress;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits for the demo's steps, and prints their progress and duration. Not thread-safe. */
final class Steps {
    private static final long POLL_MILLIS = 100;
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Progress output = new Progress(7, Locale.ROOT);
    private final Duration timeout;
    private Runnable healthCheck = () -> {};

    /** The timeout applies to each step. */
    Steps(Duration timeout) {
        this.timeout = timeout;
    }

    Duration timeout() {
        return timeout;
    }

    /** Sets a check that throws to end any step, so that a crash is not reported as a timeout. */
    void checking(Runnable check) {
        healthCheck = check;
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
    void say(String format, Object... values) {
        output.say(String.format(Locale.ROOT, format, values));
    }

    /** Returns the seconds until the work has succeeded. */
    double await(String step, CompletableFuture<?> work, Supplier<String> progress) {
        double seconds = until(step, work::isDone, progress);
        work.join();
        return seconds;
    }

    /** Returns the seconds until the condition held. */
    double until(String step, BooleanSupplier done, Supplier<String> progress) {
        long start = System.nanoTime();
        long reported = start;
        while (!done.getAsBoolean()) {
            healthCheck.run();
            if (System.nanoTime() - start > timeout.toNanos()) {
                throw new IllegalStateException(
                        step + " did not end within " + timeout.toSeconds() + " s: " + progress.get());
            } else if (System.nanoTime() - reported > REPORT_NANOS) {
                reported = System.nanoTime();
                say("  %s: %s", step, progress.get());
            }
            Attempts.sleep(POLL_MILLIS);
        }
        return secondsSince(start);
    }

    static CompletableFuture<Void> inBackground(Runnable work) {
        return CompletableFuture.runAsync(work, task -> {
            Thread thread = new Thread(task, "demo");
            thread.setDaemon(true);
            thread.start();
        });
    }

    private static double secondsSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e9;
    }
}
