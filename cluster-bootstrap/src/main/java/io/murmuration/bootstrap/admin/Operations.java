package io.murmuration.bootstrap.admin;

import io.murmuration.bootstrap.admin.json.AdminJson;
import io.murmuration.bootstrap.admin.json.NodeDocuments.RequestState;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Tracks admin requests that can outlast an HTTP exchange. A response waits briefly for the result. If there is none
 * yet, it is a 202 that names the operation, which the client then polls. No timeout of Pekko HTTP or of a proxy can
 * therefore cut work off. Thread-safe.
 */
final class Operations {
    private static final int RUNNING_MAX = 64;
    private static final int KEPT_MAX = 256;

    private final ActorSystem system;
    /** Oldest first. */
    private final Map<String, Work> operations = new LinkedHashMap<>();

    /** An admin request that has been started, and a way to learn what it is waiting for. */
    record Work(CompletionStage<?> result, Supplier<CompletionStage<String>> progress) {
        static Work of(CompletionStage<?> result, Supplier<String> progress) {
            return new Work(result, () -> CompletableFuture.completedStage(progress.get()));
        }

        boolean isDone() {
            return result.toCompletableFuture().isDone();
        }

        /** Adds something that the operator should know to the result. */
        Work withNote(String note) {
            return new Work(result.thenApply(done -> AdminJson.tree(done).put("note", note)), progress);
        }
    }

    Operations(ActorSystem system) {
        this.system = system;
    }

    /** Starts the work unless too much is running, and returns the operation's id. */
    synchronized String start(Supplier<Work> starter) {
        if (operations.values().stream().filter(work -> !work.isDone()).count() >= RUNNING_MAX) {
            throw ApiException.busy(
                    RUNNING_MAX + " admin requests are running on this node. Retry when one has ended.");
        }
        String id = UUID.randomUUID().toString();
        operations.put(id, starter.get());
        Iterator<Work> oldestFirst = operations.values().iterator();
        while (operations.size() > KEPT_MAX) {
            if (oldestFirst.next().isDone()) {
                oldestFirst.remove();
            }
        }
        return id;
    }

    /** Responds with the result, or with the progress if there is no result within the given time. */
    CompletionStage<HttpResponse> await(String id, Duration wait) {
        Work work = find(id);
        CompletableFuture<Boolean> waited = new CompletableFuture<>();
        Cancellable timer = system.scheduler().scheduleOnce(wait, () -> waited.complete(false), system.dispatcher());
        work.result().whenComplete((result, failure) -> {
            waited.complete(true);
            timer.cancel();
        });
        return waited.thenCompose(done -> done
                ? work.result().thenApply(result -> Documents.response(200, result))
                : work.progress().get().thenApply(text -> Documents.response(202, new RequestState(id, text, null))));
    }

    private synchronized Work find(String id) {
        Work work = operations.get(id);
        if (work == null) {
            throw new ApiException(
                    404,
                    "unknown_operation",
                    "This node does not know the operation " + id + ": it has restarted, or the request went to another"
                            + " node. Check the group's status, or repeat the request.");
        }
        return work;
    }
}
