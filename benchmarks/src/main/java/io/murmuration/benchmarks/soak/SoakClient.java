package io.murmuration.benchmarks.soak;

import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException.ReplyLost;
import io.murmuration.benchmarks.soak.SoakMachine.Deposit;
import io.murmuration.benchmarks.soak.SoakMachine.Receipt;
import io.murmuration.benchmarks.soak.SoakModel.Call;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Sends the model's commands, and tells it the outcome of each. An unknown outcome is resolved by repeating the command
 * with its key. Thread-safe.
 */
final class SoakClient {
    /** Bounds the client's memory, at about 2 KB each. */
    private static final int IN_FLIGHT_MAX = 250_000;

    private static final Comparator<Acknowledged> OLDEST_FIRST =
            (one, other) -> Long.signum(one.dueNanos() - other.dueNanos());

    /** On two cores, the default executor would start a thread for each retry. */
    private static final Executor LATER = CompletableFuture.delayedExecutor(500, TimeUnit.MILLISECONDS, Runnable::run);

    private final BiFunction<String, Deposit, CompletionStage<Receipt>> service;
    private final SoakModel model;
    private final SoakVerdict verdict;
    private final Duration timeout;
    private final AtomicInteger unresolved = new AtomicInteger();
    private final org.HdrHistogram.Recorder micros = new org.HdrHistogram.Recorder(2);
    private final Queue<Acknowledged> kept = new PriorityBlockingQueue<>(1, OLDEST_FIRST);
    private final AtomicInteger repeated = new AtomicInteger();
    private volatile boolean stopped;

    /** A command to repeat before its key expires. */
    record Acknowledged(Call call, Receipt receipt, long dueNanos) {}

    SoakClient(
            BiFunction<String, Deposit, CompletionStage<Receipt>> service,
            SoakModel model,
            SoakVerdict verdict,
            Duration timeout) {
        this.service = service;
        this.model = model;
        this.verdict = verdict;
        this.timeout = timeout;
    }

    /** Sends a command of the measured load. It has failed unless its first call is answered in time. */
    void offer(long dueNanos, boolean keep) {
        verdict.offered();
        if (unresolved.get() >= IN_FLIGHT_MAX || System.nanoTime() - dueNanos > timeout.toNanos()) {
            verdict.failed("Not sent", "The client is too far behind, with " + unresolved + " commands in flight.");
            return;
        }
        Call call = model.next();
        CompletionStage<?> _ = send(call, (receipt, failure) -> {
            long nanos = System.nanoTime() - dueNanos;
            if (failure != null) {
                verdict.failed(
                        cause(failure).getClass().getSimpleName(),
                        String.valueOf(cause(failure).getMessage()));
            } else if (nanos > timeout.toNanos()) {
                verdict.failed("Late", "The reply came " + nanos / 1_000_000 + " ms after the command was due.");
            } else {
                micros.recordValue(nanos / 1_000);
                if (keep) {
                    kept.add(new Acknowledged(call, receipt, dueNanos));
                }
            }
        });
    }

    /** Returns the result of the first call. */
    CompletionStage<Receipt> send(Call call) {
        return send(call, (receipt, failure) -> {});
    }

    private CompletionStage<Receipt> send(Call call, BiConsumer<Receipt, @Nullable Throwable> firstResult) {
        unresolved.incrementAndGet();
        return service.apply(call.key(), call.deposit()).whenComplete((receipt, failure) -> {
            firstResult.accept(receipt, failure);
            if (failure == null || isFinal(cause(failure))) {
                resolved(call, receipt, failure);
            } else if (cause(failure) instanceof NotAppliedException) {
                model.notApplied(call);
                unresolved.decrementAndGet();
            } else {
                CompletionStage<?> _ = untilFinal(call).whenComplete((late, last) -> resolved(call, late, last));
            }
        });
    }

    /** Sends a command that must be applied, and so repeats it after a refusal too. */
    CompletionStage<?> sendUntilApplied(Call call) {
        unresolved.incrementAndGet();
        return untilFinal(call).whenComplete((receipt, failure) -> resolved(call, receipt, failure));
    }

    private void resolved(Call call, Receipt receipt, @Nullable Throwable failure) {
        if (failure == null) {
            model.replied(call, receipt);
        } else if (cause(failure) instanceof ReplyLost) {
            model.applied(call);
        } else {
            model.notApplied(call);
            verdict.violated("Rejected command", cause(failure).toString());
        }
        unresolved.decrementAndGet();
    }

    /** Repeats and forgets the kept commands that were due before a time. One thread at a time may call it. */
    void repeatDueBefore(long nanos) {
        while (!kept.isEmpty() && kept.element().dueNanos() - nanos < 0) {
            unresolved.incrementAndGet();
            CompletionStage<?> _ =
                    repeat(kept.remove()).whenComplete((receipt, failure) -> unresolved.decrementAndGet());
        }
    }

    int repeated() {
        return repeated.get();
    }

    /** Checks that a repeat gets the outcome of the first application. */
    CompletionStage<?> repeat(Acknowledged first) {
        repeated.incrementAndGet();
        return untilFinal(first.call()).whenComplete((receipt, failure) -> {
            boolean same = failure == null
                    ? receipt.equals(first.receipt())
                    : cause(failure) instanceof ReplyLost lost
                            && lost.index() == first.receipt().index();
            if (!same) {
                verdict.violated(
                        "Early key did not deduplicate",
                        first.call().key() + " got " + first.receipt() + ", and "
                                + (System.nanoTime() - first.dueNanos()) / 1_000_000_000 + " s later "
                                + (failure == null ? receipt : cause(failure)) + ".");
            }
        });
    }

    private CompletionStage<Receipt> untilFinal(Call call) {
        CompletableFuture<Receipt> result = new CompletableFuture<>();
        attempt(call, result);
        return result;
    }

    private void attempt(Call call, CompletableFuture<Receipt> result) {
        CompletionStage<?> _ = service.apply(call.key(), call.deposit()).whenComplete((receipt, failure) -> {
            if (failure == null) {
                result.complete(receipt);
            } else if (isFinal(cause(failure))) {
                result.completeExceptionally(failure);
            } else if (!stopped) {
                LATER.execute(() -> attempt(call, result));
            }
        });
    }

    private static boolean isFinal(Throwable cause) {
        return cause instanceof ReplyLost || cause instanceof NotAppliedException.Rejected;
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException
                ? Objects.requireNonNullElse(failure.getCause(), failure)
                : failure;
    }

    /** Whether the model knows the outcome of every command. */
    boolean isSettled() {
        return unresolved.get() == 0;
    }

    List<Acknowledged> kept() {
        return kept.stream().sorted(OLDEST_FIRST).toList();
    }

    /** Returns the microseconds that each successful command of the load has taken, since the last call. */
    Histogram takeLatencies() {
        return micros.getIntervalHistogram();
    }

    void stopRetrying() {
        stopped = true;
    }
}
