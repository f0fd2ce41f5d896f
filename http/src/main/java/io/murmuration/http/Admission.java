package io.murmuration.http;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Bounds the requests in flight, and drains them. Waiters have their own bound, so they cannot starve others. */
final class Admission {
    private final HttpSettings settings;
    private final Set<Exchange> requests = new HashSet<>();
    private final Set<Exchange> waiters = new HashSet<>();
    private boolean closed;

    Admission(HttpSettings settings) {
        this.settings = settings;
    }

    /** Counts an exchange until it has finished, or throws a {@link Refusal}. */
    void admit(Exchange exchange) {
        Set<Exchange> pool = exchange.waits() ? waiters : requests;
        int max = exchange.waits() ? settings.waitersMax() : settings.requestsMax();
        synchronized (this) {
            if (closed) {
                throw new Refusal(Failures.stopping(Problem.Outcome.NOT_APPLIED));
            }
            if (pool.size() >= max) {
                throw new Refusal(Problem.of(
                        Problem.Code.OVERLOADED,
                        "This node already has " + max + (exchange.waits() ? " waiting" : "")
                                + " requests in flight. Retry later, or on another node."));
            }
            pool.add(exchange);
        }
        var unused = exchange.finished().thenRun(() -> {
            synchronized (this) {
                pool.remove(exchange);
            }
        });
    }

    /** Refuses new requests and ends all waits. The others get their answers, or are aborted after {@code grace}. */
    CompletableFuture<Void> drain(Duration grace) {
        Set<Exchange> open;
        synchronized (this) {
            closed = true;
            open = new HashSet<>(requests);
            open.addAll(waiters);
        }
        open.forEach(Exchange::interrupt);
        List<CompletableFuture<Void>> ends =
                open.stream().map(Exchange::finished).toList();
        return CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, grace.toNanos(), TimeUnit.NANOSECONDS)
                .thenRun(() -> open.forEach(Exchange::abort));
    }
}
