package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.data.DataAccess;
import io.murmuration.data.SampleQuery;
import io.murmuration.machine.internal.FeedAccess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/** The route that finds the busiest entities and partitions of a group or service. */
final class Samples {
    private static final int SECONDS_MAX = 600;

    /** So many keys of any length fit into a message. */
    private static final int LIMIT_MAX = 50;

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(8);
    private static final Duration GRACE = Duration.ofMinutes(1);

    private Samples() {}

    static Operations.Work take(DataAccess store, RequestBody body) {
        int seconds = body.allowing("seconds", "limit").number("seconds", SECONDS_MAX);
        int limit = body.has("limit") ? body.number("limit", LIMIT_MAX) : LIMIT_MAX;
        String id = UUID.randomUUID().toString();
        List<CompletionStage<ObjectNode>> shards = IntStream.range(0, store.shards())
                .mapToObj(shard -> sample(store, shard, id, Duration.ofSeconds(seconds), limit))
                .toList();
        return Operations.Work.of(
                ReplicaSurvey.all(shards).thenApply(all -> merged(all, limit).put("seconds", seconds)),
                () -> "Counting the commands of " + seconds + " s.");
    }

    private static CompletionStage<ObjectNode> sample(
            DataAccess store, int shard, String id, Duration time, int limit) {
        return store.inspect(shard, new SampleQuery(id, time.plus(GRACE).toMillis(), 0), READ_TIMEOUT)
                .thenCompose(begun -> {
                    CompletableFuture<Boolean> over = new CompletableFuture<>();
                    ((FeedAccess) store).later(time.toNanos(), () -> over.complete(true));
                    return over;
                })
                .thenCompose(over -> store.inspect(shard, new SampleQuery(id, 0, limit), READ_TIMEOUT))
                .handle((json, failure) -> {
                    ObjectNode found = Documents.object().put("shard", shard);
                    if (failure != null) {
                        return found.put("error", ApiException.messageOf(failure));
                    }
                    found.setAll(DataRoutes.parse(json));
                    return found.has("commands") ? found : found.put("error", "Its replica has changed meanwhile.");
                });
    }

    private static ObjectNode merged(List<ObjectNode> shards, int limit) {
        ObjectNode all = Documents.object();
        for (String list : List.of("keys", "partitions")) {
            List<ObjectNode> items = new ArrayList<>();
            for (ObjectNode shard : shards) {
                shard.path(list).forEach(item -> items.add(((ObjectNode) item).set("shard", shard.path("shard"))));
                shard.remove(list);
            }
            items.sort(Comparator.comparingLong(item -> -item.path("commands").asLong()));
            all.putArray(list).addAll(items.subList(0, Math.min(limit, items.size())));
        }
        all.putArray("shards").addAll(shards);
        return all;
    }
}
