package io.murmuration.bootstrap;

import io.murmuration.Murmuration;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.bootstrap.health.HealthRules;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * The readiness check behind {@code /ready}. It passes while every replica on this node knows a leader and reports no
 * problem. A node with storage is not ready until it has a replica or a client, because the check is served as soon as
 * the journal is recovered, when the application may still be starting. A node that must restart is not ready either;
 * see {@link AliveCheck}.
 *
 * <p>A sharded service fails the check while it cannot serve on this node, but not because a replica is moving, a
 * halted replica is no longer assigned to this node, or its placement group lacks a quorum.
 *
 * @since 0.1.0
 */
public final class ReadyCheck implements Supplier<CompletionStage<Boolean>> {
    private final ActorSystem system;

    /**
     * Creates the check. Called by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public ReadyCheck(ActorSystem system) {
        this.system = system;
    }

    @Override
    public CompletionStage<Boolean> get() {
        if (nodeProblem().isPresent()) {
            return CompletableFuture.completedFuture(false);
        }
        var typed = Adapter.toTyped(system);
        return new ReplicaSurvey<Boolean>(
                        typed, (now, replica) -> replica.status().thenApply(now::isHealthy), healthy -> healthy)
                .run()
                .thenApply(replicas -> !replicas.contains(false));
    }

    /** Anyone may call {@code /ready}, so this omits names and messages, which can hold the application's data. */
    Optional<String> nodeProblem() {
        var typed = Adapter.toTyped(system);
        Murmuration murmuration = Murmuration.get(typed);
        if (QuarantineStatus.get(system).restartReason().isPresent()
                || !murmuration.failed().isEmpty()) {
            return Optional.of("This node must be restarted.");
        }
        HealthRules rules = HealthRules.of(typed);
        boolean begun = murmuration.hasGroups()
                || !rules.services().isEmpty()
                || !system.settings().config().getBoolean("murmuration.bootstrap.storage");
        return begun
                ? rules.problem().map(details -> "A sharded service cannot serve on this node.")
                : Optional.of("This node has not started any group.");
    }
}
