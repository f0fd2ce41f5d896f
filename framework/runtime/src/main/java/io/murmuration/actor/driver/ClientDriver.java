package io.murmuration.actor.driver;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.client.Client;
import io.murmuration.core.client.Effect;
import io.murmuration.core.client.Relay;
import io.murmuration.core.client.RouteFinder;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RouteProbe;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.spi.Ancestry;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Passes a gateway's messages to its {@link Client} and sends the client's requests to the leader. The effects that
 * concern callers go to the {@link Host}. Not thread-safe.
 */
public final class ClientDriver implements Effect.Port {
    /** The gateway, which holds the callers' pending results. */
    public interface Host extends DriverHost {
        /** Sends to the log of this node's replica; called only while that runs. */
        void toLog(Wire wire);

        /** Sends {@link GatewayMessage.Flush} to the gateway itself, after the messages that are waiting. */
        void flushSoon();

        void answer(Effect.Answer answer);

        void queryAnswer(Effect.QueryAnswer answer);

        void settled(Effect.Settled settled);

        void fail(Effect.Fail fail);

        /** Passes reads to the state machine; called only while the replica runs. */
        void read(Effect.Query reads);
    }

    /** Follows the driver's work, in order to make requests of its own. */
    public interface Observer {
        /** Called after {@link ClientDriver#replicaUp}. */
        void replicaUp();

        /** Called after {@link ClientDriver#receive}. */
        void received(GatewayMessage message);

        /** Called after each effect. It must not call the core. */
        void performed(Effect effect);
    }

    private final String group;
    private final String node;
    private final Client core;
    private final Host host;
    private final WakeTimer timer;
    private final RouteFinder routes;
    private final Relay relay;
    private @Nullable UUID id;
    private @Nullable Observer observer;
    private boolean replicaUp;
    private Ancestry ancestry = Ancestry.NONE;

    public ClientDriver(String group, String node, Client core, Host host) {
        this.group = group;
        this.node = node;
        this.core = core;
        this.host = host;
        this.timer = new WakeTimer(host);
        Relay.Port network = new Network();
        this.routes = new RouteFinder(core, network);
        this.relay = new Relay(core, network);
    }

    private final class Network implements Relay.Port {
        @Override
        public void toGateway(String other, ClientRpc message) {
            host.send(Endpoint.GATEWAY, other, wire(message));
        }

        @Override
        public void toLog(String other, ClientRpc.Relayed request) {
            host.send(Endpoint.LOG, other, wire(request));
        }
    }

    /** Sets the only observer. */
    public void observeWith(Observer only) {
        observer = only;
    }

    /** The group's id, or null until it is known. */
    public @Nullable UUID groupId() {
        return id;
    }

    /** Handles a message about the protocol or the replica. */
    public void receive(GatewayMessage message) {
        perform(decide(message, host.nanos()));
        updateTimer();
        if (observer != null) {
            observer.received(message);
        }
    }

    /** This node's replica of the group runs from now on. */
    public void replicaUp(UUID groupId) {
        replicaUp = true;
        perform(core.up(adopt(groupId), host.nanos()));
        updateTimer();
        if (observer != null) {
            observer.replicaUp();
        }
    }

    /** Performs the effects of a request that the gateway has passed to the core itself. */
    public void perform(List<Effect> effects) {
        for (Effect effect : effects) {
            host.beforeEffect(effect);
            effect.to(this);
            if (observer != null) {
                observer.performed(effect);
            }
        }
    }

    /** Called after a batch of {@link #perform} calls. */
    public void updateTimer() {
        timer.ensure(Deadline.earlier(core.wakeAt(), routes.wakeAt()));
    }

    private List<Effect> decide(GatewayMessage message, long now) {
        if (message instanceof Wire wire) {
            return fromNode(wire, now);
        } else if (message instanceof GatewayMessage.Flush) {
            return core.flush(now);
        } else if (message instanceof GatewayMessage.Wake) {
            timer.fired();
            perform(routes.wake(now));
            return core.wake(now);
        } else if (message instanceof GatewayMessage.Task m) {
            m.action().run();
            return List.of();
        } else if (message instanceof GatewayMessage.LeaderIs m) {
            // The last message of a stopped election may arrive after ReplicaDown, and nothing would correct it.
            perform(replicaUp ? core.leaderIs(m.term(), m.leader(), now) : List.of());
            return routes.leaderChanged(now);
        } else if (message instanceof GatewayMessage.MembersAre m) {
            return core.membersAre(m.members(), m.voter(), now);
        } else if (message instanceof GatewayMessage.AskThese m) {
            return core.onlyMembers(m.nodes(), now);
        } else if (message instanceof GatewayMessage.VotersReported m) {
            core.votersReported(m.nodes());
            return List.of();
        } else if (message instanceof ElectionMessage.Gone m) {
            return core.gone(m.node(), now);
        } else if (message instanceof GatewayMessage.GroupIs m) {
            return core.known(adopt(m.group()), now);
        } else if (message instanceof GatewayMessage.ReplicaDown m) {
            replicaUp = false;
            core.recovering(m.role() == ReplicaRole.RECOVERING);
            return core.down(m.why(), now);
        } else if (message instanceof GatewayMessage.Close m) {
            return core.close(m.why(), now);
        } else if (message instanceof GatewayMessage.AncestryIs m) {
            // The replica restarts after its halt is lifted, and its next run does not know of that.
            String overruled = m.ancestry().overruled();
            ancestry =
                    new Ancestry(m.ancestry().predecessors(), overruled.isEmpty() ? ancestry.overruled() : overruled);
            return List.of();
        } else if (message instanceof GatewayMessage.AskAncestry m) {
            m.answer().complete(ancestry);
            return List.of();
        }
        throw new IllegalArgumentException("The gateway cannot handle " + message + ".");
    }

    private List<Effect> fromNode(Wire wire, long now) {
        if (id == null || !id.equals(wire.group()) || !(wire.body() instanceof ClientRpc rpc)) {
            host.log().debug("[{}/{}] dropped (not of this group) from={}", group, node, wire.from());
            return List.of();
        }
        host.accepted(wire);
        RouteProbe probe = RouteProbe.in(rpc);
        if (probe != null && probe.path().get(0).equals(node)) {
            return routes.returned(probe, now);
        } else if (probe != null) {
            relay.probe(probe);
        } else if (rpc instanceof ClientRpc.Relayed relayed) {
            List<String> path = relayed.path();
            if (path.get(path.size() - 1).equals(node)) {
                return core.received(path.get(0), relayed.message(), now);
            }
            relay.forward(relayed);
        } else if (!relay.forwardsAnswer(wire.from().node(), rpc)) {
            return core.received(wire.from().node(), rpc, now);
        }
        return List.of();
    }

    /** Returns whether this id replaces that of another group of the same name. */
    private boolean adopt(UUID groupId) {
        boolean replaces = id != null && !id.equals(groupId);
        id = groupId;
        return replaces;
    }

    @Override
    public void send(Effect.Send send) {
        if (replicaUp && send.node().equals(node)) {
            host.toLog(wire(send.rpc()));
        } else {
            request(Endpoint.LOG, send.node(), send.rpc());
        }
    }

    @Override
    public void sendQuery(Effect.SendQuery send) {
        request(Endpoint.GATEWAY, send.node(), send.rpc());
    }

    /** Each copy takes one path only, because its refusal promises that it was not appended. */
    private void request(Endpoint endpoint, String target, ClientRpc request) {
        if (routes.isIdle()) {
            routes.watch(host.nanos());
        }
        if (!routes.relays(target, request)) {
            host.send(endpoint, target, wire(request));
        }
    }

    private Wire wire(ClientRpc message) {
        return new Wire(id, new Peer(node, message.gatewayId()), message);
    }

    @Override
    public void answer(Effect.Answer answer) {
        host.answer(answer);
    }

    @Override
    public void queryAnswer(Effect.QueryAnswer answer) {
        host.queryAnswer(answer);
    }

    @Override
    public void settled(Effect.Settled settled) {
        host.settled(settled);
    }

    @Override
    public void fail(Effect.Fail fail) {
        routes.failed(fail.failure());
        host.fail(fail);
    }

    @Override
    public void query(Effect.Query query) {
        if (replicaUp) {
            host.read(query);
        }
    }

    @Override
    public void flushSoon(Effect.FlushSoon flush) {
        host.flushSoon();
    }

    @Override
    public void report(Effect.Report report) {
        Level level = switch (report.severity()) {
            case ROUTINE -> Level.DEBUG;
            case NOTABLE -> Level.INFO;
            case WARNING -> Level.WARN;
        };
        host.log().atLevel(level).log("[{}/{}] {}", group, node, report.sentence());
    }
}
