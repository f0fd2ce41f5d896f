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
 * Ready while every group that runs on this node knows a leader, and nothing is wrong with this node's part in it. A
 * node with a folder is not ready before it has a replica or a client: it is asked as soon as the journal is read, when
 * the application may still be starting. Nor is a node ready that must restart, see {@link AliveCheck}.
 *
 * @since 0.1.0
 */
public final class ReadyCheck implements Supplier<CompletionStage<Boolean>> {
    private final ActorSystem system;

    /**
     * Made by Pekko Management.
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
            all = all.thenCombine(replica.status(), (ready, status) -> ready && isWell(status));
        }
        return all;
    }

    /** Whoever restarts nodes one by one goes on when this one is ready: by then it must count. */
    private static boolean isWell(Status status) {
        return status.leader() != null && status.why() == null;
    }
}
