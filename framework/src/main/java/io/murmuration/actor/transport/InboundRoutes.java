package io.murmuration.actor.transport;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.Wire;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Where other nodes reach the actors of a group on this node, through Artery and beside it.
 *
 * @param group the group's name
 * @param endpoints the paths that Artery delivers to
 * @param links the connections beside Artery
 */
public record InboundRoutes(String group, GroupEndpoints endpoints, Links links) {
    /** The group has been started, with or without a replica. */
    public void open(ActorRef<GroupMessage> actor, ActorRef<GatewayMessage> gateway) {
        endpoints.leadsTo(group, actor);
        turn(GroupEndpoints.GATEWAY, gateway);
    }

    /** Its replica runs. */
    public void leadTo(ReplicaRefs replica) {
        turn(GroupEndpoints.LOG, replica.log());
        turn(GroupEndpoints.MACHINE, replica.machine());
        turn(GroupEndpoints.SNAPSHOTS, replica.snapshots());
        turn(GroupEndpoints.ELECTION, replica.election());
    }

    /** Its replica has stopped. */
    public void close() {
        turn(GroupEndpoints.LOG, null);
        turn(GroupEndpoints.MACHINE, null);
        turn(GroupEndpoints.SNAPSHOTS, null);
        turn(GroupEndpoints.ELECTION, null);
    }

    /** The group has been stopped, or has ended. */
    public void shut() {
        close();
        turn(GroupEndpoints.GATEWAY, null);
        endpoints.leadsTo(group, null);
    }

    private void turn(String door, @Nullable ActorRef<? super Wire> actor) {
        endpoints.leadsTo(group + "/" + door, actor);
        links.leadsTo(group + "/" + door, actor);
    }
}
