package io.murmuration.actor.node;

import com.typesafe.config.Config;
import io.murmuration.GroupSettings;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.dispatch.ActorNames;
import io.murmuration.actor.dispatch.ElasticPool;
import io.murmuration.actor.dispatch.EventLoopGroup;
import io.murmuration.actor.dispatch.StarvationMonitor;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.group.TombstoneActor;
import io.murmuration.actor.transport.ArteryStreamSweeper;
import io.murmuration.actor.transport.ArteryWatchdog;
import io.murmuration.actor.transport.DeadLetterForwarder;
import io.murmuration.actor.transport.GroupEndpoints;
import io.murmuration.actor.transport.InboundRoutes;
import io.murmuration.actor.transport.Links;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.SelectorMailbox;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachabilityEvent;
import org.apache.pekko.cluster.ClusterEvent.ReachableMember;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Down;
import org.apache.pekko.cluster.typed.Subscribe;

/**
 * Starts and stops all groups of one node. It runs at {@code /system/murmuration}, with a child actor and paths in the
 * {@link GroupEndpoints} for each running group. It also learns the addresses of other nodes from the Pekko cluster,
 * which decides nothing else.
 */
final class NodeActor {
    /** The messages of a NodeActor. */
    sealed interface Message {}

    /**
     * Starts a group.
     *
     * @param behavior creates its GroupActor, or its ClientActor on a node without a replica, from the outbound and
     *     inbound routes
     * @param gateway completed by the GroupActor with the Gateway's handle; failed here if the group cannot be started
     */
    record StartGroup(
            String group,
            String dispatcher,
            BiFunction<OutboundRoutes, InboundRoutes, Behavior<GroupMessage>> behavior,
            CompletableFuture<GatewayHandle> gateway)
            implements Message {}

    /**
     * Stops all groups gracefully: new requests are refused, pending ones complete with their true outcome, and writes
     * in flight finish.
     *
     * @param stopped completed when all have stopped
     */
    record StopAll(CompletableFuture<Void> stopped) implements Message {}

    /**
     * Stops one group gracefully, as {@link StopAll} does. The group may be started again afterwards.
     *
     * @param stopped completed when it has stopped; failed if it is not running on this node
     */
    record StopGroup(String group, CompletableFuture<Void> stopped) implements Message {}

    /**
     * Reports that a replica cannot stop because one of its parts is stuck. Its GroupActor ends only when that part
     * does.
     *
     * @param why what is stuck and the remedy, as a sentence
     */
    record Stuck(String group, String why) implements Message {}

    /** This node has replicas, and so a journal that may hold tombstones. */
    record ServeTombstones(GroupSettings settings) implements Message {}

    private record MemberChanged(MemberEvent event) implements Message {}

    private record ReachabilityChanged(ReachabilityEvent event) implements Message {}

    private record CheckDuplicateName(String node) implements Message {}

    /** No application code runs on it, so starting and stopping groups never waits for any. */
    static final String DISPATCHER = "murmuration.node-dispatcher";

    /** Long enough for the cluster to notice that the old process of a node that has moved is dead. */
    private static final Duration DUPLICATE_CHECK_DELAY = Duration.ofSeconds(30);

    /** The suffix of a GroupActor's name. The plain group name is the group's path in {@link GroupEndpoints}. */
    private static final String ACTOR_NAME_SUFFIX = "~";

    private final ActorContext<Message> context;
    private final Consumer<String> failed;
    private final NodeDirectory addresses;
    private final Links links = new Links();
    private final ClusterMemberIndex memberIndex = new ClusterMemberIndex();
    /** The node names that have already been reported as duplicates. */
    private final Set<String> reportedDuplicates = new HashSet<>();

    private final ActorRef<Object> heartbeats;
    private final ActorRef<LivenessActor.Message> liveness;
    private final Map<String, ActorRef<GroupMessage>> groups = new LinkedHashMap<>();
    private final GroupEndpoints endpoints;
    /** The start result of each running group, which may be complete. */
    private final Map<String, CompletableFuture<?>> started = new HashMap<>();
    /** Why each stuck group cannot stop, as a sentence. */
    private final Map<String, String> stuck = new HashMap<>();
    /** The callers that are waiting for each group to stop. */
    private final Map<String, List<CompletableFuture<Void>>> stopped = new HashMap<>();

    private NodeActor(ActorContext<Message> context, Consumer<String> failed, GroupEndpoints endpoints) {
        this.context = context;
        this.failed = failed;
        this.endpoints = endpoints;
        this.addresses = new NodeDirectory(context.getSystem(), links);
        String node = context.getSystem().settings().config().getString("murmuration.node");
        Duration timeout = context.getSystem().settings().config().getDuration("murmuration.election-timeout");
        DispatcherSelector loops = DispatcherSelector.fromConfig("murmuration.loops");
        this.heartbeats = context.spawn(
                HeartbeatsActor.create(
                        node,
                        addresses::heartbeats,
                        timeout,
                        StarvationMonitor.of(context.getSystem()).lostTime()),
                ActorNames.HEARTBEATS,
                loops);
        links.leadsTo(ActorNames.HEARTBEATS, heartbeats);
        context.spawn(LinkActor.create(links, node, addresses::links, addresses::learnAddress), LinkActor.NAME, loops);
        this.liveness = context.spawn(
                LivenessActor.create(listensOnTcp() ? addresses::whereIs : name -> Optional.empty(), timeout),
                LivenessActor.NAME,
                DispatcherSelector.sameAsParent());
        if (listensOnTcp() && runsArtery()) {
            if (ArteryWatchdog.isEnabled(context.getSystem().settings().config())) {
                Adapter.actorOf(context, ArteryWatchdog.props(links), ArteryWatchdog.NAME);
            }
            Adapter.actorOf(context, ArteryStreamSweeper.props(), ArteryStreamSweeper.NAME);
            SelectorMailbox.checkInUse(context.getSystem().classicSystem());
        }
        context.spawnAnonymous(
                Behaviors.setup(onLoop -> {
                    EventLoopGroup.checkRecognizesActors();
                    return Behaviors.stopped();
                }),
                loops);
        adaptToRefCompression();
        warnOfSharedThreads();
        String provider = context.getSystem().settings().config().getString("pekko.actor.provider");
        if (provider.equals("cluster") || provider.contains("ClusterActorRefProvider")) {
            ActorRef<MemberEvent> events = context.messageAdapter(MemberEvent.class, MemberChanged::new);
            ActorRef<ReachabilityEvent> reached =
                    context.messageAdapter(ReachabilityEvent.class, ReachabilityChanged::new);
            Cluster cluster = Cluster.get(context.getSystem());
            cluster.subscriptions().tell(Subscribe.create(events, MemberEvent.class));
            cluster.subscriptions().tell(Subscribe.create(reached, ReachabilityEvent.class));
            context.spawnAnonymous(JoinRepeater.create(), DispatcherSelector.sameAsParent());
        }
    }

    /**
     * Creates the node's only NodeActor.
     *
     * @param failed receives the name of a group that has ended permanently on this node without a stop request
     */
    static Behavior<Message> create(Consumer<String> failed) {
        return Behaviors.setup(context -> {
            context.setLoggerName(NodeActor.class);
            List<GroupEndpoints> endpoints = new ArrayList<>();
            try {
                PekkoAssumption.require("receive messages from other nodes", () -> {
                    endpoints.add(new GroupEndpoints(context));
                    return endpoints.get(0).forwards();
                });
            } catch (IllegalStateException refusal) {
                context.getLog().error(refusal.getMessage());
                return refusing(refusal);
            }
            return new NodeActor(context, failed, endpoints.get(0)).running();
        });
    }

    /** Starts no group, and so has none to stop. */
    private static Behavior<Message> refusing(IllegalStateException refusal) {
        return Behaviors.receiveMessage(message -> {
            if (message instanceof StartGroup start) {
                start.gateway().completeExceptionally(refusal);
            } else if (message instanceof StopGroup stop) {
                stop.stopped().completeExceptionally(refusal);
            } else if (message instanceof StopAll stop) {
                stop.stopped().complete(null);
            }
            return Behaviors.same();
        });
    }

    /** If Artery compresses actor references, starts the {@link DeadLetterForwarder} and warns of its cost. */
    private void adaptToRefCompression() {
        String key = "pekko.remote.artery.advanced.compression.actor-refs.max";
        Config config = context.getSystem().settings().config();
        if (config.hasPath(key)
                && !config.getString(key).equals("off")
                && !config.getString(key).equals("false")) {
            Adapter.actorOf(context, DeadLetterForwarder.props(), DeadLetterForwarder.NAME);
            context.getLog()
                    .warn(
                            "{} is {}, so a node that receives messages during startup later receives them through"
                                    + " dead letters, which is slower. Set it to off.",
                            key,
                            config.getString(key));
        }
    }

    /** Pekko's defaults keep these dispatchers separate; an application's own configuration may not. */
    private void warnOfSharedThreads() {
        Config config = context.getSystem().settings().config();
        String shared = "pekko.actor.default-dispatcher";
        if (config.getString(shared + ".executor").equals(ElasticPool.Configurator.class.getName())) {
            return;
        }
        Stream.of(
                        "pekko.actor.internal-dispatcher",
                        "pekko.cluster.use-dispatcher",
                        "pekko.remote.artery.advanced.use-dispatcher",
                        "pekko.remote.artery.advanced.use-control-stream-dispatcher",
                        "murmuration.dispatcher")
                .filter(key -> config.hasPath(key) && shared.equals(config.getAnyRef(key)))
                .forEach(key -> context.getLog()
                        .warn(
                                "{} is {}, so actors and streams of the application that block can stall"
                                        + " replication. Remove the setting.",
                                key,
                                shared));
    }

    /** Whether Artery uses TCP. Over UDP, the end of a process cannot be detected. */
    private boolean listensOnTcp() {
        Config config = context.getSystem().settings().config();
        String key = "pekko.remote.artery.transport";
        return config.hasPath(key) && config.getString(key).endsWith("tcp");
    }

    /** Artery's settings are also present with a local provider and with classic remoting. */
    private boolean runsArtery() {
        return context.getSystem().address().hasGlobalScope()
                && context.getSystem().settings().config().getBoolean("pekko.remote.artery.enabled");
    }

    private Behavior<Message> running() {
        return Behaviors.receive(Message.class)
                .onMessage(StartGroup.class, this::start)
                .onMessage(StopGroup.class, this::stop)
                .onMessage(StopAll.class, this::stopAll)
                .onMessage(ServeTombstones.class, this::serveTombstones)
                .onMessage(Stuck.class, this::stuck)
                .onMessage(MemberChanged.class, seen -> {
                    memberIndex.seen(seen.event().member());
                    return onMemberChanged(seen.event().member());
                })
                .onMessage(ReachabilityChanged.class, reached -> {
                    memberIndex.reachable(reached.event().member(), reached.event() instanceof ReachableMember);
                    return onMemberChanged(reached.event().member());
                })
                .onMessage(CheckDuplicateName.class, this::checkDuplicateName)
                .onSignal(Terminated.class, this::failed)
                .build();
    }

    /** Updates the address of the member's node, and downs the cluster members that the node left behind. */
    private Behavior<Message> onMemberChanged(Member member) {
        ClusterMemberIndex.node(member).ifPresent(node -> {
            memberIndex
                    .whereIs(node)
                    .ifPresentOrElse(
                            address -> addresses.isAt(node, address, memberIndex.isReachable(node)),
                            () -> addresses.left(node));
            for (UniqueAddress left : memberIndex.left(node)) {
                downMember(node, left);
            }
            if (memberIndex.heardAt(node).size() > 1) {
                context.scheduleOnce(DUPLICATE_CHECK_DELAY, context.getSelf(), new CheckDuplicateName(node));
            }
        });
        return Behaviors.same();
    }

    private Behavior<Message> checkDuplicateName(CheckDuplicateName check) {
        Set<Address> places = memberIndex.heardAt(check.node());
        if (places.size() > 1 && reportedDuplicates.add(check.node())) {
            context.getLog()
                    .warn(
                            "Several processes use the node name {}: {}. Only the oldest receives messages, so"
                                    + " callers on the others time out. Give each process a unique murmuration.node.",
                            check.node(),
                            places);
        }
        return Behaviors.same();
    }

    /** Downs a member only if it is still unreachable: {@code Down} takes an address, which a new process may have. */
    private void downMember(String node, UniqueAddress left) {
        Cluster cluster = Cluster.get(context.getSystem());
        boolean unreachable = false;
        for (Member member : cluster.state().getUnreachable()) {
            unreachable |= member.uniqueAddress().equals(left);
        }
        if (unreachable) {
            context.getLog()
                    .info(
                            "[{}] node moved, downing the cluster member at its former address at={}",
                            node,
                            left.address());
            cluster.manager().tell(new Down(left.address()));
        }
    }

    private Behavior<Message> serveTombstones(ServeTombstones serve) {
        if (context.getChild(TombstoneActor.NAME).isEmpty()) {
            ActorRef<Message> self = context.getSelf();
            context.spawn(
                    TombstoneActor.create(
                            serve.settings(),
                            endpoints::isOpen,
                            (group, node) -> addresses
                                    .of(group, heartbeats, liveness, self)
                                    .group(node)),
                    TombstoneActor.NAME,
                    DispatcherSelector.sameAsParent());
        }
        return Behaviors.same();
    }

    private Behavior<Message> start(StartGroup start) {
        if (groups.containsKey(start.group())) {
            start.gateway()
                    .completeExceptionally(new IllegalStateException("The group " + start.group()
                            + " was already started on this node, or has a client here. Use the Replica that start"
                            + " returned, which is also a client."));
            return Behaviors.same();
        }
        try {
            spawn(start);
        } catch (RuntimeException e) {
            // For example, a dispatcher that is not configured. It must not affect the other groups.
            start.gateway()
                    .completeExceptionally(new IllegalStateException(
                            "The actors of group " + start.group() + " cannot be started: " + e.getMessage(), e));
        }
        return Behaviors.same();
    }

    private void spawn(StartGroup start) {
        DispatcherSelector dispatcher = DispatcherSelector.fromConfig(start.dispatcher());
        InboundRoutes reached = new InboundRoutes(start.group(), endpoints, links);
        ActorRef<GroupMessage> group = context.spawn(
                start.behavior().apply(addresses.of(start.group(), heartbeats, liveness, context.getSelf()), reached),
                start.group() + ACTOR_NAME_SUFFIX,
                dispatcher);
        endpoints.add(start.group());
        context.watch(group);
        groups.put(start.group(), group);
        started.put(start.group(), start.gateway());
    }

    private Behavior<Message> stop(StopGroup stop) {
        ActorRef<GroupMessage> group = groups.get(stop.group());
        if (group == null) {
            stop.stopped()
                    .completeExceptionally(
                            new IllegalStateException("The group " + stop.group() + " is not running on this node."));
            return Behaviors.same();
        }
        String whyStuck = stuck.get(stop.group());
        if (whyStuck != null) {
            stop.stopped().completeExceptionally(new IllegalStateException(whyStuck));
            return Behaviors.same();
        }
        stopped.computeIfAbsent(stop.group(), name -> new ArrayList<>()).add(stop.stopped());
        group.tell(new GroupMessage.Stop());
        return Behaviors.same();
    }

    private Behavior<Message> stuck(Stuck what) {
        stuck.put(what.group(), what.why());
        context.getLog().error("[{}] {}", what.group(), what.why());
        failed.accept(what.group());
        waiting(what.group()).forEach(each -> each.completeExceptionally(new IllegalStateException(what.why())));
        return Behaviors.same();
    }

    /** Removes and returns the callers that are waiting for a group to stop. */
    private List<CompletableFuture<Void>> waiting(String group) {
        List<CompletableFuture<Void>> asked = stopped.remove(group);
        return asked == null ? List.of() : asked;
    }

    private Behavior<Message> stopAll(StopAll stop) {
        groups.values().forEach(group -> group.tell(new GroupMessage.Stop()));
        return stopping(stop.stopped());
    }

    private Behavior<Message> stopping(CompletableFuture<Void> all) {
        if (groups.isEmpty()) {
            stopped.values().forEach(asked -> asked.forEach(each -> each.complete(null)));
            stopped.clear();
            all.complete(null);
        }
        return Behaviors.receive(Message.class)
                .onMessage(StartGroup.class, start -> {
                    start.gateway()
                            .completeExceptionally(
                                    new IllegalStateException("This node is shutting down and cannot start a group."));
                    return Behaviors.same();
                })
                .onMessage(StopGroup.class, stop -> {
                    if (groups.containsKey(stop.group())) {
                        stopped.computeIfAbsent(stop.group(), name -> new ArrayList<>())
                                .add(stop.stopped());
                    } else {
                        stop.stopped().complete(null);
                    }
                    return Behaviors.same();
                })
                .onMessage(StopAll.class, again -> {
                    var _ = all.whenComplete((done, never) -> again.stopped().complete(null));
                    return Behaviors.same();
                })
                .onMessage(Stuck.class, this::stuck)
                .onSignal(Terminated.class, terminated -> {
                    var _ = remove(terminated);
                    return stopping(all);
                })
                .build();
    }

    private Behavior<Message> failed(Terminated terminated) {
        String group = remove(terminated);
        List<CompletableFuture<Void>> asked = waiting(group);
        if (!asked.isEmpty()) {
            asked.forEach(each -> each.complete(null));
            return Behaviors.same();
        }
        context.getLog()
                .error("[{}] the group has ended on this node and will not be restarted; restart the node", group);
        failed.accept(group);
        return Behaviors.same();
    }

    /** Removes the group whose actor has terminated, and returns its name. */
    private String remove(Terminated terminated) {
        String name = terminated.getRef().path().name();
        String group = name.substring(0, name.length() - ACTOR_NAME_SUFFIX.length());
        groups.remove(group);
        stuck.remove(group);
        // No effect in the usual case, in which the start has already completed.
        Objects.requireNonNull(started.remove(group))
                .completeExceptionally(new IllegalStateException("Group " + group
                        + " ended on this node before it had started; see this node's log for the reason."));
        new InboundRoutes(group, endpoints, links).shut();
        endpoints.remove(group);
        return group;
    }
}
