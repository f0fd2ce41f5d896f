package io.murmuration.actor.group;

import io.murmuration.Group;
import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.Codec;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * What outlives the restarts of a replica.
 *
 * @param actor the context of the group actor, which is the parent of the replica's actors
 * @param inbound the paths under which other nodes reach those actors
 */
record GroupContext(
        ActorContext<GroupMessage> actor,
        TimerScheduler<GroupMessage> timers,
        Group<?> group,
        GroupSettings settings,
        Codec codec,
        OutboundRoutes routes,
        InboundRoutes inbound,
        ActorRef<GatewayMessage> gateway,
        DeduplicatingLogger logger,
        GroupRecorder recorder) {}
