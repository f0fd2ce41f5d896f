package io.murmuration.core.wait;

/**
 * The settings of one group's waiters on a node.
 *
 * @param tNanos the election timeout
 * @param waitersMax the node's limit, which {@link Port#admit} enforces
 * @param bytesMax the size of the distinct queries and their answers above which one that is new or grows is refused
 */
public record WaitSettings(String group, long tNanos, int waitersMax, long bytesMax) {
    /** How long a source of answers is trusted without a linearizable read. */
    public long checkNanos() {
        return 6 * tNanos;
    }

    /** How long a linearizable read may take before this node's replica counts as cut off or stalled. */
    public long overdueNanos() {
        return 2 * tNanos;
    }

    /** The longest pause that one charge causes, so that a GC pause during a sweep delays waiters only briefly. */
    public long pauseMaxNanos() {
        return tNanos / 2;
    }

    long requestNanos() {
        return 10 * tNanos;
    }

    long retryNanos() {
        return tNanos / 5;
    }
}
