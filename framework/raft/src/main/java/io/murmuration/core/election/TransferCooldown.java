package io.murmuration.core.election;

/**
 * Limits this node to one automatic leadership transfer per 10 T, whatever the cause and across terms. Transfers that
 * an operator requests are exempt. Not thread-safe.
 */
final class TransferCooldown {
    /** In election timeouts. */
    static final int TIMEOUTS = 10;

    private boolean ever;
    private long until;

    void begin(long nanos, long now) {
        ever = true;
        until = now + nanos;
    }

    boolean lasts(long now) {
        return ever && now - until < 0;
    }
}
