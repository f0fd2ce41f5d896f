package io.murmuration.examples.support;

import io.murmuration.NotAppliedException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Paces the attempts at one request or condition, until a timeout that starts with this object. */
public final class Attempts {
    private static final long PAUSE_MILLIS = 100;

    private final long startNanos = System.nanoTime();
    private final Duration timeout;

    public Attempts(Duration timeout) {
        this.timeout = timeout;
    }

    /** Pauses, and returns whether there is time for another attempt. */
    public boolean awaitNext() {
        sleep(PAUSE_MILLIS);
        return System.nanoTime() - startNanos < timeout.toNanos();
    }

    /** {@return whether the request had no effect, and a later attempt may succeed} */
    public static boolean isTransientRefusal(@Nullable Throwable failure) {
        return failure instanceof NotAppliedException.Overloaded
                || failure instanceof NotAppliedException.NoLeader
                || failure instanceof NotAppliedException.SessionEnded;
    }

    public static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("The demo was interrupted.", e);
        }
    }
}
