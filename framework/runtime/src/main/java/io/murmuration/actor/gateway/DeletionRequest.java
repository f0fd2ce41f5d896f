package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.GroupSettings;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.admin.AdminRequest;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link io.murmuration.ReplicaAdmin#deleteGroup}. Its result comes from this node's replica, not the
 * leader.
 */
final class DeletionRequest {

    private static final long POLL_NANOS = 50_000_000;

    private final GatewayHandle handle;
    private final BiFunction<AdminRequest, Duration, CompletionStage<?>> adminRequests;
    private final Executor callers;
    private final long deadline;
    private final long activatedBy;
    private final CompletableFuture<Void> result = new CompletableFuture<>();

    private DeletionRequest(
            GatewayHandle handle,
            BiFunction<AdminRequest, Duration, CompletionStage<?>> adminRequests,
            Executor callers,
            Duration timeout,
            Duration activationTimeout) {
        this.handle = handle;
        this.adminRequests = adminRequests;
        this.callers = callers;
        long now = handle.gateway().nanos();
        this.deadline = now + TimeUnit.NANOSECONDS.convert(timeout);
        this.activatedBy =
                now + Math.min(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS.convert(activationTimeout));
    }

    static CompletionStage<Void> submit(
            GatewayHandle handle,
            GroupSettings settings,
            BiFunction<AdminRequest, Duration, CompletionStage<?>> adminRequests,
            Executor callers,
            Duration timeout) {
        Duration activationTimeout =
                settings.featureLevelMax() < FeatureLevel.LINEAGE ? Duration.ZERO : settings.askTimeout();
        DeletionRequest request = new DeletionRequest(handle, adminRequests, callers, timeout, activationTimeout);
        var _ = handle.deletion().ended().whenCompleteAsync((done, failure) -> request.end(failure), callers);
        request.sendWhenActive();
        return request.result.minimalCompletionStage();
    }

    /**
     * Waits for the feature level, because a leader of an older build cannot read the request. A new group needs a
     * moment to activate the level.
     */
    private void sendWhenActive() {
        long now = handle.gateway().nanos();
        if (handle.deletion().committed().isDone()) {
            return;
        }
        if (handle.featureLevel().getAsInt() >= FeatureLevel.LINEAGE) {
            var _ = adminRequests
                    .apply(new AdminRequest.DeleteGroup(), Duration.ofNanos(Math.max(1, deadline - now)))
                    .whenComplete((never, failure) -> {
                        if (!handle.deletion().committed().isDone()) {
                            end(failure);
                        }
                    });
        } else if (Deadline.due(activatedBy, now)) {
            end(new DeclinedException("A group can be deleted once feature level " + FeatureLevel.LINEAGE
                    + " is active, and this replica has not seen its activation. Call explain() on this node and on"
                    + " the leader."));
        } else {
            var _ = handle.gateway().schedule(() -> callers.execute(this::sendWhenActive), POLL_NANOS);
        }
    }

    private void end(@Nullable Throwable failure) {
        var _ = failure == null ? result.complete(null) : result.completeExceptionally(failure);
    }
}
