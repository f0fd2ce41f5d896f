package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.FairShare;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the requests in flight, and drains them. Waiters have their own bound, and each shard has a share of both, so
 * neither can starve the others. A waiter that finds no slot takes one of the largest partition. Thread-safe.
 */
final class Admission {
    private final Pool requests;
    private final Pool waiters;
    private final BodyBudget budget;
    private final Executor dispatcher;

    /** Null without partitions. It counts the waiters whose partition is not known yet, by caller. */
    private final @Nullable FairShare arriving;

    private final Set<Object> evicted = new HashSet<>();
    private boolean closed;

    /** A request is open before its body is read, and counts toward the share of a shard only later. */
    private record Pool(int max, String name, Set<Exchange> open, FairShare shares) {}

    Admission(HttpSettings settings, GroupClient client, BodyBudget budget, Executor dispatcher) {
        int shards = client instanceof ClientDetails details ? details.shards() : 1;
        this.requests = new Pool(settings.requestsMax(), "requests", new HashSet<>(), new FairShare(shards, false));
        this.waiters =
                new Pool(settings.waitersMax(), "waiting requests", new HashSet<>(), new FairShare(shards, true));
        this.budget = budget;
        this.dispatcher = dispatcher;
        this.arriving = Scope.partitionsOf(client).isDeclared() ? new FairShare(FairShare.ANY_GROUPS, true) : null;
    }

    /** Counts an exchange until it has finished, or throws a {@link Refusal}. */
    synchronized void admit(Exchange exchange) {
        Pool pool = exchange.waits() ? waiters : requests;
        if (closed) {
            throw new Refusal(Failures.stopping(Problem.Outcome.NOT_APPLIED));
        } else if ((arriving != null && exchange.waits())
                ? !arriving.take(exchange, exchange.caller().name(), 1, pool.max(), 0)
                : pool.open().size() >= pool.max()) {
            throw overloaded("This node already has " + pool.max() + " " + pool.name() + " in flight.");
        }
        pool.open().add(exchange);
        exchange.occupy((shard, partition) -> assign(pool, exchange, shard, partition));
        var _ = exchange.finished().thenRun(() -> release(pool, exchange));
    }

    private synchronized void assign(Pool pool, Exchange exchange, int shard, @Nullable String partition) {
        if (!pool.open().contains(exchange)) {
            return;
        } else if (arriving != null && partition != null) {
            arriving.release(exchange);
            takeOrEvict(exchange, shard, partition);
        } else if (!pool.shares().take(exchange, shard, 1, pool.max(), System.nanoTime())) {
            throw overloaded("The requests that wait for "
                    + (shard == ClientDetails.ALL_SHARDS ? "all shards" : "shard " + shard)
                    + " have used their share of this node's " + pool.max() + " slots for " + pool.name() + ".");
        }
        // A body stays with the shard of the request's first call.
        long bytes = exchange.bodyBytes().getAndSet(0);
        if (bytes > 0) {
            budget.assign(exchange, List.of(pool.shares(), shard), bytes, exchange.waits());
        }
    }

    private void takeOrEvict(Exchange exchange, int shard, String partition) {
        List<Object> payers = evicted.contains(exchange)
                ? null
                : waiters.shares().takeOrEvict(exchange, shard, partition, waiters.max(), 0);
        if (payers == null) {
            throw shareUsed();
        }
        for (Object payer : payers) {
            evicted.add(payer);
            dispatcher.execute(() -> {
                ((Exchange) payer).evicted().complete(shareUsed());
                ((Exchange) payer).interrupt();
            });
        }
    }

    private Refusal shareUsed() {
        return overloaded("The waiting requests of this partition have used their share of this node's " + waiters.max()
                + " slots.");
    }

    private synchronized void release(Pool pool, Exchange exchange) {
        if (arriving != null) {
            arriving.release(exchange);
            evicted.remove(exchange);
        }
        pool.open().remove(exchange);
        pool.shares().release(exchange);
        budget.unassign(exchange);
    }

    private static Refusal overloaded(String cause) {
        return new Refusal(Problem.Code.OVERLOADED, cause + " Retry later, or on another node.");
    }

    /** Refuses new requests and ends all waits. The others get their answers, or are aborted after {@code grace}. */
    CompletableFuture<Void> drain(Duration grace) {
        Set<Exchange> open;
        synchronized (this) {
            closed = true;
            open = new HashSet<>(requests.open());
            open.addAll(waiters.open());
        }
        open.forEach(Exchange::interrupt);
        List<CompletableFuture<Void>> ends =
                open.stream().map(Exchange::finished).toList();
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, grace.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> open.forEach(Exchange::abort));
    }
}
