package io.murmuration.actor.metrics;

import io.murmuration.Finding;
import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.StatusReplies;
import io.murmuration.actor.status.Explainer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Requests the status of one replica or client, with at most one request in flight. A status request changes nothing in
 * the cores, so it does not wake a quiescent group. Used by the sampling thread only.
 */
public final class GroupProbe {
    /** The Gateway replies after {@link StatusReplies#TIMEOUT} at the latest, unless it is stalled itself. */
    private static final long GATEWAY_TIMEOUT_NANOS = 2 * StatusReplies.TIMEOUT.toNanos();

    private final String group;
    private final boolean client;
    private final Consumer<GatewayMessage> gateway;
    private final CompletableFuture<?> stopped;
    private final GroupRecorder recorder;
    private @Nullable CompletableFuture<StatusReplies> pending;
    private long askedAt;
    private @Nullable StatusReplies latest;

    /**
     * Creates the probe.
     *
     * @param client whether this node has only a client for the group
     * @param stopped completed when the Gateway has stopped
     */
    public GroupProbe(
            String group,
            boolean client,
            Consumer<GatewayMessage> gateway,
            CompletionStage<?> stopped,
            GroupRecorder recorder) {
        this.group = group;
        this.client = client;
        this.gateway = gateway;
        this.stopped = stopped.toCompletableFuture();
        this.recorder = recorder;
    }

    String group() {
        return group;
    }

    List<String> members() {
        return recorder.history().nodes();
    }

    /** Returns a future that completes when a reply has arrived. */
    CompletableFuture<?> ask() {
        takeReply();
        if (stopped.isDone()) {
            return stopped;
        }
        if (pending == null) {
            pending = new CompletableFuture<>();
            askedAt = System.nanoTime();
            gateway.accept(new GatewayMessage.AskStatus(pending));
        }
        return pending;
    }

    /** Describes the latest reply, which belongs to an earlier request if the current one is still in flight. */
    GroupSample sample() {
        takeReply();
        if (stopped.isDone()) {
            return withoutReply(ReplicaRole.STOPPED, List.of(Finding.Kind.REPLICA_DOWN));
        }
        if (pending != null && System.nanoTime() - askedAt > GATEWAY_TIMEOUT_NANOS) {
            return withoutReply(ReplicaRole.STALLED, List.of(Finding.Kind.STALLED));
        }
        StatusReplies replies = latest;
        if (replies == null) {
            return withoutReply(ReplicaRole.UNKNOWN, List.of());
        }
        List<Finding.Kind> findings = Explainer.explain(replies).findings().stream()
                .map(Finding::kind)
                .toList();
        return new GroupSample(
                group,
                client,
                replies.role(),
                findings,
                replies,
                recorder.snapshotAgeMillis(),
                recorder.backupAgeMillis(),
                recorder.archives());
    }

    private GroupSample withoutReply(ReplicaRole role, List<Finding.Kind> findings) {
        return new GroupSample(
                group,
                client,
                role,
                findings,
                null,
                recorder.snapshotAgeMillis(),
                recorder.backupAgeMillis(),
                recorder.archives());
    }

    private void takeReply() {
        if (pending != null && pending.isDone()) {
            latest = pending.join();
            pending = null;
        }
    }
}
