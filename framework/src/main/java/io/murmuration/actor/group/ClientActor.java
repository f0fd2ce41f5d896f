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
import io.murmuration.core.client.ContactLookup;
import io.murmuration.core.client.Lookup;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Deadline;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Peer;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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
 * a Gateway that sends all requests to other nodes. A client with contacts ticks only while it is in use.
 */
public final class ClientActor {
    /** This node repeats its address after this many ticks of T/2, because a restarted member has forgotten it. */
    private static final int ANNOUNCE_EVERY_TICKS = 4;

    private final ActorContext<GroupMessage> context;
    private final TimerScheduler<GroupMessage> timers;
    private final String group;
    private final GroupSettings settings;
    private final OutboundRoutes routes;
    private final Search search;
    /** Null for a client without contacts. */
    private final @Nullable ContactLookup directed;

    private final ActorRef<GatewayMessage> gateway;
    private final CompletableFuture<String> gatewayStopped = new CompletableFuture<>();
    private final Lookup lookup;
    /** A client has no storage, so it announces its address under a random id per instance. */
    private final Peer self;

    private final DeduplicatingLogger logger;
    private boolean idle;
    private long usedUntil = System.nanoTime();
    private int ticksSinceAnnouncement;
    private @Nullable String obstacle;

    /**
     * How a client looks for its group.
     *
     * @param nodes supplies the nodes whose addresses are currently known
     * @param contacts supplies the nodes to ask first, or null if the application has named none
     * @param found receives the members before any request is sent to them
     */
    public record Search(
            Supplier<Collection<String>> nodes,
            @Nullable Supplier<Collection<String>> contacts,
            Consumer<List<String>> found) {}

    private ClientActor(
            ActorContext<GroupMessage> context,
            TimerScheduler<GroupMessage> timers,
            String group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            Search search) {
        this.context = context;
        this.timers = timers;
        this.group = group;
        this.settings = settings;
        this.routes = routes;
        this.search = search;
        this.directed = search.contacts() == null
                ? null
                : new ContactLookup(group, settings.node(), settings.electionTimeout());
        this.lookup =
                directed == null ? new Lookup(group, settings.node(), settings.electionTimeout()) : directed.result();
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
     * @param search how to look for the group
     * @param started completed as soon as the Gateway exists
     * @return the actor's behavior
     */
    public static Behavior<GroupMessage> create(
            String group,
            GroupSettings settings,
            Codec codec,
            OutboundRoutes routes,
            InboundRoutes inbound,
            Search search,
            CompletableFuture<GatewayHandle> started) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            ClientActor actor = new ClientActor(context, timers, group, settings, codec, routes, inbound, search);
            GroupRecorder recorder = NodeMetrics.of(context.getSystem()).newRecorder();
            started.complete(new GatewayHandle(actor.gateway, actor.gatewayStopped, recorder));
            return actor.begin();
        }));
    }

    private Behavior<GroupMessage> begin() {
        gateway.tell(new GatewayMessage.ReplicaDown("client", "This client is looking for the group."));
        startTicking();
        return Behaviors.receive(GroupMessage.class)
                .onMessage(Wire.class, this::on)
                .onMessage(GroupMessage.Tick.class, due -> tick())
                .onMessage(GroupMessage.InUse.class, this::inUse)
                .onMessage(
                        GroupMessage.Stop.class,
                        stop -> GracefulShutdown.end(gateway, "The client of group " + group + " is being stopped."))
                .onSignal(Terminated.class, ended -> {
                    throw new IllegalStateException(
                            "The Gateway of the client of " + group + " has stopped unexpectedly. Restart this node.");
                })
                .build();
    }

    private void startTicking() {
        timers.startTimerWithFixedDelay(
                new GroupMessage.Tick(), settings.electionTimeout().dividedBy(2));
        probe();
    }

    private Behavior<GroupMessage> inUse(GroupMessage.InUse use) {
        usedUntil = use.until();
        if (directed != null && idle) {
            idle = false;
            directed.resume(System.nanoTime());
            startTicking();
        } else if (directed != null && use.misrouted()) {
            directed.doubt();
            probe();
        }
        return Behaviors.same();
    }

    private Behavior<GroupMessage> tick() {
        reportObstacle();
        idle = directed != null && Deadline.due(usedUntil, System.nanoTime());
        if (idle) {
            timers.cancel(new GroupMessage.Tick());
        } else {
            probe();
        }
        return Behaviors.same();
    }

    private void probe() {
        List<String> next = directed == null
                ? lookup.tick(search.nodes().get(), System.nanoTime())
                : directed.tick(Objects.requireNonNull(search.contacts()).get(), search.nodes(), System.nanoTime());
        if (!next.isEmpty() || ++ticksSinceAnnouncement >= ANNOUNCE_EVERY_TICKS) {
            ticksSinceAnnouncement = 0;
            announceAddress(next);
        }
        for (String node : next) {
            routes.group(node)
                    .tell(new Wire(null, new Peer(self.node(), FoundingRpc.CLIENT), new FoundingRpc.AreYouEmpty()));
        }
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
        String why = directed == null ? lookup.obstacle() : directed.obstacle();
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
        long now = System.nanoTime();
        Lookup.Known known =
                directed == null ? lookup.heard(wire.from().node(), rpc, now) : directed.heard(wire.from(), rpc, now);
        if (known != null) {
            search.found().accept(known.nodes());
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
