package io.murmuration.bootstrap;

import io.murmuration.Murmuration;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.actor.replica.OccupiedLeaders;
import io.murmuration.persistence.MurmurationStorage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * The liveness check behind {@code /alive}. It passes unless the journal has failed, a group has stopped permanently,
 * or a quarantine or an endless query requires this node to restart. In the last two cases the stage fails, because
 * only then does Pekko Management include the reason in its response. The check never fails for the lack of a leader,
 * since a restart does not help an election.
 */
public final class AliveCheck implements Supplier<CompletionStage<Boolean>> {
    private final ActorSystem system;

    /**
     * Creates the check. Called by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public AliveCheck(ActorSystem system) {
        this.system = system;
    }

    @Override
    public CompletionStage<Boolean> get() {
        Optional<String> reason = QuarantineStatus.get(system)
                .restartReason()
                .or(OccupiedLeaders.of(Adapter.toTyped(system))::restartReason);
        if (reason.isPresent()) {
            return CompletableFuture.failedFuture(new IllegalStateException(reason.get()));
        }
        boolean groupsLive = Murmuration.get(Adapter.toTyped(system)).failed().isEmpty();
        return CompletableFuture.completedFuture(
                groupsLive && !MurmurationStorage.get(system).isFailed());
    }
}
