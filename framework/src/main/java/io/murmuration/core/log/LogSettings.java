package io.murmuration.core.log;

import io.murmuration.core.model.Encoded;
import java.time.Duration;
import java.util.Set;
import java.util.function.Predicate;

/**
 * What a Log must know of its group's settings.
 *
 * @param electionTimeout T: a batch unanswered for T/2 puts a follower back to probing, a silent one is probed each
 *     T/10
 * @param logBytesMax proposals are refused when the log in memory would grow beyond it
 * @param tailBytesMax so much of the log in front of the last snapshot is kept for slow followers
 * @param replaceLost whether a voter whose disk was lost is replaced without an order
 * @param knows whether this version can decode a command; a leader appends no other
 * @param types the types that it knows, as other versions are told; none if it does not say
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
    /** So many letters fit into a message; a version with more to say says nothing. */
    private static final int TYPES_LETTERS_MAX = 1 << 16;

    /** Checks that they are positive. */
    public LogSettings {
        if (electionTimeout.isNegative() || electionTimeout.isZero() || logBytesMax <= 0 || tailBytesMax < 0) {
            throw new IllegalArgumentException(
                    "Election time-out and log bound must be positive, and the tail not negative, but they are "
                            + electionTimeout + ", " + logBytesMax + " and " + tailBytesMax + ".");
        }
        types = fitsIntoMessage(types) ? Set.copyOf(types) : Set.of();
    }

    /**
     * Settings of a Log that activates no feature level.
     *
     * @param electionTimeout T
     * @param logBytesMax the bound of the log in memory
     * @param tailBytesMax the tail for slow followers
     * @param replaceLost whether a lost disk is replaced without an order
     * @param knows whether this version can decode a command
     * @param types the types that it knows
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
     * Settings of a Log that takes commands of all types.
     *
     * @param electionTimeout T
     * @param logBytesMax the bound of the log in memory
     * @param tailBytesMax the tail for slow followers
     * @param replaceLost whether a lost disk is replaced without an order
     */
    public LogSettings(Duration electionTimeout, long logBytesMax, long tailBytesMax, boolean replaceLost) {
        this(electionTimeout, logBytesMax, tailBytesMax, replaceLost, command -> true, Set.of());
    }

    /**
     * Settings with which a lost disk is replaced only when that is ordered.
     *
     * @param electionTimeout T
     * @param logBytesMax the bound of the log in memory
     * @param tailBytesMax the tail for slow followers
     */
    public LogSettings(Duration electionTimeout, long logBytesMax, long tailBytesMax) {
        this(electionTimeout, logBytesMax, tailBytesMax, false);
    }

    /** How much of the end of the log is kept as objects, too: a 64th of the tail, and no more than 1 MiB. */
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
