package io.murmuration.bootstrap.admin;

import io.murmuration.actor.feed.ProjectionAdmin;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedError;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedFigures;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedList;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.FeedShard;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ProjectionChanged;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.ProjectionLag;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.internal.FeedAccess;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The routes for the feeds of this node's groups and services, and for their projections. */
record Feeds(LocalNode node) {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private List<FeedAccess> all() {
        return node.stores().stream()
                .map(FeedAccess.class::cast)
                .filter(feed -> Objects.requireNonNull(feed.options()).publishing() != null)
                .toList();
    }

    CompletionStage<FeedList> list() {
        return ReplicaSurvey.all(Documents.map(all(), Feeds::read)).thenApply(all -> new FeedList(node.name(), all));
    }

    private static CompletionStage<FeedList.Feed> read(FeedAccess feed) {
        List<CompletionStage<FeedShard>> reads = IntStream.range(0, feed.shards())
                .mapToObj(shard -> new ProjectionAdmin(feed, READ_TIMEOUT)
                        .view(shard, "")
                        .<FeedShard>thenApply(view -> figures(shard, view, feed.holdsProjections()))
                        .exceptionally(failure -> new FeedError(
                                shard, ApiException.unwrap(failure).getMessage())))
                .toList();
        return ReplicaSurvey.all(reads).thenApply(shards -> new FeedList.Feed(feed.group(), shards));
    }

    static FeedFigures figures(@Nullable Integer shard, FeedView feed, boolean held) {
        long events = feed.end() - feed.first();
        List<ProjectionLag> lags = Documents.map(feed.projections(), lag -> describe(lag, held));
        return new FeedFigures(
                shard, feed.end(), events, feed.bytes(), feed.bytesMax(), feed.isCapped(), feed.ageMillis(), lags);
    }

    private static ProjectionLag describe(FeedView.Lag lag, boolean held) {
        String node =
                lag.projection().node().isEmpty() ? null : lag.projection().node();
        String failure = lag.failure(held).isEmpty() ? null : lag.failure(held);
        String state = held || lag.projection().isHeld() ? "held" : stateOf(lag);
        return new ProjectionLag(
                lag.projection().name(), node, state, lag.events(), lag.millis(), lag.retentionUsed(), failure);
    }

    private static String stateOf(FeedView.Lag lag) {
        ProjectionRecord projection = lag.projection();
        if (!lag.failure().isEmpty()) {
            return "failing";
        }
        return projection.instance().isEmpty() ? "stopped" : projection.isLoading() ? "loading" : "running";
    }

    Operations.Work change(String name, Projections.Change change, RequestBody body) {
        String projection = body.allowing("projection", "shard").name("projection");
        return request(name, projection, body, (admin, shard) -> admin.change(change, projection, shard));
    }

    Operations.Work resume(String name, RequestBody body) {
        String projection = body.allowing("projection", "shard", "acceptGap").name("projection");
        return request(
                name, projection, body, (admin, shard) -> admin.resume(projection, shard, body.flag("acceptGap")));
    }

    private Operations.Work request(
            String name,
            String projection,
            RequestBody body,
            BiFunction<ProjectionAdmin, Integer, CompletionStage<Void>> change) {
        FeedAccess feed = all().stream()
                .filter(each -> each.group().equals(name))
                .findFirst()
                .orElseThrow(() -> new ApiException(
                        404,
                        "unknown_feed",
                        "This node has no group or service named \"" + name
                                + "\" with a feed. Check the name, or ask another node."));
        int shard = body.has("shard") ? body.number("shard", feed.shards() - 1) : -1;
        try {
            return Operations.Work.of(
                    change.apply(new ProjectionAdmin(feed, body.timeout()), shard)
                            .thenApply(done -> new ProjectionChanged(name, projection)),
                    () -> "");
        } catch (IllegalArgumentException invalid) {
            throw ApiException.badRequest(String.valueOf(invalid.getMessage()));
        }
    }
}
