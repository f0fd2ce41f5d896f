package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.feed.ProjectionAdmin;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.internal.FeedAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The routes for the feeds of this node's groups and services, and for their projections. */
record Feeds(LocalNode node) {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);

    private List<FeedAccess> all() {
        return node.stores().stream()
                .map(FeedAccess.class::cast)
                .filter(feed -> Objects.requireNonNull(feed.options()).publishing() != null)
                .toList();
    }

    /** A shard that does not answer gets an error in place of its figures. */
    CompletionStage<ObjectNode> list() {
        ObjectNode json = Documents.object().put("node", node.name());
        ArrayNode feeds = json.putArray("feeds");
        List<CompletableFuture<?>> reads = new ArrayList<>();
        for (FeedAccess feed : all()) {
            ArrayNode shards = feeds.addObject().put("name", feed.group()).putArray("shards");
            for (int shard = 0; shard < feed.shards(); shard++) {
                ObjectNode own = shards.addObject().put("shard", shard);
                reads.add(new ProjectionAdmin(feed, READ_TIMEOUT)
                        .view(shard, "")
                        .handle((view, failure) -> failure == null
                                ? own.<ObjectNode>setAll(document(view))
                                : own.put("error", ApiException.unwrap(failure).getMessage()))
                        .toCompletableFuture());
            }
        }
        return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new)).thenApply(done -> json);
    }

    static ObjectNode document(FeedView feed) {
        ObjectNode json = Documents.object()
                .put("published", feed.end())
                .put("events", feed.end() - feed.first())
                .put("bytes", feed.bytes())
                .put("bytesMax", feed.bytesMax())
                .put("capped", feed.isCapped())
                .put("ageMillis", feed.ageMillis());
        ArrayNode projections = json.putArray("projections");
        for (FeedView.Lag lag : feed.projections()) {
            ProjectionRecord projection = lag.projection();
            projections
                    .addObject()
                    .put("name", projection.name())
                    .put("node", projection.node().isEmpty() ? null : projection.node())
                    .put("state", stateOf(lag))
                    .put("lag", lag.events())
                    .put("lagMillis", lag.millis())
                    .put("retentionUsed", lag.retentionUsed())
                    .put("failure", lag.failure().isEmpty() ? null : lag.failure());
        }
        return json;
    }

    private static String stateOf(FeedView.Lag lag) {
        ProjectionRecord projection = lag.projection();
        if (!lag.failure().isEmpty()) {
            return "failing";
        }
        return projection.owner().isEmpty() ? "stopped" : projection.isLoading() ? "loading" : "running";
    }

    Operations.Work change(String name, Projections.Change change, RequestBody body) {
        String projection = body.allowing("projection", "shard").name("projection");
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
            return new Operations.Work(
                    new ProjectionAdmin(feed, body.timeout())
                            .change(change, projection, shard)
                            .thenApply(
                                    done -> Documents.object().put("name", name).put("projection", projection)),
                    () -> CompletableFuture.completedStage(""));
        } catch (IllegalArgumentException invalid) {
            throw ApiException.badRequest(String.valueOf(invalid.getMessage()));
        }
    }
}
