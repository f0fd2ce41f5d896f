package io.murmuration.actor.group;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.dispatch.ActorNames;
import io.murmuration.actor.replica.ElectionActor;
import io.murmuration.actor.replica.LogActor;
import io.murmuration.actor.replica.MachineActor;
import io.murmuration.actor.replica.ReplicaContext;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.machine.StateMachine;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * How the actors of a replica come to know each other.
 *
 * @param machine what the user writes
 * @param codec encodes and decodes what the user's types are
 * @param store the replica's Store, which has read its journal
 * @param snapshots its Snapshots, which know the newest
 * @param gateway the group's Gateway on this node
 * @param group the GroupActor
 * @param inbound where other nodes reach the actors
 */
record ReplicaSpawner(
        StateMachine<?> machine,
        Codec codec,
        ActorRef<StoreMessage> store,
        ActorRef<SnapshotsMessage> snapshots,
        ActorRef<GatewayMessage> gateway,
        ActorRef<GroupMessage> group,
        InboundRoutes inbound) {
    /** Who starts an actor that lives and dies with the replica. */
    interface Children {
        /**
         * Starts one.
         *
         * @param behavior what it does
         * @param name its name
         * @param dispatcher where it runs
         * @param <M> what it is told
         */
        <M> ActorRef<M> child(Behavior<M> behavior, String name, DispatcherSelector dispatcher);
    }

    /**
     * Starts Machine, Log and Election, and opens the doors.
     *
     * @param joined the group that the replica belongs to, and who it is in it
     * @param from what it goes on from
     * @param children starts them
     * @return its actors
     */
    ReplicaRefs perform(ReplicaContext joined, RecoveredState from, Children children) {
        Recovered recovered = from.point().recovered();
        ReplicaContext whole = joined.with(recovered);
        // Log may drop what nobody else must keep then.
        ReplicaContext lean = joined.with(recovered.withoutEntries());
        Machine<?> core = from.machine(lean, machine, codec);
        MachineActivity activity = new MachineActivity(System::nanoTime);
        ActorRef<MachineMessage> fold = children.child(
                activity.of(MachineActor.create(lean, core), core),
                "machine-behind",
                DispatcherSelector.fromConfig(MachineActor.DISPATCHER));
        DispatcherSelector same = DispatcherSelector.sameAsParent();
        ActorRef<LogMessage> log =
                children.child(LogActor.create(whole, codec, from.withoutState()), "log-behind", same);
        ActorRef<ElectionMessage> election = children.child(ElectionActor.create(lean), ActorNames.ELECTION, same);
        ReplicaRefs refs = new ReplicaRefs(election, log, fold, store, snapshots, gateway, group);
        // In this order each knows the others before one of them can speak: what comes earlier is dropped, and the
        // Machine says only once where it starts.
        store.tell(refs);
        snapshots.tell(refs);
        log.tell(refs);
        Held held = from.held();
        if (held != null) {
            log.tell(new SnapshotsMessage.Compact(held));
        }
        fold.tell(refs);
        gateway.tell(new GatewayMessage.ReplicaUp(lean.id(), refs, activity));
        if (from.withoutState()) {
            // Before Election moves the fence: Log tells then who the members are, which may be others already.
            snapshots.tell(from.seed(lean.self()));
        }
        election.tell(refs);
        inbound.leadTo(refs);
        lean.routes().runs(election);
        return refs;
    }
}
