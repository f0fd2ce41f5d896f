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

/** Starts a node's actors and hands out what callers hold. Thread-safe; made once per ActorSystem. */
public final class NodeRuntime {
    /** Starting an actor takes microseconds; whoever waits so long has no thread left to run it. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final String MEMBERS = "murmuration.members";

    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    /** Only with {@code murmuration.found = once}: the groups that this process has started. */
    private final Set<String> startedOnce = ConcurrentHashMap.newKeySet();

    private final ActorSystem<?> system;
    private final ActorRef<NodeActor.Message> actor;
    /** Nobody is left who could answer. */
    private final CompletableFuture<?> terminated;

    /**
     * Starts {@code /system/murmuration}, and has it stopped in order when the ActorSystem shuts down.
     *
     * @param system the node's ActorSystem
     */
    public NodeRuntime(ActorSystem<?> system) {
        this.system = system;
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
     * @param create whether to create the group if it does not exist, whatever the settings say and although it was
     *     deleted
     * @param running is given the replica, and loses it again when its group is deleted
     * @param <S> the type of the state
     * @return what callers hold
     * @throws IllegalArgumentException if the settings are wrong or the machine's types cannot be encoded
     * @throws IllegalStateException if the group was already started on this node, or the node is being stopped
     */
    public <S> Replica<S> start(Group<S> group, boolean create, Map<String, Replica<?>> running) {
        GroupSettings settings = GroupSettings.from(system.settings().config());
        // Whoever starts a group is told what is wrong with their settings.
        NodeMemoryBudget.of(system);
        BusyGroups.of(system);
        Codec codec = GroupCodec.forGroup(system, group);
        StartMode mode = new StartMode(create, settings.foundsOnce() && startedOnce.add(group.name()));
        DeletionProgress deletion = new DeletionProgress();
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        // On the GroupActor's thread, so that the stop cannot meet a later start of the same name.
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
        Replica<S> replica = new GatewayReplica<>(
                group.name(), await(gateway), group.machine(), codec, settings, CompletionDispatcher.threads(system));
        running.put(group.name(), replica);
        unused = stopped.whenComplete((done, failure) -> {
            running.remove(group.name(), replica);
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
        // The start also fails when the stand-in ends, since it never has a Gateway.
        return CompletableFuture.anyOf(stopped, refused, terminated)
                .handleAsync(
                        (done, failure) -> failure, CompletionDispatcher.orInline(CompletionDispatcher.threads(system)))
                .thenCompose(failure -> erased.isDone()
                        ? erased
                        : CompletableFuture.failedFuture(
                                failure != null ? failure : new IllegalStateException("This node has been stopped.")));
    }

    /**
     * Makes a client of a group that runs on other nodes.
     *
     * @param group the group's name
     * @param commands the sealed interface of all its commands
     * @param queries the sealed interface of all its queries, or null if it is asked none
     * @return what callers hold
     * @throws IllegalArgumentException if the settings are wrong or the types cannot be encoded
     * @throws IllegalStateException if the group has a replica on this node, or the node is being stopped
     */
    public GroupClient client(String group, Class<?> commands, @Nullable Class<?> queries) {
        GroupSettings settings = clientSettings();
        BusyGroups.of(system); // A wrong setting fails here, and not in the Gateway.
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
        RequestSubmitter submitter = new RequestSubmitter(
                group, await(gateway), asked, codec, settings, CompletionDispatcher.threads(system));
        return new GatewayClient(group, submitter, settings);
    }

    /** A client founds nothing: where no member is named its own name stands, and it asks whoever else is there. */
    private GroupSettings clientSettings() {
        Config config = system.settings().config();
        boolean named = !config.getStringList(MEMBERS).isEmpty();
        List<String> own = List.of(config.getString("murmuration.node"));
        return GroupSettings.from(
                named ? config : config.withValue(MEMBERS, ConfigValueFactory.fromIterable(own, "the node itself")));
    }

    /** The members first: other nodes need not have the group. */
    private static Supplier<Collection<String>> contactsOf(
            GroupSettings settings, Supplier<Collection<String>> contacts) {
        return () -> {
            Set<String> nodes = new LinkedHashSet<>(settings.founders());
            nodes.addAll(contacts.get());
            return nodes;
        };
    }

    /**
     * Stops this node's replica of a group, in order.
     *
     * @param group its name
     * @return completed when it has stopped, on a thread that may block
     */
    public CompletionStage<Void> stop(String group) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        actor.tell(new NodeActor.StopGroup(group, stopped));
        return CompletableFuture.anyOf(stopped, terminated)
                .whenCompleteAsync(
                        (done, failure) -> {}, CompletionDispatcher.orInline(CompletionDispatcher.threads(system)))
                .thenAccept(done -> {});
    }

    /**
     * The groups that have ended for good on this node although nobody stopped them.
     *
     * @return their names
     */
    public Set<String> failed() {
        return Set.copyOf(failed);
    }

    private <T> T await(CompletableFuture<T> started) {
        try {
            CompletableFuture.anyOf(started, terminated)
                    .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof IllegalStateException refused) {
                throw refused;
            }
            throw new IllegalStateException("The group could not be started: " + failed.getCause(), failed);
        }
        if (!started.isDone()) {
            throw new IllegalStateException("This node has been stopped; it starts no group.");
        }
        return started.join();
    }
}
