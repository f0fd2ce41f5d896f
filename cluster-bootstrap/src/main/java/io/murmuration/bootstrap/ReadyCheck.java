package io.murmuration.bootstrap;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.actor.status.ReadyRule;
import io.murmuration.bootstrap.health.HealthRules;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.sharding.Sharding;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * The readiness check behind {@code /ready}. A node that serves something passes it despite faults that all members
 * share, or that its callers do not notice. It fails while one of its replicas is stopped, halted or catching up, and
 * that group serves elsewhere. With {@code murmuration.bootstrap.strict-readiness}, every replica must know a leader
 * and report no problem.
 *
 * <p>A node with storage is not ready until it has a replica or a client, because the check is served as soon as the
 * journal is recovered, when the application may still be starting. A node that must restart is not ready either; see
 * {@link AliveCheck}.
 *
 * <p>A sharded service fails the check while it cannot serve on this node, but not because a replica is moving, a
 * halted replica is no longer assigned to this node, or its placement group lacks a quorum. A service that is not
 * created yet fails it only on a node that serves nothing else.
 */
public final class ReadyCheck implements Supplier<CompletionStage<Boolean>> {
    static final String STRICT = "murmuration.bootstrap.strict-readiness";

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
        HealthRules rules = HealthRules.of(typed);
        if (!system.settings().config().getBoolean(STRICT)) {
            return new ReplicaSurvey<>(
                            typed, ReadyCheck::judge, judged -> judged.verdict() != ReadyRule.Verdict.OWN_FAULT)
                    .run()
                    .thenApply(replicas -> ReadyRule.isReady(replicas, rules.parts()));
        }
        return new ReplicaSurvey<Boolean>(
                        typed, (now, replica) -> replica.status().thenApply(now::isHealthy), healthy -> healthy)
                .run()
                .thenApply(replicas -> rules.problem().isEmpty() && !replicas.contains(false));
    }

    private static CompletionStage<ReadyRule.Judged> judge(HealthRules rules, Replica<?> replica) {
        return ((GatewayReplica<?>) replica).check().thenApply(check -> ReadyRule.judge(check, rules.parts()));
    }

    /** Anyone may call {@code /ready}, so this omits names and messages, which can hold the application's data. */
    String cause() {
        return nodeProblem()
                .or(() -> HealthRules.of(Adapter.toTyped(system))
                        .problem()
                        .map(details -> "A sharded service cannot serve on this node."))
                .orElse("A replica knows no leader or has a problem, or another check fails.");
    }

    private Optional<String> nodeProblem() {
        var typed = Adapter.toTyped(system);
        Murmuration murmuration = Murmuration.get(typed);
        if (QuarantineStatus.get(system).restartReason().isPresent()
                || !murmuration.failed().isEmpty()) {
            return Optional.of("This node must be restarted.");
        }
        boolean begun = murmuration.hasGroups()
                || !Sharding.get(typed).services().isEmpty()
                || !system.settings().config().getBoolean("murmuration.bootstrap.storage");
        return begun ? Optional.empty() : Optional.of("This node has not started any group.");
    }
}
