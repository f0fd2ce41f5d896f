package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.PendingWork;
import io.murmuration.PendingWork.Page;
import io.murmuration.Replica;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.Query;
import org.jspecify.annotations.Nullable;

/** Serves pages of one replica's timers and effects. Changes nothing. */
final class PendingDocuments {
    private static final String LIMIT_DEFAULT = "100";

    private PendingDocuments() {}

    static CompletionStage<ObjectNode> timers(Replica<?> replica, Query query) {
        return page(
                replica,
                query,
                replica.admin().pendingWork()::timers,
                (json, timer) -> json.put("id", TimerIds.encode(timer.id()))
                        .put("key", timer.key())
                        .put("type", timer.type())
                        .put("dueInMillis", timer.dueIn().toMillis())
                        .put("state", timer.state().name())
                        .put("waitsFor", timer.waitsFor())
                        .put("error", timer.error()));
    }

    static CompletionStage<ObjectNode> effects(Replica<?> replica, Query query) {
        return page(
                replica,
                query,
                replica.admin().pendingWork()::effects,
                (json, effect) -> json.put("id", effect.id().toString())
                        .put("key", effect.key())
                        .put("type", effect.type())
                        .put("index", effect.index())
                        .put("ageMillis", effect.age().toMillis())
                        .put("ahead", effect.ahead())
                        .put("attempts", effect.attempts())
                        .put("error", effect.error()));
    }

    private static <T> CompletionStage<ObjectNode> page(
            Replica<?> replica,
            Query query,
            BiFunction<@Nullable String, Integer, CompletionStage<Page<T>>> list,
            BiConsumer<ObjectNode, T> describe) {
        CompletionStage<Page<T>> listed;
        try {
            listed = list.apply(query.get("after").orElse(null), limit(query));
        } catch (IllegalArgumentException invalid) {
            throw ApiException.badRequest(String.valueOf(invalid.getMessage()));
        }
        return listed.thenCombine(replica.status(), (page, status) -> {
            ObjectNode json = Documents.object()
                    .put("group", status.group())
                    .put("node", status.node())
                    .put("leader", status.leader())
                    .put("why", status.problem())
                    .put("index", page.index())
                    .put("total", page.total())
                    .put("next", page.next());
            ArrayNode items = json.putArray("items");
            page.items().forEach(item -> describe.accept(items.addObject(), item));
            return json;
        });
    }

    private static int limit(Query query) {
        String limit = query.getOrElse("limit", LIMIT_DEFAULT);
        if (!limit.matches("-?[0-9]{1,9}")) {
            throw ApiException.badRequest(
                    "limit is \"" + limit + "\"; it must be an integer from 1 to " + PendingWork.PAGE_MAX + ".");
        }
        return Integer.parseInt(limit);
    }
}
