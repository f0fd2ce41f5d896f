package io.murmuration.spring;

import io.murmuration.Murmuration;
import io.murmuration.Status;
import io.murmuration.bootstrap.AliveCheck;
import io.murmuration.bootstrap.ReadyCheck;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** Runs the checks of {@code /alive} and {@code /ready} for Spring. Each blocks for at most 3 s. Thread-safe. */
final class NodeHealth {
    private static final int GROUPS_SHOWN_MAX = 20;
    private static final long TIMEOUT_SECONDS = 3;

    private final ActorSystem<?> system;

    /**
     * The result of the health indicator.
     *
     * @param status the code of an Actuator status
     */
    record Report(String status, Map<String, Object> details) {}

    private record Surveyed(Status status, boolean healthy) {}

    NodeHealth(ActorSystem<?> system) {
        this.system = system;
    }

    boolean isAlive() {
        return ask(new AliveCheck(system.classicSystem()), false).join();
    }

    boolean isReady() {
        return ask(new ReadyCheck(system.classicSystem()), false).join();
    }

    /** Omits the text of a replica's problem, which can hold the application's data or a recovery token. */
    Report report() {
        CompletableFuture<List<Surveyed>> survey = ask(
                new ReplicaSurvey<Surveyed>(
                        system,
                        (rules, replica) -> replica.status().thenApply(now -> new Surveyed(now, rules.isHealthy(now))),
                        Surveyed::healthy)::run,
                List.of());
        String status = !isAlive() ? "DOWN" : isReady() ? "UP" : "OUT_OF_SERVICE";
        Map<String, Object> groups = new LinkedHashMap<>();
        survey.join().stream()
                .sorted(Comparator.comparing(Surveyed::healthy))
                .limit(GROUPS_SHOWN_MAX)
                .forEach(replica -> groups.put(replica.status().group(), describe(replica)));
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("node", system.settings().config().getString("murmuration.node"));
        details.put("replicas", Murmuration.get(system).replicas().size());
        details.put("groups", groups);
        return new Report(status, details);
    }

    private static Map<String, Object> describe(Surveyed replica) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("healthy", replica.healthy());
        details.put("role", replica.status().role());
        details.put("leader", Objects.requireNonNullElse(replica.status().leader(), ""));
        details.put("term", replica.status().term());
        return details;
    }

    private <T> CompletableFuture<T> ask(Supplier<CompletionStage<T>> check, T failed) {
        if (system.getWhenTerminated().toCompletableFuture().isDone()) {
            return CompletableFuture.completedFuture(failed);
        }
        return CompletableFuture.completedFuture(check)
                .thenCompose(Supplier::get)
                .exceptionally(failure -> failed)
                .completeOnTimeout(failed, TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
