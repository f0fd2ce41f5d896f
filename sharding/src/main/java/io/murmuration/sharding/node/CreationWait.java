package io.murmuration.sharding.node;

import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.ReplicaRole;
import io.murmuration.machine.internal.RefusalCause;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells the log and the callers why the service is not created yet. A shard's client only knows that it finds no group.
 * Thread-safe, apart from {@link #note}.
 */
final class CreationWait {
    /** Nodes that start together need not be reported. */
    private static final int QUIET_TIMEOUTS = 20;

    private final NodeContext context;
    private final String service;

    /** What the last map was waiting for. */
    private volatile @Nullable String awaited;

    private long since;
    private boolean logged;

    CreationWait(NodeContext context, String service) {
        this.context = context;
        this.service = service;
    }

    /** Takes what a map is waiting for, or null. */
    void note(@Nullable String why) {
        long now = context.scheduler().nanos();
        if (!Objects.equals(why, awaited)) {
            awaited = why;
            since = now;
            logged = false;
        } else if (why != null
                && !logged
                && now - since
                        >= QUIET_TIMEOUTS * context.settings().electionTimeout().toNanos()) {
            logged = true;
            context.log().warn("[{}/{}] {}", service, context.settings().node(), why);
        }
    }

    /** Completes like the request, but takes the reason for a timeout from the map or its replica. */
    <R> CompletionStage<R> explain(CompletionStage<R> request, Supplier<@Nullable Replica<?>> placement) {
        CompletableFuture<R> result = new CompletableFuture<>();
        var _ = request.whenComplete((reply, failure) -> {
            if (failure == null) {
                result.complete(reply);
            } else if (Failures.cause(failure) instanceof NotAppliedException.NoLeader) {
                var unusedReason = reason(placement.get())
                        .whenComplete((why, stopped) -> result.completeExceptionally(
                                why == null ? failure : new NotAppliedException.NoLeader(why)));
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    private CompletionStage<@Nullable String> reason(@Nullable Replica<?> placement) {
        String known = awaited;
        if (known != null || placement == null) {
            return CompletableFuture.completedFuture(known == null ? null : waiting(known));
        }
        return placement.status().thenApply(status -> {
            String problem = String.valueOf(status.problem());
            if (RefusalCause.STORED_NAMESAKE.isQuotedIn(problem)) {
                return "The request has timed out, and nothing was sent. " + problem;
            }
            return status.replicaRole() == ReplicaRole.BOOTSTRAPPING ? waiting(problem) : null;
        });
    }

    private String waiting(String why) {
        return RefusalCause.NODES_AWAITED.reason(
                "The request has timed out, because " + service + " is waiting for more nodes. " + why);
    }
}
