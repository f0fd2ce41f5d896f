package io.murmuration.bootstrap.admin;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;

/** The time by which an admin request ends, and polling until then. */
final class Deadline {
    private static final Duration POLL = Duration.ofMillis(50);

    private final ActorSystem system;
    private final long end;

    Deadline(ActorSystem system, Duration timeout) {
        this.system = system;
        this.end = System.nanoTime() + timeout.toNanos();
    }

    boolean isOver() {
        return end - System.nanoTime() <= 0;
    }

    /** Always positive, as the timeouts of {@code Replica} must be. */
    Duration remaining() {
        return Duration.ofMillis(Math.max(1, (end - System.nanoTime()) / 1_000_000));
    }

    /** This deadline, or an earlier one. */
    Deadline atMost(Duration timeout) {
        return timeout.compareTo(remaining()) < 0 ? new Deadline(system, timeout) : this;
    }

    /** Repeats a probe until its value meets the condition or the time is up, and returns the last value. */
    <T> CompletionStage<T> poll(Supplier<CompletionStage<T>> probe, Predicate<T> condition) {
        return poll(probe, condition, POLL);
    }

    <T> CompletionStage<T> poll(Supplier<CompletionStage<T>> probe, Predicate<T> condition, Duration interval) {
        CompletableFuture<T> last = new CompletableFuture<>();
        poll(probe, condition, interval, last);
        return last;
    }

    /** Does not compose the stages, because a chain of thousands would complete recursively. */
    private <T> void poll(
            Supplier<CompletionStage<T>> probe, Predicate<T> condition, Duration interval, CompletableFuture<T> last) {
        CompletableFuture.completedStage(probe)
                .thenCompose(Supplier::get)
                .thenAccept(value -> {
                    if (condition.test(value) || isOver()) {
                        last.complete(value);
                    } else {
                        system.scheduler()
                                .scheduleOnce(
                                        interval, () -> poll(probe, condition, interval, last), system.dispatcher());
                    }
                })
                .exceptionally(failure -> {
                    last.completeExceptionally(failure);
                    return null;
                });
    }
}
