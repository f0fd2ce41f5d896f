package io.murmuration.actor.group;

import io.murmuration.GroupSettings;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.LookupDriver;
import io.murmuration.actor.gateway.ActorPort;
import io.murmuration.actor.gateway.Gateway;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Peer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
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
import org.slf4j.Logger;

/**
 * Takes the place of the group actor on a node without a replica. It drives a {@link LookupDriver} to find the group,
 * and owns a Gateway that sends all requests to other nodes. A client with contacts ticks only while it is in use.
 */
public final class ClientActor implements LookupDriver.Host {
    private final ActorContext<GroupMessage> context;
    private final TimerScheduler<GroupMessage> timers;
    private final String group;
    private final OutboundRoutes routes;
    private final Search search;
    private final ActorRef<GatewayMessage> gateway;
    private final CompletableFuture<String> gatewayStopped = new CompletableFuture<>();
    private final LookupDriver driver;

    /** A client has no storage, so it announces its address under a random id per instance. */
    private final Peer self;

    private final DeduplicatingLogger logger;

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
        this.routes = routes;
        this.search = search;
        this.driver = new LookupDriver(group, settings.node(), settings.electionTimeout(), search.contacts(), this);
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
     * @param inbound the paths under which other nodes reach this client
     * @param search how to look for the group
     * @param started completed as soon as the Gateway exists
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
            context.setLoggerName(ClientActor.class);
            ClientActor actor = new ClientActor(context, timers, group, settings, codec, routes, inbound, search);
            GroupRecorder recorder = NodeMetrics.of(context.getSystem()).newRecorder();
            started.complete(new GatewayHandle(
                    new ActorPort(actor.gateway),
                    actor.gatewayStopped,
                    recorder,
                    MemoryExtension.of(context.getSystem())));
            return actor.begin();
        }));
    }

    private Behavior<GroupMessage> begin() {
        driver.start();
        return Behaviors.receive(GroupMessage.class)
                .onMessage(Wire.class, this::drive)
                .onMessage(GroupMessage.Tick.class, this::drive)
                .onMessage(GroupMessage.InUse.class, this::drive)
                .onMessage(GroupMessage.Stop.class, stop -> {
                    gateway.tell(new GatewayMessage.Close("The client of group " + group + " is being stopped.", true));
                    return GroupActor.awaitGateway(gateway);
                })
                .onSignal(Terminated.class, ended -> {
                    throw new IllegalStateException(
                            "The Gateway of the client of " + group + " has stopped unexpectedly. Restart this node.");
                })
                .build();
    }

    private Behavior<GroupMessage> drive(GroupMessage message) {
        driver.receive(message);
        return Behaviors.same();
    }

    /** Every member replies to this node directly, so each needs its address, even after all have restarted. */
    @Override
    public void announceAddress(Collection<String> nodes) {
        Address own = ((ExtendedActorSystem) context.getSystem().classicSystem())
                .provider()
                .getDefaultAddress();
        if (own.getHost().isEmpty() || own.getPort().isEmpty()) {
            return;
        }
        String address = own.getHost().get() + ":" + own.getPort().get();
        Wire wire = new Wire(null, self, new ClientRpc.IsAt(self.incarnation(), address));
        nodes.forEach(node -> routes.introduce(node, wire));
    }

    @Override
    public void found(List<String> members) {
        search.found().accept(members);
        routes.near(gateway, members);
    }

    @Override
    public Collection<String> nodes() {
        return search.nodes().get();
    }

    @Override
    public void toGateway(GatewayMessage message) {
        gateway.tell(message);
    }

    @Override
    public void logOnce(@Nullable String sentence, boolean warning) {
        logger.tell(sentence, warning);
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void startTimer(long deadline) {
        timers.startSingleTimer(new GroupMessage.Tick(), Duration.ofNanos(Math.max(0, deadline - nanos())));
    }

    @Override
    public void send(Endpoint endpoint, String node, Wire wire) {
        routes.send(endpoint, node, wire);
    }

    @Override
    public Logger log() {
        return context.getLog();
    }
}
