package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.machine.internal.Kinds;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A projection as it was started on one node.
 *
 * @param instance a word that no other start of it has
 * @param start where it begins, and begins again; null for the state
 * @param resets whether its targets can discard what they hold
 * @param targets creates the target of a shard, without blocking
 * @param runsHere whether this node runs a projection of the same service under some name
 * @param threads calls the targets
 * @param tickNanos the interval of its reports, from which all other delays follow
 * @param largeEntries has a permit for each shard that may hold an entry of several pages, which bounds the memory
 */
public record ProjectionSpec<E>(
        String name,
        ClientFeed<E> feed,
        String instance,
        @Nullable FeedOffset start,
        boolean resets,
        IntFunction<Target<E>> targets,
        Predicate<String> runsHere,
        Executor threads,
        long tickNanos,
        Logger log,
        Semaphore largeEntries) {
    private static final int LARGE_ENTRIES_MAX = 2;

    public ProjectionSpec(
            String name,
            ClientFeed<E> feed,
            String instance,
            @Nullable FeedOffset start,
            boolean resets,
            IntFunction<Target<E>> targets,
            Predicate<String> runsHere,
            Executor threads,
            long tickNanos,
            Logger log) {
        this(
                name,
                feed,
                instance,
                start,
                resets,
                targets,
                runsHere,
                threads,
                tickNanos,
                log,
                new Semaphore(LARGE_ENTRIES_MAX));
    }

    public ProjectionSpec {
        Kinds.requireName("projection", name);
        if (start == null) {
            feed.requireState();
        }
    }

    boolean loadsState() {
        return start == null;
    }

    ProjectionRecord.Rebuilds rebuilds() {
        if (!resets) {
            return ProjectionRecord.Rebuilds.NEVER;
        }
        return FeedOffset.START.equals(start) ? ProjectionRecord.Rebuilds.FROM_START : ProjectionRecord.Rebuilds.ALWAYS;
    }

    String label(int shard) {
        return feed.access().group() + "/" + feed.access().node() + " projection " + name + " shard " + shard;
    }
}
