package io.murmuration.sharding.page;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.Query;
import io.murmuration.sharding.page.PageRequests.ReadChecksum;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One wait for a page. Each round reads the page, and then waits on each of its shards until one's rows differ from
 * those that were read, so no lasting change is missed. A count is repeated after a pause instead, because watching it
 * would scan its range after every change. Thread-safe.
 */
final class PageWait<R, T> {
    /** Bounds the reads of a range that changes all the time, or that two replicas have encoded differently. */
    private static final long ROUND_NANOS_MIN = 100_000_000;

    private static final long COUNT_PAUSE_NANOS = 1_000_000_000;

    private final ShardedPages service;
    private final Query<R> query;
    private final Supplier<Duration> left;
    private final Function<R, Optional<T>> outcome;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile @Nullable CompletableFuture<?> step;
    private volatile boolean answered;

    /** {@code outcome} returns the result of the wait if an answer ends it. */
    PageWait(ShardedPages service, Query<R> query, Supplier<Duration> left, Function<R, Optional<T>> outcome) {
        this.service = service;
        this.query = query;
        this.left = left;
        this.outcome = outcome;
    }

    CompletableFuture<T> start() {
        var _ = result.whenComplete((value, failure) -> cancelIfEnded());
        read();
        return result;
    }

    private void read() {
        if (result.isDone()) {
            return;
        }
        long nextRound = service.scheduler().nanos() + ROUND_NANOS_MIN;
        PageRead<R> read = new PageRead<>(service, query, left, true);
        after(read.start(), answer -> {
            answered = true;
            outcome.apply(answer).ifPresentOrElse(result::complete, () -> watch(read.parts(), nextRound));
        });
    }

    private void watch(List<PageRead.Part> parts, long nextRound) {
        Duration timeout = left.get();
        if (timeout.compareTo(Duration.ZERO) <= 0) {
            fail(new TimeoutException());
            return;
        }
        if (parts.isEmpty()) {
            long pause = Math.min(COUNT_PAUSE_NANOS, TimeUnit.NANOSECONDS.convert(timeout));
            var unusedCancel = service.scheduler().schedule(pause, this::read);
            return;
        }
        CompletableFuture<Boolean> changed = new CompletableFuture<>();
        after(changed, any -> {
            var unusedCancel = service.scheduler()
                    .schedule(Math.max(0, nextRound - service.scheduler().nanos()), this::read);
        });
        for (PageRead.Part part : parts) {
            CompletableFuture<?> wait = service.slots()
                    .get(part.shard())
                    .await(
                            timeout,
                            (client, rest) -> client.await(
                                    new ReadChecksum(part.rows()), now -> now.value() != part.checksum(), rest));
            CompletableFuture<?> unused = wait.handle((now, failure) ->
                    failure == null ? changed.complete(true) : changed.completeExceptionally(failure));
            unused = changed.whenComplete((any, failure) -> wait.cancel(false));
        }
    }

    private <V> void after(CompletableFuture<V> next, Consumer<V> then) {
        step = next;
        cancelIfEnded();
        var _ = next.whenComplete((value, failure) -> {
            try {
                if (failure == null) {
                    then.accept(value);
                } else {
                    fail(failure);
                }
            } catch (Throwable thrown) {
                result.completeExceptionally(thrown); // the caller's condition
            }
        });
    }

    /** As in one group, a wait that has seen an answer times out, even if its last request got none. */
    private void fail(Throwable failure) {
        boolean expired =
                failure instanceof TimeoutException || (answered && failure instanceof NotAppliedException.NoLeader);
        result.completeExceptionally(
                expired
                        ? new TimeoutException("The query " + query.getClass().getSimpleName() + " of the service "
                                + service.definition().name() + " did not have the awaited answer within the timeout.")
                        : failure);
    }

    private void cancelIfEnded() {
        CompletableFuture<?> current = step;
        if (current != null && result.isDone()) {
            current.cancel(false);
        }
    }
}
