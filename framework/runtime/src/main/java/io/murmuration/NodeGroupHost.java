package io.murmuration;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.dispatch.StarvationMonitor;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.group.RemovalRule;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.memory.MemoryPool;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.node.NodeRuntime;
import io.murmuration.actor.replica.NodeActivationHolds;
import io.murmuration.actor.replica.NodeDiskSpace;
import io.murmuration.actor.replica.NodeLinkWindows;
import io.murmuration.actor.replica.RedundancyReports;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.spi.Ancestry;
import io.murmuration.spi.CallObserver;
import io.murmuration.spi.GroupHost;
import io.murmuration.spi.HttpMemory;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Keeps the replicas and clients of an ActorSystem. Thread-safe. */
final class NodeGroupHost implements GroupHost {
    private final ActorSystem<?> system;
    private final NodeRuntime node;
    private final Map<String, Replica<?>> replicas = new ConcurrentHashMap<>();
    private final Map<String, TypedClient> clients = new ConcurrentHashMap<>();

    /** The erasures in progress of replicas that were running. They complete normally whatever their result. */
    private final Map<String, CompletableFuture<Void>> erasures = new ConcurrentHashMap<>();

    /** A client and the types that it was created for. A {@link RemoteClient} has all types of its machine. */
    private record TypedClient(Class<?> commands, @Nullable Class<?> queries, GroupClient client) {}

    NodeGroupHost(ActorSystem<?> system, NodeRuntime node) {
        this.system = system;
        this.node = node;
    }

    <S> Replica<S> start(Group<S> group, boolean create, @Nullable Supplier<Collection<String>> contacts) {
        group.requireHandlers();
        return node.start(group, create, false, contacts, replicas);
    }

    @Override
    public <S> Replica<S> start(Group<S> group, Supplier<Collection<String>> contacts) {
        return start(group, false, Objects.requireNonNull(contacts, "contacts"));
    }

    @Override
    public <S> Replica<S> startGrowing(Group<S> group, Supplier<Collection<String>> contacts) {
        group.requireHandlers();
        return node.start(group, false, true, Objects.requireNonNull(contacts, "contacts"), replicas);
    }

    @Override
    public <S> Replica<S> create(Group<S> group, List<String> initialMembers, Supplier<Collection<String>> contacts) {
        List<String> members = List.copyOf(initialMembers);
        if (members.isEmpty()
                || members.stream().anyMatch(String::isBlank)
                || Set.copyOf(members).size() < members.size()) {
            throw new IllegalArgumentException("The initial members of group " + group.name() + " are " + members
                    + ". Name at least one node, each once, as in its murmuration.node.");
        }
        group.requireHandlers();
        return node.place(group, members, contacts, replicas);
    }

    @Override
    public <S> Replica<S> join(Group<S> group, Supplier<Collection<String>> contacts) {
        group.requireHandlers();
        return node.place(group, null, contacts, replicas);
    }

    @Override
    public void requireStartable(Group<?> group) {
        node.requireStartable(group);
    }

    @Override
    public CommandEncoder encoder(Group<?> group) {
        return node.encoder(group);
    }

    @Override
    public CompletionStage<Boolean> hasReplica(String group) {
        Group.requireName(group);
        return node.hasReplica(group);
    }

    @Override
    public CompletionStage<Void> removeReplica(String group, boolean force) {
        Group.requireName(group);
        Replica<?> replica = replicas.get(group);
        if (replica == null) {
            return node.erase(group, force);
        }
        return force
                ? stopAndErase(group, true)
                : RemovalRule.force(replica, () -> hasReplica(group))
                        .thenCompose(safe -> safe ? removeReplica(group, true) : stopAndErase(group, false));
    }

    private CompletionStage<Void> stopAndErase(String group, boolean force) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        erasures.put(group, ended);
        return stop(group).thenCompose(stopped -> node.erase(group, force)).whenComplete((erased, failure) -> {
            erasures.remove(group, ended);
            ended.complete(null);
        });
    }

    @Override
    public RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts) {
        CompletableFuture<Void> erasure = erasures.get(group.name());
        if (erasure != null) {
            erasure.join();
        }
        return remoteClientOf(group, contacts);
    }

    private synchronized RemoteClient remoteClientOf(Group<?> group, Supplier<Collection<String>> contacts) {
        TypedClient known = clients.get(group.name());
        if (known != null && known.client() instanceof RemoteClient client) {
            return client;
        }
        RemoteClient client = node.client(group, contacts);
        clients.put(group.name(), new TypedClient(Object.class, null, client));
        return client;
    }

    synchronized GroupClient clientOf(String group, Class<?> commands, @Nullable Class<?> queries) {
        Replica<?> replica = replicas.get(group);
        if (replica != null) {
            return replica;
        }
        TypedClient known = clients.get(group);
        if (known == null) {
            known = new TypedClient(commands, queries, node.client(group, commands, queries));
            clients.put(group, known);
        }
        if (!(known.client() instanceof RemoteClient)
                && (!known.commands().equals(commands) || !Objects.equals(known.queries(), queries))) {
            throw new IllegalStateException(
                    "This node already has a client of group " + group + ", for the commands of "
                            + known.commands().getName()
                            + (known.queries() == null
                                    ? " and no queries"
                                    : " and the queries of " + known.queries().getName())
                            + "; create the client once, with all the types that it needs.");
        }
        return known.client();
    }

    @Override
    public CompletionStage<Void> stop(String group) {
        Replica<?> replica = replicas.get(group);
        TypedClient client = clients.get(group);
        return node.stop(group).whenComplete((stopped, failure) -> {
            // Remove only these instances: a concurrent stop may complete first and restart the group.
            if (failure == null && replica != null) {
                replicas.remove(group, replica);
            }
            if (failure == null && client != null) {
                clients.remove(group, client);
            }
        });
    }

    @Override
    public @Nullable Replica<?> replica(String group) {
        return replicas.get(group);
    }

    @Override
    public @Nullable CallObserver observer() {
        return node.observers().current();
    }

    @Override
    public void excludeFromObservation(String group) {
        node.observers().exclude(group);
    }

    @Override
    public void holdActivation(String group, boolean held) {
        NodeActivationHolds.of(system).set(group, held);
    }

    @Override
    public void reportNoRedundancy(String group, @Nullable String message) {
        RedundancyReports.of(system).set(group, message);
    }

    Collection<Replica<?>> replicas() {
        return List.copyOf(replicas.values());
    }

    boolean hasGroups() {
        return !replicas.isEmpty() || !clients.isEmpty();
    }

    @Override
    public void watch(Replica<?> replica, Consumer<GroupChange> listener) {
        var _ = replica.watchGroup().runForeach(listener::accept, system);
    }

    @Override
    public CompletionStage<Ancestry> ancestry(Replica<?> replica) {
        return ((GatewayReplica<?>) replica).ancestry();
    }

    @Override
    public void supersede(Replica<?> replica, String groupId, String successorId, List<String> nodes) {
        ((GatewayReplica<?>) replica)
                .tellGroup(new GroupMessage.Supersede(UUID.fromString(groupId), UUID.fromString(successorId), nodes));
    }

    @Override
    public boolean isStarved() {
        return StarvationMonitor.of(system).problem() != null;
    }

    @Override
    public boolean isFitToLead() {
        return !isStarved()
                && NodeLinkWindows.of(system).fitness().isFit(System.nanoTime())
                && NodeDiskSpace.of(system).status().level() != DiskLevel.EXHAUSTED;
    }

    @Override
    public HttpMemory httpMemory() {
        return new HttpAccount(MemoryExtension.of(system).pool(MemoryUse.HTTP).open());
    }

    private record HttpAccount(MemoryPool.Account account) implements HttpMemory {
        @Override
        public long limit() {
            return account.pool().limit();
        }

        @Override
        public void add(long bytes) {
            account.add(bytes);
        }

        @Override
        public void refused() {
            account.pool().refuse();
        }
    }
}
