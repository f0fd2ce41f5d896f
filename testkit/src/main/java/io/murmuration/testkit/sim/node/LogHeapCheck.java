package io.murmuration.testkit.sim.node;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.stream.LongStream;

/** Checks {@link Invariant#LOG_BOUNDED} after a step of a Log. */
final class LogHeapCheck {
    /** A log may keep this much however small its share is. */
    private static final long SHARE_MIN = 2 << 10;

    private static final int READERS_MAX = 5;

    private LogHeapCheck() {}

    static void check(SimNode node, ReplicatedLog log) {
        long configured = node.environment().limits().logBytesMax();
        long share = Math.max(SHARE_MIN, Math.min(configured, log.bytesMax()));
        if (log.bytes() <= share) {
            return;
        }
        long settled = Math.max(log.evictedTo(), Math.min(log.commit(), log.durable()));
        require(node, "committed, durable entries", size(log, log.evictedTo(), settled), share);
        // One entry may exceed a tiny share, so reads count against the configured limit. Spare arrays double the rest.
        long allowed = configured + 2 * size(log, settled, log.last().index());
        require(node, "its log", log.bytes(), log.bytes() <= allowed ? allowed : allowed + oversized(log, configured));
    }

    /** A read returns at least one entry, so the Machine and each follower may hold one that exceeds any read. */
    private static long oversized(ReplicatedLog log, long configured) {
        long largest = LongStream.rangeClosed(log.base().index() + 1, log.evictedTo())
                .map(log::size)
                .max()
                .orElse(0);
        return largest > configured / 4 ? READERS_MAX * largest : 0;
    }

    private static long size(ReplicatedLog log, long after, long last) {
        return LongStream.rangeClosed(after + 1, last)
                .map(index -> log.entry(index).size())
                .sum();
    }

    private static void require(SimNode node, String what, long bytes, long bytesMax) {
        if (bytes > bytesMax) {
            throw Invariant.LOG_BOUNDED.violatedBy(node.label() + " holds " + bytes + " bytes of heap for " + what
                    + ", but may hold " + bytesMax + ".");
        }
    }
}
