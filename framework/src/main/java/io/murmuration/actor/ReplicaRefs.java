package io.murmuration.actor;

import io.murmuration.core.founding.Founding;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Peer;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The actors of one replica. The first message that Store, Log, Machine and Election receive from their GroupActor, in
 * this order; whatever comes to the last three before it is dropped, as a message may be lost at any time.
 *
 * @param election the replica's Election
 * @param log its Log
 * @param machine its Machine
 * @param store its Store
 * @param snapshots its Snapshots
 * @param gateway the Gateway of this group on this node, which outlives the other four
 * @param group the GroupActor
 */
public record ReplicaRefs(
        ActorRef<ElectionMessage> election,
        ActorRef<LogMessage> log,
        ActorRef<MachineMessage> machine,
        ActorRef<StoreMessage> store,
        ActorRef<SnapshotsMessage> snapshots,
        ActorRef<GatewayMessage> gateway,
        ActorRef<GroupMessage> group)
        implements ElectionMessage, LogMessage, MachineMessage, StoreMessage, SnapshotsMessage {
    /** Another node has said something about founding: the Log, which may want to let it in, is told who it is. */
    public void heard(Founding founding, Peer from, FoundingRpc rpc) {
        Optional<Peer> met = founding.met(from, rpc);
        if (met.isPresent()) {
            log.tell(new LogMessage.Met(met.get()));
        } else if (rpc instanceof FoundingRpc.Knows known) {
            log.tell(new LogMessage.Strays(from.node(), known.group()));
        }
    }
}
