package io.murmuration.actor.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.CommandEncoder;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.GroupSettings;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.actor.driver.StartMode;
import io.murmuration.actor.gateway.BusyGroups;
import io.murmuration.actor.gateway.DeletionProgress;
import io.murmuration.actor.gateway.GatewayClient;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.gateway.GatewayRemoteClient;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.gateway.LogEncoder;
import io.murmuration.actor.gateway.NodeWaitBudget;
import io.murmuration.actor.gateway.RequestSubmitter;
import io.murmuration.actor.group.ClientActor;
import io.murmuration.actor.group.GroupActor;
import io.murmuration.actor.group.ReplicaProbe;
import io.murmuration.actor.group.ReplicaRemoval;
import io.murmuration.actor.group.StartedGroups;
import io.murmuration.actor.metrics.CallObservers;
import io.murmuration.actor.metrics.GroupProbe;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.replica.NodeHandlerSlots;
import io.murmuration.actor.replica.NodeLogDiskBudget;
import io.murmuration.actor.replica.NodeMemoryBudget;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.codec.GroupCodec;
import io.murmuration.codec.cbor.SealedTypes;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.ReplayOverride;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.HeldWork;
import io.murmuration.pekko.PekkoInternals;
import io.murmuration.persistence.pekko.PekkoVersion;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts a node's actors and creates the replicas and clients that callers use. Thread-safe; one per ActorSystem. */
public final class NodeRuntime {
    /** Starting an actor takes microseconds, so a wait this long means that no thread is free to run it. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private static final String MEMBERS = "murmuration.members";

    private static final Logger LOG = LoggerFactory.getLogger(NodeRuntime.class);

    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    /** Only with {@code murmuration.bootstrap-mode = once}: the groups that this process has started. */
    private final Set<String> startedOnce = ConcurrentHashMap.newKeySet();

    /**
     * Checking a machine's types is slow, and many groups may share one machine. The values are weak too, because the
     * map drops those of collected keys only when it is next used. Guarded by itself.
     */
    private final Map<StateMachine<?>, WeakReference<Codec>> codecs = new WeakHashMap<>();

    private final ActorSystem<?> system;
    private final Set<HeldWork> held;
    private final NodeMetrics metrics;
    private final CallObservers observers = new CallObservers();
    private final ActorRef<NodeActor.Message> actor;
    /** Completed when the ActorSystem has terminated, after which no actor can reply. */
    private final CompletableFuture<?> terminated;

    /** Starts {@code /system/murmuration}, and registers its graceful stop with the ActorSystem's shutdown. */
    public NodeRuntime(ActorSystem<?> system) {
        PekkoVersion.requireSupported();
        PekkoInternals.requireEssentials();
        PlaintextCheck.requireTlsIfConfigured(system.settings().config());
        SettingsCheck.requireValid(system);
        this.system = system;
        this.held = heldBy(system.settings().config());
        this.metrics = NodeMetrics.of(system);
        this.actor = system.systemActorOf(
                NodeActor.create(failed::add), "murmuration", DispatcherSelector.fromConfig(NodeActor.DISPATCHER));
        this.terminated = system.getWhenTerminated().toCompletableFuture();
        CoordinatedShutdown.get(system)
                .addTask(CoordinatedShutdown.PhaseServiceStop(), "murmuration-stop-groups", () -> {
                    CompletableFuture<Void> stopped = new CompletableFuture<>();
                    actor.tell(new NodeActor.StopAll(stopped));
                    return stopped.thenApply(nothing -> Done.getInstance());
                });
    }

    /** {@link GroupSettings} explains a configuration that lacks the defaults. */
    private static Set<HeldWork> heldBy(Config config) {
        Set<HeldWork> held = config.hasPath(HeldWork.KEY) ? HeldWork.parse(config.getAnyRef(HeldWork.KEY)) : Set.of();
        if (!held.isEmpty()) {
            LOG.warn(
                    "This node holds {}. A node without that setting does not. To release a kind, remove it from {}"
                            + " and restart the nodes.",
                    HeldWork.words(held),
                    HeldWork.KEY);
        }
        return held;
    }

    /**
     * Starts this node's replica of a group.
     *
     * @param create whether to create the group if it does not exist, regardless of the settings and of an earlier
     *     deletion
     * @param grows see {@link StartMode#grows}
     * @param contacts supplies the nodes that get the requests if the replica halts or stays down, or null
     * @param running the map to which the replica is added, and from which it is removed when its group is deleted
     * @throws IllegalArgumentException if the settings are invalid or the state machine's types cannot be encoded
     * @throws IllegalStateException if the group was already started on this node, or the node is shutting down
     */
    public <S> Replica<S> start(
            Group<S> group,
            boolean create,
            boolean grows,
            @Nullable Supplier<Collection<String>> contacts,
            Map<String, Replica<?>> running) {
        GroupSettings settings = GroupSettings.from(system.settings().config());
        Codec codec = checked(group);
        boolean first = settings.bootstrapsOnce() && startedOnce.add(group.name());
        StartMode mode =
                new StartMode(create, first, false, grows, contacts == null ? null : guarded(group.name(), contacts));
        return start(group, settings, codec, mode, running);
    }

    /**
     * Starts a replica regardless of {@code murmuration.members} and {@code murmuration.bootstrap-mode}.
     *
     * @param initialMembers the members to create the group with, or null to only join it
     * @param contacts supplies the nodes that are expected to be members
     */
    public <S> Replica<S> place(
            Group<S> group,
            @Nullable List<String> initialMembers,
            Supplier<Collection<String>> contacts,
            Map<String, Replica<?>> running) {
        GroupSettings settings = placedSettings(initialMembers);
        if (!settings.initialMembers().contains(settings.node())) {
            throw new IllegalArgumentException("This node, " + settings.node() + ", is not among the initial members "
                    + initialMembers + " of group " + group.name() + ". Call join instead, and add the node.");
        }
        StartMode mode = new StartMode(initialMembers != null, false, true, false, guarded(group.name(), contacts));
        return start(group, settings, checked(group), mode, running);
    }

    /** Throws what {@link #place} would for the group's types and this node's settings. */
    public void requireStartable(Group<?> group) {
        var _ = checked(group);
        requireSettings(group, placedSettings(null));
    }

    private void requireSettings(Group<?> group, GroupSettings settings) {
        ReplayOverride.parse(system.settings().config().getStringList(ReplayOverride.KEY));
        if (Blueprint.hasTable(group.machine().options())) {
            NodeTables.of(system).requireUsable(group.name(), settings);
        }
        SettingsCheck.requirePlugins(system, settings);
    }

    /** Without initial members, this node's name serves as a placeholder. */
    private GroupSettings placedSettings(@Nullable List<String> initialMembers) {
        Config config = system.settings().config();
        List<String> members = initialMembers == null ? List.of(config.getString("murmuration.node")) : initialMembers;
        return GroupSettings.from(config.withValue("murmuration.bootstrap-mode", ConfigValueFactory.fromAnyRef("never"))
                .withValue(MEMBERS, ConfigValueFactory.fromIterable(members)));
    }

    /** The supplier runs in the group's actor, which must survive it. Contacts only speed up a search. */
    private static Supplier<Collection<String>> guarded(String group, Supplier<Collection<String>> contacts) {
        Objects.requireNonNull(contacts, "The supplier of contacts is null; pass List::of for none.");
        AtomicBoolean warned = new AtomicBoolean();
        return () -> {
            try {
                return List.copyOf(contacts.get());
            } catch (RuntimeException failure) {
                if (!warned.getAndSet(true)) {
                    LOG.warn("[{}] the supplier of contacts failed, so all nodes are asked in turn", group, failure);
                }
                return List.of();
            }
        };
    }

    /** Returns the group's codec. An invalid setting or type fails the caller here, and not an actor later. */
    private Codec checked(Group<?> group) {
        NodeMemoryBudget.of(system);
        NodeLogDiskBudget.of(system);
        NodeHandlerSlots.of(system);
        BusyGroups.of(system);
        NodeWaitBudget.of(system);
        NodeTables.of(system);
        StateMachine<?> machine = group.machine().spi().origin();
        Codec known = codecOf(machine);
        if (known != null) {
            return known;
        }
        Codec created = GroupCodec.forGroup(system, group);
        // All users of a machine need the same instance, which identifies the commands that it has encoded.
        synchronized (codecs) {
            Codec shared = Objects.requireNonNullElse(codecOf(machine), created);
            codecs.put(machine, new WeakReference<>(shared));
            return shared;
        }
    }

    private @Nullable Codec codecOf(StateMachine<?> machine) {
        synchronized (codecs) {
            WeakReference<Codec> known = codecs.get(machine);
            return known == null ? null : known.get();
        }
    }

    /** Returns an encoder with the codec that the group's replicas and clients use. */
    public CommandEncoder encoder(Group<?> group) {
        return new LogEncoder(checked(group));
    }

    /**
     * Finds out whether this node stores a replica.
     *
     * @return completed on a thread that may block
     */
    public CompletionStage<Boolean> hasReplica(String group) {
        try {
            return ReplicaProbe.start(system, group, clientSettings())
                    .whenCompleteAsync(
                            (found, failure) -> {},
                            CompletionDispatcher.orInline(CompletionDispatcher.threads(system)));
        } catch (IllegalStateException stopped) {
            return CompletableFuture.failedFuture(new IllegalStateException("This node has been stopped.", stopped));
        }
    }

    private <S> Replica<S> start(
            Group<S> group, GroupSettings settings, Codec codec, StartMode mode, Map<String, Replica<?>> running) {
        requireSettings(group, settings);
        StartedGroups.of(system).add(group.name());
        DeletionProgress deletion = new DeletionProgress();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        // Runs on the GroupActor's thread, so that the stop cannot hit a later start of the same name.
        var unused = deletion.erased()
                .whenComplete((done, failure) -> actor.tell(new NodeActor.StopGroup(group.name(), stopped)));
        CompletableFuture<GatewayHandle> gateway = new CompletableFuture<>();
        actor.tell(new NodeActor.ServeTombstones(settings));
        actor.tell(new NodeActor.StartGroup(
                group.name(),
                settings.dispatcher(),
                (routes, inbound) ->
                        GroupActor.create(group, settings, codec, routes, inbound, mode, deletion, gateway),
                gateway));
        GatewayHandle handle = await(gateway);
        Runnable removeMetrics = addToMetrics(group.name(), false, handle);
        Replica<S> replica = observed(new GatewayReplica<>(
                group.name(), handle, group.machine(), codec, settings, CompletionDispatcher.threads(system)));
        running.put(group.name(), replica);
        unused = stopped.whenComplete((done, failure) -> {
            running.remove(group.name(), replica);
            removeMetrics.run();
            deletion.end();
        });
        return replica;
    }

    /**
     * Erases the replica of a group that is not running on this node.
     *
     * @param force whether to erase it although its journal lists this node as a member
     * @return completed when its data is gone, on a thread that may block
     */
    public CompletionStage<Void> erase(String group, boolean force) {
        GroupSettings settings = clientSettings();
        Erasure.Reason reason = new Erasure.Reason(0, force);
        CompletableFuture<Void> erased = new CompletableFuture<>();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        CompletableFuture<GatewayHandle> refused = new CompletableFuture<>();
        var _ = erased.whenComplete((done, failure) -> actor.tell(new NodeActor.StopGroup(group, stopped)));
        actor.tell(new NodeActor.StartGroup(
                group,
                settings.dispatcher(),
                (routes, inbound) -> ReplicaRemoval.create(group, settings, reason, erased),
                refused));
        // The start also fails when the removal actor ends, because it never has a Gateway.
        return CompletableFuture.anyOf(stopped, refused, terminated)
                .handleAsync(
                        (done, failure) -> failure, CompletionDispatcher.orInline(CompletionDispatcher.threads(system)))
                .thenCompose(failure -> erased.isDone()
                        ? erased
                        : CompletableFuture.failedFuture(
                                failure != null ? failure : new IllegalStateException("This node has been stopped.")));
    }

    /**
     * Creates a client of a group that runs on other nodes.
     *
     * @param commands the sealed interface of all its commands
     * @param queries the sealed interface of all its queries, or null if the client sends none
     * @throws IllegalArgumentException if the settings are invalid or the types cannot be encoded
     * @throws IllegalStateException if the group has a replica on this node, or the node is shutting down
     */
    public GroupClient client(String group, Class<?> commands, @Nullable Class<?> queries) {
        GroupSettings settings = clientSettings();
        BusyGroups.of(system); // An invalid setting fails here, not in the Gateway.
        NodeWaitBudget.of(system);
        List<Class<?>> asked = SealedTypes.members(commands);
        List<Class<?>> read = new ArrayList<>(queries == null ? List.of() : SealedTypes.members(queries));
        read.addAll(FeedQuery.TYPES);
        Codec codec = GroupCodec.forClient(system, group, asked, read);
        RequestSubmitter submitter = startClient(
                group,
                settings,
                codec,
                asked,
                routes -> new ClientActor.Search(contactsOf(settings, routes::nodes), null, members -> {}));
        return observed(new GatewayClient(
                group, submitter, settings, events -> GroupCodec.forClient(system, group, asked, read, events)));
    }

    /**
     * Creates a client that has the codec of the group's machine, and is idle between requests.
     *
     * @param contacts supplies the nodes to ask first
     */
    public RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts) {
        GroupSettings settings = placedSettings(null);
        Supplier<Collection<String>> first = guarded(group.name(), contacts);
        AtomicReference<List<String>> members = new AtomicReference<>(List.of());
        RequestSubmitter submitter = startClient(
                group.name(),
                settings,
                checked(group),
                group.machine().commands(),
                routes -> new ClientActor.Search(routes::nodes, first, members::set));
        return observed(new GatewayRemoteClient(
                group.name(), submitter, settings, () -> Objects.requireNonNull(members.get()), group.machine()));
    }

    private <C extends GatewayClient> C observed(C client) {
        client.observeWith(observers.of(client.group()));
        if (held.contains(HeldWork.PROJECTIONS)) {
            client.holdProjections();
        }
        return client;
    }

    public CallObservers observers() {
        return observers;
    }

    private RequestSubmitter startClient(
            String group,
            GroupSettings settings,
            Codec codec,
            Collection<Class<?>> commands,
            Function<OutboundRoutes, ClientActor.Search> search) {
        StartedGroups.of(system).add(group);
        CompletableFuture<GatewayHandle> gateway = new CompletableFuture<>();
        actor.tell(new NodeActor.StartGroup(
                group,
                settings.dispatcher(),
                (routes, inbound) ->
                        ClientActor.create(group, settings, codec, routes, inbound, search.apply(routes), gateway),
                gateway));
        GatewayHandle handle = await(gateway);
        addToMetrics(group, true, handle);
        return new RequestSubmitter(group, handle, commands, codec, settings, CompletionDispatcher.threads(system));
    }

    /** Returns the action that removes the group's series. */
    private Runnable addToMetrics(String group, boolean client, GatewayHandle handle) {
        metrics.add(new GroupProbe(group, client, handle.gateway()::tell, handle.stopped(), handle.recorder()));
        return metrics.removalOf(group);
    }

    public NodeMetrics metrics() {
        return metrics;
    }

    /**
     * A client never bootstraps a group. If no members are configured, its own name serves as a placeholder, and it
     * contacts the other nodes that it knows.
     */
    private GroupSettings clientSettings() {
        Config config = system.settings().config();
        boolean named = !config.getStringList(MEMBERS).isEmpty();
        List<String> own = List.of(config.getString("murmuration.node"));
        return GroupSettings.from(
                named ? config : config.withValue(MEMBERS, ConfigValueFactory.fromIterable(own, "the node itself")));
    }

    /** Lists the members first, because other nodes may not run the group. */
    private static Supplier<Collection<String>> contactsOf(
            GroupSettings settings, Supplier<Collection<String>> contacts) {
        return () -> {
            Set<String> nodes = new LinkedHashSet<>(settings.initialMembers());
            nodes.addAll(contacts.get());
            return nodes;
        };
    }

    /**
     * Stops this node's replica of a group gracefully.
     *
     * @return completed when it has stopped, on a thread that may block
     */
    public CompletionStage<Void> stop(String group) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        // A group that has failed or cannot stop keeps its series, so that alerts see it.
        CompletableFuture<Void> removed = stopped.thenRun(metrics.removalOf(group));
        actor.tell(new NodeActor.StopGroup(group, stopped));
        return CompletableFuture.anyOf(removed, terminated)
                .whenCompleteAsync(
                        (done, failure) -> {}, CompletionDispatcher.orInline(CompletionDispatcher.threads(system)))
                .thenAccept(done -> {});
    }

    /** Returns the groups that have ended permanently on this node without a stop request. */
    public Set<String> failed() {
        return Set.copyOf(failed);
    }

    private <T> T await(CompletableFuture<T> started) {
        try {
            CompletableFuture.anyOf(started, terminated)
                    .orTimeout(START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof IllegalStateException refused) {
                throw refused;
            }
            throw new IllegalStateException("The group could not be started: " + failed.getCause(), failed);
        }
        if (!started.isDone()) {
            throw new IllegalStateException("This node has been stopped and cannot start a group.");
        }
        return started.join();
    }
}
