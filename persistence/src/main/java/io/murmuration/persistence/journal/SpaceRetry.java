package io.murmuration.persistence.journal;

import io.murmuration.persistence.disk.Disk;
import io.murmuration.persistence.disk.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repeats a change that found no disk space, so that a full volume acts like a stalled disk. Thread-safe.
 *
 * <p>A change never includes an fsync, whose failure is final. It includes all writes to its file since the previous
 * fsync, because a network file system may report the loss of one write as the failure of a later one.
 */
final class SpaceRetry {
    private static final Logger LOG = LoggerFactory.getLogger(SpaceRetry.class);
    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long PAUSE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Disk disk;
    private final Path folder;
    private volatile boolean enabled;
    private volatile boolean closed;
    private volatile @Nullable Long lastWaitNanos;

    @FunctionalInterface
    interface Change {
        void run() throws IOException;
    }

    @FunctionalInterface
    interface Call<T> {
        T run() throws IOException;
    }

    /** The journal was closed while it had no space. Its files are as after a crash. */
    static final class Abandoned extends IOException {
        private static final long serialVersionUID = 1L;

        Abandoned(IOException cause) {
            super("The journal was closed while its disk was full; free some space, and start the node again.", cause);
        }
    }

    SpaceRetry(Disk disk, Path folder) {
        this.disk = disk;
        this.folder = folder;
    }

    void enable() {
        enabled = true;
    }

    void close() {
        closed = true;
    }

    boolean hasWaitedWithin(Duration period) {
        Long last = lastWaitNanos;
        return last != null && System.nanoTime() - last < period.toNanos();
    }

    void run(Change change) throws IOException {
        boolean _ = call(() -> {
            change.run();
            return true;
        });
    }

    <T> T call(Call<T> change) throws IOException {
        long pause = 0;
        long untilWarning = 0;
        while (true) {
            try {
                T result = change.run();
                if (pause > 0) {
                    LOG.info("[journal] has disk space again directory={}", folder);
                }
                return result;
            } catch (IOException e) {
                if (!enabled || !DiskSpace.explains(disk, folder, e)) {
                    throw e;
                }
                if (closed) {
                    throw new Abandoned(e);
                }
                if (untilWarning <= 0) {
                    untilWarning = WARNING_NANOS;
                    LOG.warn(
                            "[journal] waits for disk space ({}; remove other files or enlarge the volume, and do not"
                                    + " delete files in the data directory) directory={}",
                            e.getMessage(),
                            folder);
                }
            }
            lastWaitNanos = System.nanoTime();
            pause = Math.min(PAUSE_NANOS_MAX, Math.max(PAUSE_NANOS_MIN, 2 * pause));
            untilWarning -= pause;
            LockSupport.parkNanos(pause);
        }
    }
}
