package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedOrigin;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.machine.internal.FeedAccess;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Finds a name that a new projection may have had before: one under which the target has got events of this feed, and
 * which this node does not run. The lowest shard with events decides for all, so that none begins while others stop.
 */
final class FormerName {
    private record Reached(int shard, FeedOffset offset) {}

    private FormerName() {}

    static CompletionStage<Optional<String>> find(ProjectionSpec<?> spec, List<Target.OtherPosition> others) {
        FeedAccess service = spec.feed().access();
        CompletionStage<Optional<String>> found = CompletableFuture.completedFuture(Optional.empty());
        for (Map.Entry<String, Reached> each : candidates(spec, others).entrySet()) {
            found = found.thenCompose(earlier -> earlier.isPresent()
                    ? CompletableFuture.completedFuture(earlier)
                    : sharesEvents(service, each.getValue())
                            .thenApply(shares -> shares ? Optional.of(each.getKey()) : Optional.<String>empty()));
        }
        return found;
    }

    private static Map<String, Reached> candidates(ProjectionSpec<?> spec, List<Target.OtherPosition> others) {
        Map<String, Reached> lowest = new TreeMap<>();
        for (Target.OtherPosition other : others.stream()
                .sorted(Comparator.comparingInt(Target.OtherPosition::shard))
                .toList()) {
            ShardLayout written = Target.layoutOf(other.position());
            if (written == null
                    || ShardLayout.of(spec.feed().access()).excludes(written, other.shard())
                    || spec.runsHere().test(other.projection())) {
                continue;
            }
            FeedOffset offset = Position.parse(other.position()).offset();
            if (offset != null && offset.count() > 0) {
                lowest.putIfAbsent(other.projection(), new Reached(other.shard(), offset));
            }
        }
        return lowest;
    }

    /** An offset that a restore has undone still follows events that the feed has. */
    private static CompletionStage<Boolean> sharesEvents(FeedAccess service, Reached reached) {
        return service.readFeed(reached.shard(), new FeedQuery.ReadEvents(reached.offset(), 0), FeedCursor.TIMEOUT)
                .thenCompose(page -> page.presence() != FeedQuery.Presence.LOST
                        ? CompletableFuture.completedFuture(true)
                        : service.readFeed(reached.shard(), FeedOrigin.QUERY, FeedCursor.TIMEOUT)
                                .thenApply(origin ->
                                        FeedOrigin.of(origin).history().sharedWith(reached.offset()) != null));
    }
}
