package io.murmuration.spring;

import io.murmuration.bootstrap.MurmurationNode;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the JVM a failure's exit code if it would end only because a failed node's threads have. Without a web server
 * those are the last ones, and the code would be 0. It never ends a JVM in which another thread still runs.
 * Thread-safe.
 */
final class FailureExit {
    private static final String THREAD = "murmuration-failure-exit";
    private static final long POLL_MILLIS = 500;

    /** A node reports its failure just after it has terminated. */
    private static final long REPORT_SECONDS_MAX = 2;

    private static final Logger LOG = LoggerFactory.getLogger(FailureExit.class);

    private final CountDownLatch failed = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Starts the thread now, because the JVM could end before the failure is reported. */
    void watch(Future<?> terminated) {
        Thread thread = new Thread(() -> exitIfLast(terminated), THREAD);
        thread.setDaemon(false);
        thread.start();
    }

    void fail() {
        failed.countDown();
    }

    boolean hasFailed() {
        return failed.getCount() == 0;
    }

    /** An application that closes its context decides the exit code itself. */
    void close() {
        closed.countDown();
    }

    private void exitIfLast(Future<?> terminated) {
        try {
            do {
                if (closed.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
                    return;
                }
            } while (!terminated.isDone() || hasOtherThreads());
            if (failed.await(REPORT_SECONDS_MAX, TimeUnit.SECONDS)) {
                LOG.error("The node has failed, and nothing else runs; exiting with code {}.", MurmurationNode.FAILED);
                Runtime.getRuntime().exit(MurmurationNode.FAILED);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** DestroyJavaVM is what remains of the main thread. It waits for all others. */
    private static boolean hasOtherThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon())
                .map(Thread::getName)
                .anyMatch(name -> !name.equals(THREAD) && !name.equals("DestroyJavaVM"));
    }
}
