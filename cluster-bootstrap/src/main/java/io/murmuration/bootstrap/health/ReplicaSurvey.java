package io.murmuration.bootstrap.health;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;

/**
 * Asks all replicas on this node at once. A node with a sharded service asks the unhealthy ones a second time: a move
 * may have begun or ended during the first, and a leadership transfer leaves followers without a leader for a moment.
 */
public record ReplicaSurvey<T>(
        ActorSystem<?> system, BiFunction<HealthRules, Replica<?>, CompletionStage<T>> ask, Predicate<T> healthy) {
    private static final Duration SECOND_LOOK_AFTER = Duration.ofMillis(250);

    /** A slower first look has met a stalled replica, and a second one would exceed the health check's timeout. */
    private static final Duration FIRST_LOOK_MAX = Duration.ofSeconds(1);

    private record Answer<T>(Replica<?> replica, T value) {}

    /** Returns the answers, sorted by group, within about two seconds. May be called many times. */
    public CompletionStage<List<T>> run() {
        long began = System.nanoTime();
        List<Replica<?>> replicas = Murmuration.get(system).replicas().stream()
                .sorted(Comparator.comparing(Replica::group))
                .toList();
        HealthRules rules = HealthRules.of(system);
        return all(replicas.stream().map(replica -> answer(rules, replica)).toList())
                .thenCompose(answers -> {
                    if (rules.services().isEmpty()
                            || answers.stream().map(Answer::value).allMatch(healthy)) {
                        return CompletableFuture.completedStage(answers);
                    }
                    return System.nanoTime() - began > FIRST_LOOK_MAX.toNanos()
                            ? CompletableFuture.completedStage(stillRunning(answers))
                            : Patterns.after(SECOND_LOOK_AFTER, system, () -> secondLook(answers));
                })
                .thenApply(answers -> answers.stream().map(Answer::value).toList());
    }

    private CompletionStage<List<Answer<T>>> secondLook(List<Answer<T>> first) {
        HealthRules rules = HealthRules.of(system);
        return all(stillRunning(first).stream()
                        .map(answer -> healthy.test(answer.value())
                                ? CompletableFuture.completedStage(answer)
                                : answer(rules, answer.replica()))
                        .toList())
                .thenApply(this::stillRunning);
    }

    /** A replica that stops while it is being asked never answers, and so appears to have stalled. */
    private List<Answer<T>> stillRunning(List<Answer<T>> answers) {
        Set<Replica<?>> running = Set.copyOf(Murmuration.get(system).replicas());
        return answers.stream()
                .filter(answer -> running.contains(answer.replica()))
                .toList();
    }

    private CompletionStage<Answer<T>> answer(HealthRules rules, Replica<?> replica) {
        return ask.apply(rules, replica).thenApply(value -> new Answer<>(replica, value));
    }

    /** The values of all stages, in order. */
    public static <V> CompletionStage<List<V>> all(List<CompletionStage<V>> stages) {
        List<CompletableFuture<V>> futures =
                stages.stream().map(CompletionStage::toCompletableFuture).toList();
        return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> futures.stream().map(CompletableFuture::join).toList());
    }
}
