package io.murmuration.testkit.sim.node;

import io.murmuration.CommandEncoder;
import io.murmuration.Group;
import io.murmuration.GroupChange;
import io.murmuration.GroupClient;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.GroupSubscriber;
import io.murmuration.actor.WatchMessage;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.actor.gateway.GatewayReplica;
import io.murmuration.actor.gateway.LogEncoder;
import io.murmuration.actor.group.RemovalRule;
import io.murmuration.spi.Ancestry;
import io.murmuration.spi.CallObserver;
import io.murmuration.spi.GroupHost;
import io.murmuration.spi.HttpMemory;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The groups of one simulated process, as an application starts and stops them. Not thread-safe. */
public final class SimGroupHost implements GroupHost {
    private final SimHost host;
    private final Map<String, GroupClient> started = new HashMap<>();

    private final Map<Replica<?>, SimGateway> gateways = new HashMap<>();
    /** A group cannot start while its replica is being erased. */
    private final Map<String, CompletableFuture<Void>> erasing = new HashMap<>();

    /** Creates the view of the host's current process. */
    public SimGroupHost(SimHost host) {
        this.host = host;
    }

    /** A service also asks under its own name, which no group has. Its shards come last, and share one codec. */
    @Override
    public CommandEncoder encoder(Group<?> group) {
        return new LogEncoder(host.nodes().get(host.nodes().size() - 1).group().codec());
    }

    @Override
    public void holdActivation(String group, boolean held) {
        host.holds().set(group, held);
    }

    @Override
    public boolean isFitToLead() {
        return host.linkWindows().fitness().isFit(host.nodes().get(0).nanos());
    }

    private SimNode node(String group) {
        return host.nodes().stream()
                .filter(node -> node.group().name().equals(group))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public <S> Replica<S> start(Group<S> group, Supplier<Collection<String>> contacts) {
        return replica(new GroupStart(
                GroupStart.Kind.START, group, node(group.name()).startup().initialMembers(), contacts));
    }

    @Override
    public <S> Replica<S> startGrowing(Group<S> group, Supplier<Collection<String>> contacts) {
        List<String> members = node(group.name()).startup().initialMembers();
        return replica(new GroupStart(GroupStart.Kind.START_GROWING, group, members, contacts));
    }

    @Override
    public <S> Replica<S> create(Group<S> group, List<String> initialMembers, Supplier<Collection<String>> contacts) {
        return replica(new GroupStart(GroupStart.Kind.CREATE, group, initialMembers, contacts));
    }

    @Override
    public <S> Replica<S> join(Group<S> group, Supplier<Collection<String>> contacts) {
        return replica(new GroupStart(
                GroupStart.Kind.JOIN, group, List.of(node(group.name()).name()), contacts));
    }

    @SuppressWarnings("unchecked") // the replica runs the machine of the group that was passed
    private <S> Replica<S> replica(GroupStart groupStart) {
        SimNode node = unused(groupStart.group());
        SimGateway gateway = node.place(groupStart);
        Replica<?> replica = gateway.replica(groupStart.group().machine());
        gateways.put(replica, gateway);
        started.put(groupStart.group().name(), replica);
        return (Replica<S>) replica;
    }

    @Override
    public RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts) {
        if (started.get(group.name()) instanceof RemoteClient known) {
            return known;
        }
        SimNode node = unused(group);
        SimGateway gateway = node.place(new GroupStart(GroupStart.Kind.CLIENT, group, List.of(node.name()), contacts));
        RemoteClient client = gateway.client(group.machine());
        started.put(group.name(), client);
        return client;
    }

    private SimNode unused(Group<?> group) {
        if (started.containsKey(group.name()) || erasing.containsKey(group.name())) {
            throw new IllegalStateException("The group " + group.name() + " was already started on this node.");
        }
        return node(group.name());
    }

    @Override
    public @Nullable Replica<?> replica(String group) {
        return started.get(group) instanceof Replica<?> replica ? replica : null;
    }

    @Override
    public CompletionStage<Void> stop(String group) {
        GroupClient running = started.get(group);
        if (running == null) {
            return CompletableFuture.failedFuture(new IllegalStateException(group + " was not started."));
        }
        return node(group).unplace().thenRunAsync(() -> started.remove(group, running), node(group)::complete);
    }

    @Override
    public CompletionStage<Boolean> hasReplica(String group) {
        SimNode node = node(group);
        return CompletableFuture.supplyAsync(node.disk()::hasReplica, node::complete);
    }

    @Override
    public CompletionStage<Void> removeReplica(String group, boolean force) {
        Replica<?> replica = replica(group);
        if (replica == null) {
            return erase(group, force);
        }
        CompletionStage<Boolean> forced =
                force ? CompletableFuture.completedFuture(true) : RemovalRule.force(replica, () -> hasReplica(group));
        return forced.thenCompose(decided -> stop(group).thenCompose(stopped -> erase(group, decided)));
    }

    private CompletionStage<Void> erase(String group, boolean force) {
        SimNode node = node(group);
        CompletableFuture<Void> erased = new CompletableFuture<>();
        if (started.containsKey(group) || erasing.putIfAbsent(group, erased) != null) {
            return CompletableFuture.failedFuture(new IllegalStateException(group + " is in use on this node."));
        }
        node.store().erase(new Erasure.Reason(0, force), failure -> {
            erasing.remove(group);
            if (failure == null) {
                node.environment().mismatches(node).remove(group);
            }
            var _ = failure == null ? erased.complete(null) : erased.completeExceptionally(failure);
        });
        return erased;
    }

    @Override
    public void watch(Replica<?> replica, Consumer<GroupChange> listener) {
        SimGateway gateway = Objects.requireNonNull(gateways.get(replica));
        Watcher watcher = new Watcher(gateway, listener);
        gateway.tell(new WatchMessage.Join(watcher));
        gateway.tell(new WatchMessage.AskGroup(watcher, 0));
    }

    /** Stands in for the stream of {@link Replica#watchGroup}. */
    private record Watcher(SimGateway gateway, Consumer<GroupChange> listener) implements GroupSubscriber {
        @Override
        public void onChange(long version, GroupChange change) {
            gateway.node.complete(() -> {
                listener.accept(change);
                gateway.tell(new WatchMessage.AskGroup(this, version));
            });
        }

        @Override
        public void closed(String why) {}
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
    public @Nullable CallObserver observer() {
        return null;
    }

    @Override
    public void excludeFromObservation(String group) {}

    /** The finding changes nothing that a simulation checks. */
    @Override
    public void reportNoRedundancy(String group, @Nullable String message) {}

    @Override
    public boolean isStarved() {
        return false;
    }

    @Override
    public @Nullable HttpMemory httpMemory() {
        return null;
    }

    /** A simulated node has no settings that could refuse a group. */
    @Override
    public void requireStartable(Group<?> group) {}
}
