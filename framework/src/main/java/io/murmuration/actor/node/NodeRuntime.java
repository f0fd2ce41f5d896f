package io.murmuration.actor.node;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.GroupSettings;
import io.murmuration.Replica;
import io.murmuration.actor.cbor.SealedTypes;
import io.murmuration.actor.codec.GroupCodec;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.gateway.BusyGroups;
import io.murmuration.actor.gateway.DeletionProgress;
import io.murmuration.actor.gateway.GatewayClient;
import io.murmuration.actor.gateway.GatewayHandle;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.gateway.RequestSubmitter;
import io.murmuration.actor.group.ClientActor;
import io.murmuration.actor.group.GroupActor;
import io.murmuration.actor.group.ReplicaEraser;
import io.murmuration.actor.group.ReplicaRemoval;
import io.murmuration.actor.group.StartMode;
import io.murmuration.actor.metrics.GroupProbe;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.actor.replica.NodeMemoryBudget;
import io.murmuration.core.model.Codec;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/** Starts a node's actors and creates the replicas and clients that callers use. Thread-safe; one per ActorSystem. */
public final class NodeRuntime {
    /** Starting an actor takes microseconds, so a wait this long means that no thread is free to run it. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    private static final String MEMBERS = "murmuration.members";

    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    /** Only with {@code murmuration.found = once}: the groups that this process has started. */
    private final Set<String> startedOnce = ConcurrentHashMap.newKeySet();

    private final ActorSystem<?> system;
    private final NodeMetrics metrics;
    private final ActorRef<NodeActor.Message> actor;
    /** Completed when the ActorSystem has terminated, after which no actor can reply. */
    private final CompletableFuture<?> terminated;

    /**
     * Starts {@code /system/murmuration}, and registers its graceful stop with the ActorSystem's shutdown.
     *
     * @param system the node's ActorSystem
     */
    public NodeRuntime(ActorSystem<?> system) {
        PlaintextCheck.requireTlsIfConfigured(system.settings().config());
        this.system = system;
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

    /**
     * Starts this node's replica of a group.
     *
     * @param group the group
     * @param create whether to create the group if it does not exist, regardless of the settings and of an earlier
     *     deletion
     * @param running the map to which the replica is added, and from which it is removed when its group is deleted
     * @param <S> the type of the state
     * @return the replica
     * @throws IllegalArgumentException if the settings are invalid or the state machine's types cannot be encoded
     * @throws IllegalStateException if the group was already started on this node, or the node is shutting down
     */
    public <S> Replica<S> start(Group<S> group, boolean create, Map<String, Replica<?>> running) {
        GroupSettings settings = GroupSettings.from(system.settings().config());
        // Load these here, so that an invalid setting fails the caller.
        NodeMemoryBudget.of(system);
        BusyGroups.of(system);
        Codec codec = GroupCodec.forGroup(system, group);
        StartMode mode = new StartMode(create, settings.foundsOnce() && startedOnce.add(group.name()));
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
        Replica<S> replica = new GatewayReplica<>(
                group.name(), handle, group.machine(), codec, settings, CompletionDispatcher.threads(system));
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
     * @param group its name
     * @param force whether to erase it although its journal lists this node as a member
     * @return completed when its data is gone, on a thread that may block
     */
    public CompletionStage<Void> erase(String group, boolean force) {
        GroupSettings settings = GroupSettings.from(system.settings().config());
        ReplicaEraser.Reason reason = new ReplicaEraser.Reason(0, force);
        CompletableFuture<Void> erased = new CompletableFuture<>();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        CompletableFuture<GatewayHandle> refused = new CompletableFuture<>();
        var unused = erased.whenComplete((done, failure) -> actor.tell(new NodeActor.StopGroup(group, stopped)));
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
     * @param group the group's name
     * @param commands the sealed interface of all its commands
     * @param queries the sealed interface of all its queries, or null if the client sends none
     * @return the client
     * @throws IllegalArgumentException if the settings are invalid or the types cannot be encoded
     * @throws IllegalStateException if the group has a replica on this node, or the node is shutting down
     */
    public GroupClient client(String group, Class<?> commands, @Nullable Class<?> queries) {
        GroupSettings settings = clientSettings();
        BusyGroups.of(system); // An invalid setting fails here, not in the Gateway.
        List<Class<?>> asked = SealedTypes.members(commands);
        Codec codec =
                GroupCodec.forClient(system, group, asked, queries == null ? List.of() : SealedTypes.members(queries));
        CompletableFuture<GatewayHandle> gateway = new CompletableFuture<>();
        actor.tell(new NodeActor.StartGroup(
                group,
                settings.dispatcher(),
                (routes, inbound) -> ClientActor.create(
                        group, settings, codec, routes, inbound, contactsOf(settings, routes::nodes), gateway),
                gateway));
        GatewayHandle handle = await(gateway);
        addToMetrics(group, true, handle);
        RequestSubmitter submitter =
                new RequestSubmitter(group, handle, asked, codec, settings, CompletionDispatcher.threads(system));
        return new GatewayClient(group, submitter, settings);
    }

    /** Returns the action that removes the group's series. */
    private Runnable addToMetrics(String group, boolean client, GatewayHandle handle) {
        metrics.add(new GroupProbe(group, client, handle.gateway(), handle.stopped(), handle.recorder()));
        return metrics.removalOf(group);
    }

    /** {@return the node's metrics} */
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
            Set<String> nodes = new LinkedHashSet<>(settings.founders());
            nodes.addAll(contacts.get());
            return nodes;
        };
    }

    /**
     * Stops this node's replica of a group gracefully.
     *
     * @param group its name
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

    /**
     * Returns the groups that have ended permanently on this node without a stop request.
     *
     * @return their names
     */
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
