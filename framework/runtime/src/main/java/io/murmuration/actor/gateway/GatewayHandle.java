package io.murmuration.actor.gateway;

import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.metrics.GroupRecorder;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * Gives callers on this node access to a Gateway.
 *
 * @param stopped completed on the Gateway's thread with the reason, as a sentence, once it has stopped and failed every
 *     request that it had received. Messages still in its mailbox are never processed
 * @param leads whether the replica is running and believes that it leads
 */
public record GatewayHandle(
        GatewayPort gateway,
        CompletionStage<String> stopped,
        BooleanSupplier leads,
        DeletionProgress deletion,
        GroupRecorder recorder,
        NodeMemory memory) {

    /** For a node without a replica. */
    public GatewayHandle(
            GatewayPort gateway, CompletionStage<String> stopped, GroupRecorder recorder, NodeMemory memory) {
        this(gateway, stopped, () -> false, new DeletionProgress(), recorder, memory);
    }
}
