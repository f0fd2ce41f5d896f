package io.murmuration.actor.gateway;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.core.model.FeatureLevel;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * How callers on this node reach a Gateway.
 *
 * @param gateway the Gateway
 * @param stopped completed with the reason, a sentence, when it has stopped and all that it had read has been failed:
 *     nobody reads what is still in its mailbox then. On its thread
 * @param featureLevel the level that this node knows to be active in the group
 * @param deletion tells of the group's deletion
 */
public record GatewayHandle(
        ActorRef<GatewayMessage> gateway,
        CompletionStage<String> stopped,
        IntSupplier featureLevel,
        DeletionProgress deletion) {

    /** For a node without a replica, which is not told the level. */
    public GatewayHandle(ActorRef<GatewayMessage> gateway, CompletionStage<String> stopped) {
        this(gateway, stopped, () -> FeatureLevel.BASE, new DeletionProgress());
    }
}
