package io.murmuration.bootstrap.admin;

import io.murmuration.Finding;
import io.murmuration.PendingWork;
import io.murmuration.PendingWork.Page;
import io.murmuration.Replica;
import io.murmuration.bootstrap.admin.json.GroupDocuments.EffectItem;
import io.murmuration.bootstrap.admin.json.GroupDocuments.PendingPage;
import io.murmuration.bootstrap.admin.json.GroupDocuments.TimerItem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.Query;
import org.jspecify.annotations.Nullable;

/** Serves pages of one replica's timers and effects. Changes nothing. */
final class PendingDocuments {
    private static final String LIMIT_DEFAULT = "100";

    private PendingDocuments() {}

    static CompletionStage<PendingPage<TimerItem>> timers(Replica<?> replica, HttpRequest request) {
        return page(replica, request, replica.admin().pendingWork()::timers, timer -> {
            String id = TimerIds.encode(timer.id());
            long due = timer.dueIn().toMillis();
            return new TimerItem(
                    id, timer.key(), timer.type(), due, timer.state().name(), timer.waitsFor(), timer.error());
        });
    }

    static CompletionStage<PendingPage<EffectItem>> effects(Replica<?> replica, HttpRequest request) {
        return page(replica, request, replica.admin().pendingWork()::effects, each -> {
            String id = each.id().toString();
            long age = each.age().toMillis();
            return new EffectItem(
                    id, each.key(), each.type(), each.index(), age, each.ahead(), each.attempts(), each.error());
        });
    }

    private static <T, D> CompletionStage<PendingPage<D>> page(
            Replica<?> replica,
            HttpRequest request,
            BiFunction<@Nullable String, Integer, CompletionStage<Page<T>>> list,
            Function<T, D> describe) {
        Query query = request.getUri().query();
        CompletionStage<Page<T>> listed;
        try {
            listed = list.apply(query.get("after").orElse(null), limit(query));
        } catch (IllegalArgumentException invalid) {
            throw ApiException.badRequest(String.valueOf(invalid.getMessage()));
        }
        CompletionStage<Optional<String>> hold = replica.explain()
                .thenApply(explained -> explained.findings().stream()
                        .filter(each -> each.kind() == Finding.Kind.HELD)
                        .map(Finding::message)
                        .findFirst());
        return listed.thenCompose(page -> replica.status().thenCombine(hold, (own, held) -> {
            List<D> items = Documents.map(page.items(), describe);
            return new PendingPage<>(
                    own.group(),
                    own.node(),
                    own.leader(),
                    own.problem(),
                    page.index(),
                    page.total(),
                    page.next(),
                    items,
                    held.orElse(null));
        }));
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
