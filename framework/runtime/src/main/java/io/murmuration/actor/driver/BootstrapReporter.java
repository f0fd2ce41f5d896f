package io.murmuration.actor.driver;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.core.bootstrap.Bootstrap;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.text.Remedy;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Tells the gateway and the operator why a replica has not joined its group, and who the members are. */
final class BootstrapReporter {
    private final Bootstrap core;
    private final String group;
    private final GroupDriver.Host host;
    private @Nullable String obstacle;
    private Optional<UUID> elsewhere = Optional.empty();
    private Members members = Members.NONE;

    BootstrapReporter(Bootstrap core, String group, GroupDriver.Host host) {
        this.group = group;
        this.core = core;
        this.host = host;
    }

    /** Called after the core has handled a message from another node. */
    void heard(Peer from, FoundingRpc rpc, boolean joined) {
        // A placed group often returns to a node, under an incarnation that lagging members do not know yet. A node
        // that has really lost its disk reports that itself.
        if (!core.isPlaced()) {
            host.logOnce(Remedy.namedOrNull(core.stranger(from).orElse(null), group), true);
        }
        reportObstacle(joined);
        if (rpc instanceof FoundingRpc.GroupExists known
                && known.group().equals(core.elsewhere().orElse(null))) {
            announce(known.members());
        }
        if (rpc instanceof FoundingRpc.BootstrapProbe) {
            host.guide(from.node(), members);
        }
    }

    /** Logs each obstacle once. The gateway gets the current one, and passes it on to callers. */
    void reportObstacle(boolean joined) {
        String why = Remedy.namedOrNull(core.obstacle().orElse(null), group);
        // An application that supplies contacts, as a service does for its placement group, adds the members itself.
        boolean expected = core.awaitsAddition() || (core.isNotAdded() && host.contacts() != null);
        boolean warning = core.needsOperator() && !expected;
        if (warning || !(expected || core.isPlaced())) {
            host.logOnce(why, warning);
        } else if (why != null && !joined && !why.equals(obstacle)) {
            // Each shard waits for its other members. The service reports it if that takes long.
            host.log().debug("[{}/{}] {}", group, core.self().node(), why);
        }
        if (joined || why == null || (why.equals(obstacle) && core.elsewhere().equals(elsewhere))) {
            return;
        }
        obstacle = why;
        elsewhere = core.elsewhere();
        host.toGateway(new GatewayMessage.ReplicaDown(
                core.needsOperator() ? ReplicaRole.WAITING : ReplicaRole.BOOTSTRAPPING, why));
        elsewhere.ifPresent(id -> host.toGateway(new GatewayMessage.GroupIs(id)));
    }

    /** The gateway looks for the leader among the current members, which may differ from the initial ones. */
    void announce(Members current) {
        if (!current.equals(members)) {
            members = current;
            host.toGateway(
                    new GatewayMessage.MembersAre(current, current.voters().contains(core.self())));
        }
    }
}
