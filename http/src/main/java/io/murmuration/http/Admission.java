package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.machine.internal.ClientDetails;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Bounds the requests in flight, and drains them. Waiters have their own bound, and each shard has a share of both, so
 * neither can starve the others. Thread-safe.
 */
final class Admission {
    private final Slots<Exchange> requests;
    private final Slots<Exchange> waiters;
    private final BodyBudget budget;
    private boolean closed;

    private record BodyOwner(Slots<Exchange> pool, int shard) {}

    Admission(HttpSettings settings, GroupClient client, BodyBudget budget) {
        int shards = client instanceof ClientDetails details ? details.shards() : 1;
        this.requests = new Slots<>(settings.requestsMax(), shards, false);
        this.waiters = new Slots<>(settings.waitersMax(), shards, true);
        this.budget = budget;
    }

    /** Counts an exchange until it has finished, or throws a {@link Refusal}. */
    void admit(Exchange exchange) {
        Slots<Exchange> pool = exchange.waits() ? waiters : requests;
        synchronized (this) {
            if (closed) {
                throw new Refusal(Failures.stopping(Problem.Outcome.NOT_APPLIED));
            }
            if (!pool.take(exchange)) {
                throw new Refusal(
                        Problem.Code.OVERLOADED,
                        "This node already has " + pool.max() + (exchange.waits() ? " waiting" : "")
                                + " requests in flight. Retry later, or on another node.");
            }
        }
        exchange.onShard(shard -> assign(pool, exchange, shard));
        var unused = exchange.finished().thenRun(() -> {
            synchronized (this) {
                pool.release(exchange);
            }
        });
    }

    private void assign(Slots<Exchange> pool, Exchange exchange, int shard) {
        synchronized (this) {
            if (!pool.assign(exchange, shard, System.nanoTime())) {
                throw new Refusal(
                        Problem.Code.OVERLOADED,
                        "The requests that wait for "
                                + (shard == ClientDetails.ALL_SHARDS ? "all shards" : "shard " + shard)
                                + " have used their share of this node's " + pool.max() + " slots for"
                                + (exchange.waits() ? " waiting" : "") + " requests. Retry later, or on another node.");
            }
        }
        // A body stays with the shard of the request's first call.
        long bytes = exchange.bodyBytes().getAndSet(0);
        if (bytes > 0) {
            BodyOwner owner = new BodyOwner(pool, shard);
            budget.assign(owner, bytes, exchange.waits());
            var unused = exchange.finished().thenRun(() -> budget.unassign(owner, bytes));
        }
    }

    /** Refuses new requests and ends all waits. The others get their answers, or are aborted after {@code grace}. */
    CompletableFuture<Void> drain(Duration grace) {
        Set<Exchange> open;
        synchronized (this) {
            closed = true;
            open = new HashSet<>(requests.taken());
            open.addAll(waiters.taken());
        }
        open.forEach(Exchange::interrupt);
        List<CompletableFuture<Void>> ends =
                open.stream().map(Exchange::finished).toList();
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, grace.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> open.forEach(Exchange::abort));
    }
}
