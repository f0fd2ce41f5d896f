package io.murmuration.http;

import io.murmuration.codec.cbor.DataClass;
import io.murmuration.machine.Query;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the callers of one {@link HttpApi#commandWhen} in turn, so that one job does not cost a command for each idle
 * worker. Callers with equal queries form a queue, and only its head waits for the condition. Each round of commands
 * ends before the next head reads the query, which is linearizable and so shows what the round has left.
 *
 * <p>A round has one command, and doubles while each reply shows that it has found work. So no more commands find
 * nothing than twice the jobs before them. {@link Admission} bounds the number of callers. Thread-safe.
 */
final class WorkerQueues {
    private final Executor executor;
    private final Map<Object, Workers> queues = new HashMap<>();

    private static final class Workers {
        final Set<Turn> waiting = new LinkedHashSet<>();
        // Of the current round.
        int running;
        int served;
        boolean exhausted;
        /** How many callers the head takes with it. */
        int followers;
    }

    WorkerQueues(Executor executor) {
        this.executor = executor;
    }

    /** Runs {@code submit} when the condition holds and it is this caller's turn, or when its wait ends. */
    <A> CompletionStage<Calls.Answer> run(
            Exchange exchange,
            Query<A> query,
            Predicate<? super A> condition,
            Supplier<CompletionStage<Calls.Answer>> submit) {
        // A class without fields may lack equals.
        DataClass data = DataClass.of(query.getClass());
        Turn turn = join(data != null && data.fields().isEmpty() ? query.getClass() : query);
        boolean queued = !turn.isHead.isDone();
        CompletableFuture<Void> ready = exchange.interruptible(() -> turn.isHead)
                .thenCompose(head ->
                        head ? turn.watch(exchange, query, condition) : CompletableFuture.<Void>completedFuture(null))
                .toCompletableFuture();
        // The wait itself gets the whole timeout. With only a moment left, it would fail for lack of a first answer.
        return (queued ? ready.orTimeout(exchange.timeout().toNanos(), TimeUnit.NANOSECONDS) : ready)
                .exceptionallyComposeAsync(
                        failure -> {
                            exchange.interrupt();
                            turn.leave(false);
                            Throwable cause = Failures.cause(failure);
                            return cause instanceof TimeoutException || exchange.waitWasTooShort(cause)
                                    ? CompletableFuture.completedFuture(null)
                                    : CompletableFuture.failedFuture(failure);
                        },
                        executor)
                .thenCompose(due -> submit.get())
                .whenComplete((answer, failure) -> turn.leave(failure == null && isWork(answer.value())));
    }

    private static boolean isWork(@Nullable Object reply) {
        return reply instanceof Optional<?> one
                ? one.isPresent()
                : reply instanceof Collection<?> some && !some.isEmpty();
    }

    private synchronized Turn join(Object query) {
        Workers workers = queues.computeIfAbsent(query, first -> new Workers());
        Turn turn = new Turn(query, workers);
        if (workers.running == 0) {
            workers.running = 1;
            turn.isHead.complete(true);
        } else {
            workers.waiting.add(turn);
        }
        return turn;
    }

    /** One caller's place in its queue. */
    private final class Turn {
        /** Completes when the caller joins a round. */
        final CompletableFuture<Boolean> isHead = new CompletableFuture<>();

        private final Object key;
        private final Workers workers;
        private boolean left;
        private volatile boolean sawNoWork;

        Turn(Object key, Workers workers) {
            this.key = key;
            this.workers = workers;
        }

        <A> CompletionStage<Void> watch(Exchange exchange, Query<A> query, Predicate<? super A> condition) {
            return exchange.await(query, answer -> {
                        boolean holds = condition.test(answer);
                        if (!holds) {
                            sawNoWork = true;
                        }
                        return holds;
                    })
                    .thenRun(this::callFollowers);
        }

        private void callFollowers() {
            synchronized (WorkerQueues.this) {
                int count = left || sawNoWork ? 0 : Math.min(workers.followers, workers.waiting.size());
                for (int called = 0; called < count; called++) {
                    callNext(false);
                }
            }
        }

        void leave(boolean served) {
            synchronized (WorkerQueues.this) {
                boolean ran = !left && !workers.waiting.remove(this);
                left = true;
                if (ran) {
                    workers.served += served ? 1 : 0;
                    workers.exhausted |= !served;
                    if (--workers.running == 0) {
                        endRound();
                    }
                }
            }
        }

        private void endRound() {
            workers.followers = (workers.exhausted ? 1 : 2) * workers.served - 1;
            workers.served = 0;
            workers.exhausted = false;
            if (workers.waiting.isEmpty()) {
                queues.remove(key);
            } else {
                callNext(true);
            }
        }

        /** On the executor, because the caller continues with the application's code. */
        private void callNext(boolean asHead) {
            Turn next = workers.waiting.iterator().next();
            workers.waiting.remove(next);
            workers.running++;
            executor.execute(() -> next.isHead.complete(asHead));
        }
    }
}
