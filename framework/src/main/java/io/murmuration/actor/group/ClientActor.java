package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.gateway.Gateway;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.client.Lookup;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Peer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Takes the place of the group actor on a node without a replica. It drives {@link Lookup} to find the group, and owns
 * a Gateway that sends all requests to other nodes.
 */
public final class ClientActor {
    /** This node repeats its address after this many ticks of T/2, because a restarted member has forgotten it. */
    private static final int ANNOUNCE_EVERY_TICKS = 4;

    private final ActorContext<GroupMessage> context;
    private final TimerScheduler<GroupMessage> timers;
    private final String group;
    private final GroupSettings settings;
    private final OutboundRoutes routes;
    private final Supplier<Collection<String>> contacts;
    private final ActorRef<GatewayMessage> gateway;
    private final CompletableFuture<String> gatewayStopped = new CompletableFuture<>();
    private final Lookup lookup;
    /** Bootstrap messages carry an incarnation. A client has no storage, so it uses a random id per instance. */
    private final Peer self;

    private final DeduplicatingLogger logger;
    private boolean asked;
    private int ticksSinceAnnouncement;
    private @Nullable String obstacle;

    private ClientActor(
            ActorContext<GroupMessage> context,
            TimerScheduler<GroupMessage> timers,
            String group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            Supplier<Collection<String>> contacts) {
        this.context = context;
        this.timers = timers;
        this.group = group;
        this.settings = settings;
        this.routes = routes;
        this.contacts = contacts;
        this.lookup = new Lookup(group, settings.node(), settings.electionTimeout());
        this.self = new Peer(settings.node(), UUID.randomUUID());
        this.logger = new DeduplicatingLogger(context.getLog(), group + "/" + settings.node());
        this.gateway = context.spawn(
                Gateway.create(
                        group, settings, codec, routes, context.getSelf(), null, gatewayStopped, new AtomicBoolean()),
                "gateway",
                DispatcherSelector.fromConfig(settings.dispatcher()));
        context.watch(gateway);
        inbound.open(context.getSelf(), gateway);
    }

    /**
     * Creates the actor, which starts its Gateway first.
     *
     * @param group the group's name
     * @param settings this node's settings
     * @param codec decodes replies
     * @param routes the routes to other nodes
     * @param inbound the paths under which other nodes reach this client
     * @param contacts supplies the nodes whose addresses are currently known
     * @param started completed as soon as the Gateway exists
     * @return the actor's behavior
     */
    public static Behavior<GroupMessage> create(
            String group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            Supplier<Collection<String>> contacts,
            CompletableFuture<GatewayHandle> started) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            ClientActor actor = new ClientActor(context, timers, group, settings, codec, routes, inbound, contacts);
            GroupRecorder recorder = NodeMetrics.of(context.getSystem()).newRecorder();
            started.complete(new GatewayHandle(actor.gateway, actor.gatewayStopped, recorder));
            return actor.begin();
        }));
    }

    private Behavior<GroupMessage> begin() {
        gateway.tell(new GatewayMessage.ReplicaDown("client", "This client is looking for the group."));
        timers.startTimerWithFixedDelay(
                new GroupMessage.Tick(), settings.electionTimeout().dividedBy(2));
        tick();
        return Behaviors.receive(GroupMessage.class)
                .onMessage(Wire.class, this::on)
                .onMessage(GroupMessage.Tick.class, due -> tick())
                .onMessage(
                        GroupMessage.Stop.class,
                        stop -> GracefulShutdown.end(gateway, "The client of group " + group + " is being stopped."))
                .onSignal(Terminated.class, ended -> {
                    throw new IllegalStateException(
                            "The Gateway of the client of " + group + " has stopped unexpectedly. Restart this node.");
                })
                .build();
    }

    private Behavior<GroupMessage> tick() {
        if (asked) {
            reportObstacle();
        }
        asked = true;
        List<String> next = lookup.tick(contacts.get(), System.nanoTime());
        if (!next.isEmpty() || ++ticksSinceAnnouncement >= ANNOUNCE_EVERY_TICKS) {
            ticksSinceAnnouncement = 0;
            announceAddress(next);
        }
        for (String node : next) {
            routes.group(node).tell(new Wire(null, self, new FoundingRpc.AreYouEmpty()));
        }
        return Behaviors.same();
    }

    /** Every member replies to this node directly, so each needs its address, even after all have restarted. */
    private void announceAddress(List<String> asked) {
        Address own = ((ExtendedActorSystem) context.getSystem().classicSystem())
                .provider()
                .getDefaultAddress();
        if (own.getHost().isEmpty() || own.getPort().isEmpty()) {
            return;
        }
        String address = own.getHost().get() + ":" + own.getPort().get();
        Wire wire = new Wire(null, self, new ClientRpc.IsAt(self.incarnation(), address));
        Set<String> nodes = new LinkedHashSet<>(asked);
        nodes.addAll(lookup.members());
        nodes.forEach(node -> routes.introduce(node, wire));
    }

    private void reportObstacle() {
        String why = lookup.obstacle();
        if (why != null && !why.equals(obstacle)) {
            logger.tell(why, false);
            gateway.tell(new GatewayMessage.ReplicaDown("client", why));
        }
        obstacle = why;
    }

    private Behavior<GroupMessage> on(Wire wire) {
        if (!(wire.body() instanceof FoundingRpc rpc)) {
            return Behaviors.same();
        }
        Lookup.Known known = lookup.heard(wire.from().node(), rpc, System.nanoTime());
        if (known != null) {
            context.getLog()
                    .info(
                            "[{}/{}] client found its group id={} members={}",
                            group,
                            settings.node(),
                            known.group(),
                            known.nodes());
            gateway.tell(new GatewayMessage.AskThese(known.nodes()));
            gateway.tell(new GatewayMessage.GroupIs(known.group()));
            routes.near(gateway, known.nodes());
        }
        return Behaviors.same();
    }
}
