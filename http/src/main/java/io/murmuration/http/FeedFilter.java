package io.murmuration.http;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The part of a feed that one stream sees. It skips the events of other tenants, but never those of a partition that
 * the caller is known to follow, because the caller would not get them when its access returns. Thread-safe.
 */
final class FeedFilter {
    /** Bounds the memory of a stream whose caller sees many partitions. */
    private static final int FOLLOWED_MAX = 32;

    private final Caller caller;
    private final @Nullable String only;

    /** Those that the request or the caller's name states, and the first ones that the stream has seen. */
    private final Set<String> followed = ConcurrentHashMap.newKeySet();

    /** {@code only} is the partition that the request names, if any. */
    FeedFilter(Caller caller, @Nullable String only) {
        this.caller = caller;
        this.only = only;
        followed.addAll(only == null ? caller.ownPartitions() : Set.of(only));
    }

    boolean seesAll() {
        return only == null && !caller.isScoped();
    }

    /** Whether to send an event instead of skipping it. Throws a {@link Refusal} if the stream may do neither. */
    boolean sees(@Nullable String partition) {
        if (seesAll()) {
            return true;
        } else if (partition == null) {
            return false;
        } else if (isAllowed(partition)) {
            if (followed.size() < FOLLOWED_MAX) {
                followed.add(partition);
            }
            return true;
        } else if (followed.contains(partition)) {
            throw new Refusal(
                    Problem.Code.FORBIDDEN,
                    "This caller may not use its partition now, and the stream does not skip that partition's events."
                            + " Resume when the access has returned, or name another with the parameter partition.");
        }
        return false;
    }

    /** Whether the stream would have a gap without the events of a partition. */
    boolean needs(String partition) {
        return followed.contains(partition) || isAllowed(partition);
    }

    private boolean isAllowed(String partition) {
        return (only == null || only.equals(partition)) && caller.sees(partition);
    }
}
