package io.murmuration.http;

import java.util.Optional;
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

    /** Whether neither the request nor the caller's name states an allowed partition. */
    private final boolean needsHome;

    private volatile @Nullable String home;

    /** {@code only} is the partition that the request names, and {@code home} that of its id, if any. */
    FeedFilter(Caller caller, @Nullable String only, @Nullable String home) {
        this.caller = caller;
        this.only = only;
        this.needsHome = only == null && caller.isScoped() && caller.tenant().isEmpty();
        this.home = needsHome ? home : null;
        followed.addAll(only == null ? caller.ownPartitions() : Set.of(only));
        soleHome().ifPresent(followed::add);
    }

    boolean needsHome() {
        return needsHome;
    }

    /**
     * The one partition whose events such a caller has received, also in the streams that this one resumes. It is empty
     * if there were several, and null if there was none. The id carries it, so that any node can tell a suspended
     * tenant's events from those of another tenant.
     */
    @Nullable
    String home() {
        return home;
    }

    Optional<String> soleHome() {
        return Optional.ofNullable(home).filter(partition -> !partition.isEmpty());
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
            if (needsHome) {
                home = home == null || partition.equals(home) ? partition : "";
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
