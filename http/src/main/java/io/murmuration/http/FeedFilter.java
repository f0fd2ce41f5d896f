package io.murmuration.http;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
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

    /** Those that the caller's name states even while it is suspended, so that an id need not list them. */
    private final Set<String> stated;

    private volatile List<String> homes;

    /** {@code only} is the partition that the request names, and {@code homes} are those of its id. */
    FeedFilter(Caller caller, @Nullable String only, List<String> homes) {
        this.caller = caller;
        this.only = only;
        this.homes = needsHomes() ? homes : List.of();
        followed.addAll(only == null ? caller.ownPartitions() : Set.of(only));
        this.stated = Set.copyOf(followed.stream()
                .filter(partition -> !Scope.isMailDomain(caller.name(), partition))
                .toList());
        followed.addAll(listedHomes());
    }

    private boolean needsHomes() {
        return only == null && caller.isScoped();
    }

    /**
     * The partitions whose events the caller has received, also in the streams that this one resumes, or
     * {@link FeedIds#MANY_HOMES}. The id carries them, so that any node can tell a suspended tenant's events from those
     * of another tenant.
     */
    List<String> homes() {
        return homes;
    }

    List<String> listedHomes() {
        List<String> all = homes;
        return all.equals(FeedIds.MANY_HOMES) ? List.of() : all;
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
            if (needsHomes() && !stated.contains(partition) && !homes.contains(partition)) {
                homes = FeedIds.bounded(
                        Stream.concat(homes.stream(), Stream.of(partition)).toList());
                followed.addAll(listedHomes());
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
