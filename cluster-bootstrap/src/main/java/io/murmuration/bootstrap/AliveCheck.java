package io.murmuration.bootstrap;

import io.murmuration.Murmuration;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.persistence.MurmurationStorage;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Alive unless the journal has failed, a group has ended for good, or a quarantine requires this node to restart. In
 * the last case the stage fails, because only then does Pekko Management put a reason into its response. Never depends
 * on who leads: a restart would not help an election.
 *
 * @since 0.1.0
 */
public final class AliveCheck implements Supplier<CompletionStage<Boolean>> {
    private final ActorSystem system;

    /**
     * Made by Pekko Management.
     *
     * @param system the node's ActorSystem
     */
    public AliveCheck(ActorSystem system) {
        this.system = system;
    }

    @Override
    public CompletionStage<Boolean> get() {
        Optional<String> quarantine = QuarantineStatus.get(system).restartReason();
        if (quarantine.isPresent()) {
            return CompletableFuture.failedFuture(new IllegalStateException(quarantine.get()));
        }
        boolean groupsLive = Murmuration.get(Adapter.toTyped(system)).failed().isEmpty();
        return CompletableFuture.completedFuture(
                groupsLive && !MurmurationStorage.get(system).isFailed());
    }
}
