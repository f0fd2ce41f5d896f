package io.murmuration.actor.memory;

/**
 * Tells the busy replicas of a node from the idle ones, by their parts of the recent writes. It needs no clock, because
 * all counts are halved whenever their sum exceeds a window. Thread-safe.
 */
public final class RecentWrites {
    private final long windowBytes;
    private double total;
    private long halvings;

    public RecentWrites(long windowBytes) {
        this.windowBytes = Math.max(1, windowBytes);
    }

    /** The writes of one replica. */
    public final class Writer {
        private double bytes;
        private long halvingsSeen;

        public void wrote(long added) {
            synchronized (RecentWrites.this) {
                bytes = recent() + added;
                halvingsSeen = halvings;
                total += added;
                while (total > windowBytes) {
                    total /= 2;
                    halvings++;
                }
            }
        }

        /** The fractions of all writers add up to at most 1. */
        public double fraction() {
            synchronized (RecentWrites.this) {
                return total == 0 ? 0 : recent() / total;
            }
        }

        private double recent() {
            return Math.scalb(bytes, (int) -Math.min(Long.SIZE, halvings - halvingsSeen));
        }
    }
}
