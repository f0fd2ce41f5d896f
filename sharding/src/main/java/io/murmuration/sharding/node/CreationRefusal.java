package io.murmuration.sharding.node;

import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.machine.internal.RefusalCause;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Tells a caller that this node refuses to create the service. A shard's client only knows that it finds no group. */
final class CreationRefusal {
    private CreationRefusal() {}

    /** Completes like the request, but takes the reason for a timeout from the placement group's replica. */
    static <R> CompletionStage<R> explain(CompletionStage<R> request, Supplier<@Nullable Replica<?>> placement) {
        CompletableFuture<R> result = new CompletableFuture<>();
        var unused = request.whenComplete((reply, failure) -> {
            if (failure == null) {
                result.complete(reply);
                return;
            }
            Replica<?> replica =
                    Failures.cause(failure) instanceof NotAppliedException.NoLeader ? placement.get() : null;
            if (replica == null) {
                result.completeExceptionally(failure);
                return;
            }
            var unusedStatus = replica.status().whenComplete((status, stopped) -> {
                String problem = stopped == null ? String.valueOf(status.problem()) : "";
                result.completeExceptionally(
                        RefusalCause.STORED_NAMESAKE.isQuotedIn(problem)
                                ? new NotAppliedException.NoLeader(
                                        "The request has timed out, and nothing was sent. " + problem)
                                : failure);
            });
        });
        return result;
    }
}
