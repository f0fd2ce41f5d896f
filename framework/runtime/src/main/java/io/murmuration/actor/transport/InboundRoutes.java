package io.murmuration.actor.transport;

import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.Wire;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * Routes incoming messages, from both Artery and the links, to a group's actors on this node.
 *
 * @param endpoints the paths that Artery delivers to
 */
public record InboundRoutes(String group, GroupEndpoints endpoints, Links links) {
    /** Adds the routes to the GroupActor and the Gateway when the group starts, with or without a replica. */
    public void open(ActorRef<GroupMessage> actor, ActorRef<GatewayMessage> gateway) {
        endpoints.leadsTo(group, actor);
        route(GroupEndpoints.GATEWAY, gateway);
    }

    /** Adds the routes to the replica's actors. */
    public void leadTo(ReplicaRefs replica) {
        route(GroupEndpoints.LOG, replica.log());
        route(GroupEndpoints.MACHINE, replica.machine());
        route(GroupEndpoints.SNAPSHOTS, replica.snapshots());
        route(GroupEndpoints.ELECTION, replica.election());
    }

    /** Removes the routes to the replica's actors. */
    public void close() {
        route(GroupEndpoints.LOG, null);
        route(GroupEndpoints.MACHINE, null);
        route(GroupEndpoints.SNAPSHOTS, null);
        route(GroupEndpoints.ELECTION, null);
    }

    /** Removes all routes when the group has stopped. */
    public void shut() {
        close();
        route(GroupEndpoints.GATEWAY, null);
        endpoints.leadsTo(group, null);
    }

    private void route(String child, @Nullable ActorRef<? super Wire> actor) {
        endpoints.leadsTo(group + "/" + child, actor);
        links.leadsTo(group + "/" + child, actor);
    }
}
