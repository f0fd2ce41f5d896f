package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.driver.Erasure;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** Replaces the group actor while a replica is erased, so that the group cannot be started meanwhile. */
public final class ReplicaRemoval {

    private ReplicaRemoval() {}

    /**
     * Erases the replica, and then waits to be stopped like any group.
     *
     * @param erased completed with the result
     */
    public static Behavior<GroupMessage> create(
            String group, GroupSettings settings, Erasure.Reason reason, CompletableFuture<Void> erased) {
        return Behaviors.setup(context -> {
            context.setLoggerName(ReplicaRemoval.class);
            context.getLog().info("[{}/{}] replica is being removed", group, settings.node());
            var _ = ReplicaEraser.spawn(context, group, settings, reason);
            ActorSystem<?> system = context.getSystem();
            var unusedStage = erased.thenRun(() -> NodeReplayMismatches.erased(system, group));
            return waiting(erased, false);
        });
    }

    private static Behavior<GroupMessage> waiting(CompletableFuture<Void> erased, boolean stopped) {
        return Behaviors.receive(GroupMessage.class)
                .onMessage(
                        GroupMessage.Stop.class, stop -> erased.isDone() ? Behaviors.stopped() : waiting(erased, true))
                .onMessage(GroupMessage.Erased.class, ended -> {
                    Throwable failure = ended.failure();
                    var _ = failure == null ? erased.complete(null) : erased.completeExceptionally(failure);
                    return stopped ? Behaviors.stopped() : Behaviors.same();
                })
                .build();
    }
}
