package io.murmuration.bootstrap;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.actor.node.QuarantineStatus;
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
        Murmuration murmuration = Murmuration.get(Adapter.toTyped(system));
        if (QuarantineStatus.get(system).restartReason().isPresent()
                || !murmuration.failed().isEmpty()) {
            return CompletableFuture.completedFuture(false);
        }
        boolean begun =
                murmuration.hasGroups() || !system.settings().config().getBoolean("murmuration.bootstrap.storage");
        CompletionStage<Boolean> all = CompletableFuture.completedFuture(begun);
        for (Replica<?> replica : murmuration.replicas()) {
            all = all.thenCombine(replica.status(), (ready, status) -> ready && isHealthy(status));
        }
        return all;
    }

    /** A rolling restart moves on once this node is ready, so by then it must count toward the quorum. */
    private static boolean isHealthy(Status status) {
        return status.leader() != null && status.why() == null;
    }
}
