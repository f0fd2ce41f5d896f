package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The last view of one group that one node returned, and the only request for the next one. Thread-safe. */
final class NodeView {
    /** A view this young is shared with other viewers instead of being requested again. */
    private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** After a request has timed out, viewers do not wait for the next ones for this long. */
    private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** A stalled replica takes longer to answer than a viewer waits, so its view counts as current for this long. */
    private static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final String node;
    private final Supplier<CompletionStage<JsonNode>> source;
    private CompletableFuture<Void> request = DONE;
    private @Nullable JsonNode view;
    private long viewedAt;
    /** Why the last request that has ended failed. */
    private @Nullable Throwable failure;

    private long endedAt = System.nanoTime() - SILENT_NANOS;

    /** The stages of {@code source} must always complete, with a {@link TimeoutException} if the node is silent. */
    NodeView(String node, Supplier<CompletionStage<JsonNode>> source) {
        this.node = node;
        this.source = source;
    }

    /** Requests the view unless that is redundant. The stage completes when there is nothing more to wait for. */
    synchronized CompletableFuture<Void> refresh() {
        long sinceEnd = System.nanoTime() - endedAt;
        boolean silent = failure instanceof TimeoutException && sinceEnd < SILENT_NANOS;
        if (request.isDone() && sinceEnd >= SHARED_NANOS) {
            request = source.get().handle(this::ended).toCompletableFuture();
        }
        return silent ? DONE : request;
    }

    private synchronized @Nullable Void ended(@Nullable JsonNode answer, @Nullable Throwable thrown) {
        endedAt = System.nanoTime();
        failure = thrown == null ? null : ApiException.unwrap(thrown);
        if (answer != null) {
            view = answer;
            viewedAt = endedAt;
        }
        return null;
    }

    /** The nodes that the last view names. None if the node has failed to answer since, as they may have left. */
    synchronized List<String> names() {
        List<String> names = new ArrayList<>();
        if (view != null && failure == null) {
            for (String key : List.of("members", "outgoing", "learners")) {
                view.path(key).forEach(name -> names.add(name.asText()));
            }
            if (view.path("leader").isTextual()) {
                names.add(view.path("leader").asText());
            }
        }
        return names;
    }

    /** Describes the node to a viewer whose request began at {@code since}, from {@code System.nanoTime}. */
    synchronized ObjectNode document(String requester, long since) {
        long age = System.nanoTime() - viewedAt;
        ObjectNode json = Documents.object()
                .put("node", node)
                .put("ageMillis", view == null ? null : Long.valueOf(TimeUnit.NANOSECONDS.toMillis(age)))
                .put("error", error(requester, since, age));
        return json.set("view", view);
    }

    private @Nullable String error(String requester, long since, long age) {
        if (failure instanceof ApiException refusal) {
            return refusal.getMessage();
        }
        if (failure == null
                && view != null
                && (since - viewedAt <= SHARED_NANOS || (age < STALLED_NANOS && isStalled(view)))) {
            return null;
        }
        return node.equals(requester)
                ? "The replica on " + node + " has not answered in time: it is stalled, or the CPU is overloaded."
                : node + " does not answer " + requester + ": it is down, paused or unreachable, or it runs a release"
                        + " without the console.";
    }

    private static boolean isStalled(JsonNode view) {
        return view.path("findings").findValuesAsText("kind").contains(Finding.Kind.STALLED.name());
    }
}
