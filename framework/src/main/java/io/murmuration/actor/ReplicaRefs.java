package io.murmuration.actor;

import org.apache.pekko.actor.typed.ActorRef;

/**
 * The actors of one replica. The group actor sends this to Store, Snapshots, Log, Machine and Election, in that order.
 * The last three drop any message that arrives earlier, which the protocol tolerates like any lost message.
 *
 * @param gateway the group's Gateway on this node, which outlives the five above
 */
public record ReplicaRefs(
        ActorRef<ElectionMessage> election,
        ActorRef<LogMessage> log,
        ActorRef<MachineMessage> machine,
        ActorRef<StoreMessage> store,
        ActorRef<SnapshotsMessage> snapshots,
        ActorRef<GatewayMessage> gateway,
        ActorRef<GroupMessage> group)
        implements ElectionMessage, LogMessage, MachineMessage, StoreMessage, SnapshotsMessage {}
