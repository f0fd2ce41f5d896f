package io.murmuration.bootstrap;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a node's JVM exit within 10 s of SIGTERM, even if the shutdown hangs. Each phase of a graceful shutdown has a
 * timeout, but their sum does not, and an application may add its own tasks. Durable data is unaffected.
 */
final class ExitDeadline {
    static final Duration LIMIT = Duration.ofMillis(9_500);

    /** The exit code of a process terminated by SIGTERM. */
    private static final int TERMINATED = 143;

    /** How long to wait for the final log message. */
    private static final long LOG_MILLIS_MAX = 200;

    private static final Logger LOG = LoggerFactory.getLogger(ExitDeadline.class);
    private static final AtomicBoolean INSTALLED = new AtomicBoolean();

    private ExitDeadline() {}

    /** Installs the deadline, once for all nodes of this JVM. */
    static void install() {
        if (INSTALLED.compareAndSet(false, true)) {
            Runtime.getRuntime().addShutdownHook(new Thread(ExitDeadline::begin, "murmuration-exit-deadline"));
        }
    }

    private static void begin() {
        Thread watchdog = new Thread(ExitDeadline::haltAtDeadline, "murmuration-exit-watchdog");
        // The JVM waits for its hooks but not for this thread, so a graceful shutdown is not delayed.
        watchdog.setDaemon(true);
        watchdog.start();
    }

    private static void haltAtDeadline() {
        long end = System.nanoTime() + LIMIT.toNanos();
        for (long left = LIMIT.toNanos(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
        halt(
                TERMINATED,
                () -> LOG.warn(
                        "The graceful shutdown did not finish within {} ms; halting the JVM.", LIMIT.toMillis()));
    }

    /**
     * Halts the JVM, even if logging blocks, as it does on a pipe whose reader has stalled.
     *
     * @param code the exit code
     * @param logReason logs the reason
     */
    static void halt(int code, Runnable logReason) {
        try {
            Thread logging = new Thread(logReason, "murmuration-last-words");
            logging.setDaemon(true);
            logging.start();
            logging.join(LOG_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            Runtime.getRuntime().halt(code);
        }
    }
}
