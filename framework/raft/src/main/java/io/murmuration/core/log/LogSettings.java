package io.murmuration.core.log;

import io.murmuration.core.model.Encoded;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The settings of one group's Log.
 *
 * @param electionTimeout T; a follower is probed again if a batch is unanswered for T/2, and probes are repeated every
 *     T/10
 * @param logBytesMax the size limit of the log in memory; see {@link LogLimits}
 * @param tailBytesMax how much of the log before the last snapshot is kept for slow followers
 * @param replaceLost whether a voter whose disk was lost is replaced automatically
 * @param knows whether this version can decode a command; a leader appends no others
 * @param types the types that this version announces to the leader; empty if it announces none
 * @param capabilities the feature level that this node allows, and the parts of its types
 */
public record LogSettings(
        Duration electionTimeout,
        long logBytesMax,
        long tailBytesMax,
        boolean replaceLost,
        Predicate<Encoded> knows,
        Set<String> types,
        Capabilities capabilities) {
    private static final long RECENT_BYTES_MAX = 1 << 20;
    /** The maximum total length of the announced names. A version with more announces none. */
    private static final int TYPES_LETTERS_MAX = 1 << 16;

    /** Validates the timeout and the limits. */
    public LogSettings {
        if (electionTimeout.isNegative() || electionTimeout.isZero() || logBytesMax <= 0 || tailBytesMax < 0) {
            throw new IllegalArgumentException(
                    "The election timeout and log size limit must be positive and the tail size must not be negative,"
                            + " but they are "
                            + electionTimeout + ", " + logBytesMax + " and " + tailBytesMax + ".");
        }
        types = fitsIntoMessage(types) ? Set.copyOf(types) : Set.of();
    }

    /**
     * Settings of a Log that activates no feature level.
     *
     * @param logBytesMax the size limit of the log in memory
     * @param tailBytesMax the tail for slow followers
     * @param replaceLost whether a lost disk is replaced automatically
     * @param knows whether this version can decode a command
     */
    public LogSettings(
            Duration electionTimeout,
            long logBytesMax,
            long tailBytesMax,
            boolean replaceLost,
            Predicate<Encoded> knows,
            Set<String> types) {
        this(electionTimeout, logBytesMax, tailBytesMax, replaceLost, knows, types, Capabilities.NONE);
    }

    /**
     * Settings of a Log that accepts commands of all types.
     *
     * @param logBytesMax the size limit of the log in memory
     * @param tailBytesMax the tail for slow followers
     * @param replaceLost whether a lost disk is replaced automatically
     */
    public LogSettings(Duration electionTimeout, long logBytesMax, long tailBytesMax, boolean replaceLost) {
        this(electionTimeout, logBytesMax, tailBytesMax, replaceLost, command -> true, Set.of());
    }

    /**
     * Settings of a Log that replaces a lost disk only on request.
     *
     * @param logBytesMax the size limit of the log in memory
     * @param tailBytesMax the tail for slow followers
     */
    public LogSettings(Duration electionTimeout, long logBytesMax, long tailBytesMax) {
        this(electionTimeout, logBytesMax, tailBytesMax, false);
    }

    /** How much of the end of the log is also cached as objects: 1/64 of the tail, at most 1 MiB. */
    long recentBytes() {
        return Math.min(RECENT_BYTES_MAX, tailBytesMax / 64);
    }

    long timeoutNanos() {
        return electionTimeout.toNanos();
    }

    static boolean fitsIntoMessage(Set<String> names) {
        return names.stream().mapToLong(String::length).sum() <= TYPES_LETTERS_MAX;
    }
}
