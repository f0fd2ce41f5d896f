package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.Purged;
import io.murmuration.bootstrap.admin.json.ServiceDocuments.StoreList;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.codec.ValueJson;
import io.murmuration.data.DataAccess;
import io.murmuration.data.EntityQuery;
import io.murmuration.data.Purge;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Keys;
import io.murmuration.machine.internal.FeedAccess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** The routes that show the entities of this node's groups and services, purge them, and hold their work. */
record DataRoutes(LocalNode node) {
    private static final int LIMIT_MAX = 1_000;
    private static final int LIMIT_DEFAULT = 100;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(8);
    private static final ObjectReader EXACT = new ObjectMapper(ValueJson.FACTORY.copy())
            .readerFor(ObjectNode.class)
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);

    /** Lists the names, and no data, so it needs no credentials. */
    CompletionStage<StoreList> names() {
        var stores = Documents.map(node.stores(), each -> new StoreList.Store(each.group(), hasEntities(each)));
        return CompletableFuture.completedStage(new StoreList(node.name(), stores, Holds.words(node.held())));
    }

    private static boolean hasEntities(GroupClient store) {
        return Objects.requireNonNull(((FeedAccess) store).options()).entities();
    }

    private GroupClient named(String name) {
        return node.stores().stream()
                .filter(each -> each.group().equals(name))
                .findFirst()
                .orElseGet(() -> node.replica(name));
    }

    Operations.Work hold(String name, boolean holds, RequestBody body) {
        return Holds.change(named(name), holds, body);
    }

    Operations.Work top(String name, RequestBody body) {
        return Samples.take(entitiesOf(name), body);
    }

    /** A whole group or service. */
    GroupClient whole(String name) {
        GroupClient store = named(name);
        node.services().ownerOf(name).ifPresent(service -> {
            throw ApiException.badRequest(name + " is one shard. Name its service, " + service.group() + ".");
        });
        return store;
    }

    Operations.Work purge(String name, RequestBody body) {
        AtomicReference<String> latest = new AtomicReference<>("Starting.");
        return Operations.Work.of(
                Purge.start((DataAccess) named(name), body.allowing().timeout(), latest::set)
                        .thenApply(result -> new Purged(name, List.copyOf(result.nodes()), result.holders())),
                () -> String.valueOf(latest.get()));
    }

    CompletionStage<ObjectNode> get(String name, RequestBody body) {
        String key = body.allowing("kind", "key", "after", "limit", "shard").text("key");
        if (!Keys.isValid(key)) {
            throw ApiException.badRequest(
                    "The key must have 1 to " + Keys.LENGTH_MAX + " characters of valid Unicode.");
        }
        DataAccess store = entitiesOf(name);
        int limit = limitOf(body);
        IntFunction<CompletionStage<ObjectNode>> reader = shard -> read(store, shard, key, limit, body)
                .thenApply(found -> Documents.object().put("shard", shard).setAll(found));
        int likely = body.has("shard") ? body.number("shard", store.shards() - 1) : store.shardOf(key);
        return (body.has("shard") || store.routesByEntityKey()
                        ? reader.apply(likely)
                        : search(store.shards(), likely, reader))
                .thenApply(found -> Documents.object()
                        .put("name", name)
                        .put("kind", body.text("kind"))
                        .put("key", key)
                        .setAll(found.<ObjectNode>without("kinds")));
    }

    /** Asks all shards. An unavailable one fails the search only if no other has the entity. */
    private static CompletionStage<ObjectNode> search(
            int shards, int likely, IntFunction<CompletionStage<ObjectNode>> reader) {
        List<CompletableFuture<ObjectNode>> reads = IntStream.range(0, shards)
                .mapToObj(shard -> reader.apply(shard).toCompletableFuture())
                .toList();
        CompletableFuture<Void> all = CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new));
        return all.handle((done, failure) -> {
            List<ObjectNode> holders = reads.stream()
                    .filter(read -> !read.isCompletedExceptionally())
                    .map(CompletableFuture::join)
                    .filter(found -> found.path("exists").asBoolean())
                    .toList();
            if (holders.isEmpty()) {
                // A deleted entity may have left work behind. Each join throws if its shard has failed.
                List<ObjectNode> working = reads.stream()
                        .map(CompletableFuture::join)
                        .filter(found -> !found.path("pending").isEmpty()
                                || !found.path("timers").isEmpty())
                        .toList();
                return working.isEmpty() ? reads.get(likely).join() : working.get(0);
            }
            ObjectNode first = holders.get(0);
            ArrayNode others = first.putArray("otherShards");
            holders.stream().skip(1).forEach(found -> others.add(found.path("shard")));
            if (failure != null) {
                first.withArray("incomplete").add("otherShards");
            }
            return first;
        });
    }

    CompletionStage<ObjectNode> list(String name, RequestBody body) {
        DataAccess store = entitiesOf(name);
        int limit = limitOf(body.allowing("kind", "after", "limit"));
        int share = Math.min(limit, 2 + 2 * limit / store.shards());
        List<CompletionStage<ObjectNode>> reads = IntStream.range(0, store.shards())
                .mapToObj(shard -> read(store, shard, "", share, body))
                .toList();
        return ReplicaSurvey.all(reads)
                .thenApply(shards -> Documents.object()
                        .put("name", name)
                        .put("kind", body.text("kind"))
                        .setAll(merged(shards, limit)));
    }

    /** The page ends at the last key of the first shard that has more. Entities with equal keys share a page. */
    private static ObjectNode merged(List<ObjectNode> shards, int limit) {
        NavigableMap<String, List<ObjectNode>> all = new TreeMap<>(KeyRange::compare);
        Set<String> ends = new HashSet<>();
        for (int shard = 0; shard < shards.size(); shard++) {
            String key = "";
            for (JsonNode entity : shards.get(shard).path("entities")) {
                key = entity.path("key").asText();
                all.computeIfAbsent(key, any -> new ArrayList<>())
                        .add(Documents.object()
                                .put("key", key)
                                .put("shard", shard)
                                .setAll((ObjectNode) entity));
            }
            if (shards.get(shard).path("more").asBoolean()) {
                ends.add(key);
            }
        }
        ObjectNode page = Documents.object().set("kinds", shards.get(0).path("kinds"));
        ArrayNode entities = page.putArray("entities");
        for (Map.Entry<String, List<ObjectNode>> each : all.entrySet()) {
            entities.addAll(each.getValue());
            if (ends.contains(each.getKey()) || (entities.size() >= limit && all.higherKey(each.getKey()) != null)) {
                return page.put("next", each.getKey());
            }
        }
        return page.putNull("next");
    }

    private DataAccess entitiesOf(String name) {
        GroupClient store = named(name);
        if (!hasEntities(store)) {
            throw ApiException.badRequest(
                    name + " has one state instead of entities. Use murmuration export to see it.");
        }
        return (DataAccess) whole(name);
    }

    static ObjectNode parse(byte[] json) {
        try {
            return EXACT.readValue(json);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int limitOf(RequestBody body) {
        int limit = body.has("limit") ? body.number("limit", LIMIT_MAX) : LIMIT_DEFAULT;
        if (limit == 0) {
            throw ApiException.badRequest("The limit must be from 1 to " + LIMIT_MAX + ".");
        }
        return limit;
    }

    private static CompletionStage<ObjectNode> read(
            DataAccess store, int shard, String key, int limit, RequestBody body) {
        EntityQuery query = new EntityQuery(body.text("kind"), key, body.text("after"), limit);
        return store.inspect(shard, query, Collections.min(List.of(READ_TIMEOUT, body.timeout())))
                .thenApply(json -> {
                    ObjectNode found = parse(json);
                    if (!found.has("index")) {
                        throw ApiException.badRequest("There is no kind \"" + query.kind() + "\". The kinds are "
                                + found.path("kinds") + ", of which the first has no name.");
                    }
                    return found;
                });
    }
}
