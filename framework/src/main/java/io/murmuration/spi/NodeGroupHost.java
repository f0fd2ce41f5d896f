package io.murmuration.spi;

import io.murmuration.Group;
import io.murmuration.GroupChange;
import io.murmuration.Murmuration;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.gateway.GatewayReplica;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/** The groups of an ActorSystem. Thread-safe. */
final class NodeGroupHost implements GroupHost {
    private final ActorSystem<?> system;
    private final Murmuration node;

    NodeGroupHost(ActorSystem<?> system) {
        this.system = system;
        this.node = Murmuration.get(system);
    }

    @Override
    public Replica<?> start(Group<?> group, Supplier<Collection<String>> contacts) {
        return node.start(group, contacts);
    }

    @Override
    public Replica<?> create(Group<?> group, List<String> initialMembers, Supplier<Collection<String>> contacts) {
        return node.create(group, initialMembers, contacts);
    }

    @Override
    public Replica<?> join(Group<?> group, Supplier<Collection<String>> contacts) {
        return node.join(group, contacts);
    }

    @Override
    public RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts) {
        return node.client(group, contacts);
    }

    @Override
    public @Nullable Replica<?> replica(String group) {
        return node.replica(group).orElse(null);
    }

    @Override
    public CompletionStage<Void> stop(String group) {
        return node.stop(group);
    }

    @Override
    public CompletionStage<Boolean> hasReplica(String group) {
        return node.hasReplica(group);
    }

    @Override
    public CompletionStage<Void> removeReplica(String group, boolean force) {
        return force ? node.forceRemoveReplica(group) : node.removeReplica(group);
    }

    @Override
    public void watch(Replica<?> replica, Consumer<GroupChange> listener) {
        var unused = replica.watchGroup().runForeach(listener::accept, system);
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
}
