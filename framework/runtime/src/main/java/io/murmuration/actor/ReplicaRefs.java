package io.murmuration.actor;

import org.apache.pekko.actor.typed.ActorRef;

/**
 * The actors of one replica. The group actor sends this to Store, Snapshots, Log, Machine and Election, in that order.
 * The last three drop any message that arrives earlier, which the protocol tolerates like any lost message.
 *
 * @param gateway the group's Gateway on this node, which outlives the five above
 * @param activity shows the Machine's progress without a message
 * @param logProgress the same for Log
 */
public record ReplicaRefs(
        ActorRef<ElectionMessage> election,
        ActorRef<LogMessage> log,
        ActorRef<MachineMessage> machine,
        ActorRef<StoreMessage> store,
        ActorRef<SnapshotsMessage> snapshots,
        ActorRef<GatewayMessage> gateway,
        ActorRef<GroupMessage> group,
        MachineActivity activity,
        ActorProgress logProgress)
        implements ElectionMessage, LogMessage, MachineMessage, StoreMessage, SnapshotsMessage {

    /** For actors whose folds are not timed. */
    public ReplicaRefs(
            ActorRef<ElectionMessage> election,
            ActorRef<LogMessage> log,
            ActorRef<MachineMessage> machine,
            ActorRef<StoreMessage> store,
            ActorRef<SnapshotsMessage> snapshots,
            ActorRef<GatewayMessage> gateway,
            ActorRef<GroupMessage> group) {
        this(
                election,
                log,
                machine,
                store,
                snapshots,
                gateway,
                group,
                new MachineActivity(() -> 0),
                new ActorProgress());
    }

    public FoldTimer folds() {
        return activity.folds();
    }
}
