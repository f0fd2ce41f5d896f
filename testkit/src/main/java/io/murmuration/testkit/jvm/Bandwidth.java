package io.murmuration.testkit.jvm;

/** Lets the connections in one direction of a slow link take turns. Not thread-safe. */
final class Bandwidth {
    private static final int TURNS_PER_SECOND = 50;

    private final long bytesPerSecond;
    private long freeAt = System.nanoTime();

    Bandwidth(long bytesPerSecond) {
        this.bytesPerSecond = bytesPerSecond;
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    /** How many of the waiting bytes a connection sends in one turn. */
    int turn(int waiting) {
        return (int) Math.min(waiting, Math.max(1, bytesPerSecond / TURNS_PER_SECOND));
    }

    /** Occupies the link, and returns when the bytes have crossed it. */
    long transmit(int bytes, long now) {
        freeAt = (freeAt - now > 0 ? freeAt : now) + bytes * 1_000_000_000L / bytesPerSecond;
        return freeAt;
    }
}
