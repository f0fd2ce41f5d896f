package io.murmuration.http;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Estimates how many bytes of strict responses wait for their callers. Pekko HTTP does not report when it has sent one,
 * so a body counts as unread if it has survived a garbage collection. Not thread-safe.
 */
final class StrictBodies {

    /** Pekko HTTP's default idle timeout. An older body is probably garbage in the old generation. */
    private static final long AGE_MAX_NANOS = 60_000_000_000L;

    private record Body(WeakReference<byte[]> bytes, int size, long createdAt) {}

    private final LongSupplier clock;
    private final List<Body> bodies = new ArrayList<>();
    private WeakReference<Object> garbage = new WeakReference<>(new Object());
    private long unreadBytes;

    StrictBodies(LongSupplier clock) {
        this.clock = clock;
    }

    long unreadBytes() {
        return unreadBytes;
    }

    /** Tracks a body, or returns false if the unread ones exceed the limit. */
    boolean admit(byte[] body, long bytesMax) {
        long now = clock.getAsLong();
        if (garbage.refersTo(null)) {
            garbage = new WeakReference<>(new Object());
            bodies.removeIf(each -> each.bytes().refersTo(null) || now - each.createdAt() > AGE_MAX_NANOS);
            unreadBytes = bodies.stream().mapToLong(Body::size).sum();
        }
        if (unreadBytes > bytesMax) {
            return false;
        }
        bodies.add(new Body(new WeakReference<>(body), body.length, now));
        return true;
    }
}
