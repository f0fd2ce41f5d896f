package io.murmuration.actor.driver;

import java.util.ArrayDeque;

/**
 * Runs jobs in the background, one at a time and in order. An exception from a job is thrown on the driver's thread,
 * and so stops the replica. The owner bounds the number of jobs. Not thread-safe.
 */
public final class SerialJobs {
    /** Slow work, which returns what to do next on the driver's thread. */
    @FunctionalInterface
    public interface Job {
        Runnable run();
    }

    /** Runs a job on another thread, and its continuation later on the driver's, unless the replica has stopped. */
    @FunctionalInterface
    public interface Background {
        void start(Job job);
    }

    private final Background background;

    /** The first is running. */
    private final ArrayDeque<Job> jobs = new ArrayDeque<>();

    SerialJobs(Background background) {
        this.background = background;
    }

    void add(Job job) {
        jobs.add(job);
        if (jobs.size() == 1) {
            start(job);
        }
    }

    void addAction(Runnable action) {
        add(() -> {
            action.run();
            return () -> {};
        });
    }

    private void start(Job job) {
        background.start(() -> {
            try {
                Runnable continuation = job.run();
                return () -> ended(continuation);
            } catch (RuntimeException failure) {
                return () -> {
                    throw failure;
                };
            }
        });
    }

    private void ended(Runnable continuation) {
        jobs.remove();
        if (!jobs.isEmpty()) {
            start(jobs.element());
        }
        continuation.run();
    }

    boolean isIdle() {
        return jobs.isEmpty();
    }
}
