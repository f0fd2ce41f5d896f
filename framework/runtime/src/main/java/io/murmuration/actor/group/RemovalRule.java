package io.murmuration.actor.group;

import io.murmuration.Finding;
import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.Status;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.core.model.text.Remedy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Decides whether a running replica may be stopped and erased. */
public final class RemovalRule {

    private RemovalRule() {}

    /**
     * Asks the replica.
     *
     * @param stored finds out whether its node stores data of the group
     * @return whether to erase it whatever its journal says. Fails if it may be a member
     */
    public static CompletionStage<Boolean> force(Replica<?> replica, Supplier<CompletionStage<Boolean>> stored) {
        return replica.status()
                .thenCompose(status -> replica.explain().thenCompose(explanation -> {
                    if (status.replicaRole().isHalted()
                            || explanation.findings().stream()
                                    .anyMatch(each -> each.kind() == Finding.Kind.NOT_A_MEMBER)) {
                        return CompletableFuture.completedFuture(true);
                    }
                    CompletionStage<Boolean> member =
                            status.replicaRole().isStarting() ? stored.get() : CompletableFuture.completedFuture(true);
                    // Not forced, because the replica may be added before it has stopped.
                    return member.thenCompose(found -> found
                            ? CompletableFuture.failedFuture(refusal(status))
                            : CompletableFuture.completedFuture(false));
                }));
    }

    /**
     * A replica that has read its journal and still looks for its group is no member, so removing it would not help.
     */
    private static IllegalStateException refusal(Status status) {
        if (!status.replicaRole().isStarting() || status.replicaRole() == ReplicaRole.RECOVERING) {
            return Erasure.stillMember(status.group(), status.node());
        }
        return new IllegalStateException(status.node() + " stores data of group " + status.group()
                + ", which has not started there. If that is a restored backup that you want to discard, "
                + Remedy.named(Remedy.forceErase(status.node()), status.group()) + ".");
    }
}
