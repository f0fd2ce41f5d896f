package io.murmuration.spi;

import io.murmuration.Group;
import io.murmuration.GroupChange;
import io.murmuration.Murmuration;
import io.murmuration.RemoteClient;
import io.murmuration.Replica;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Runs the groups of one node for a module that places them. A real node and a simulated one implement it. A method
 * that {@link Murmuration} also has behaves like that one.
 */
public interface GroupHost {
    /** {@return the host of a real node} */
    static GroupHost of(ActorSystem<?> system) {
        return new NodeGroupHost(system);
    }

    /** Starts a replica that follows {@code murmuration.members} and {@code murmuration.bootstrap-mode}. */
    Replica<?> start(Group<?> group, Supplier<Collection<String>> contacts);

    /** Starts a replica that bootstraps the group with these members if it does not exist. */
    Replica<?> create(Group<?> group, List<String> initialMembers, Supplier<Collection<String>> contacts);

    /** Starts a replica that never bootstraps. */
    Replica<?> join(Group<?> group, Supplier<Collection<String>> contacts);

    /** Returns the client of a group that has no replica running here, and starts it if necessary. */
    RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts);

    /** Returns the replica that was started and not stopped, or null. */
    @Nullable
    Replica<?> replica(String group);

    /** Stops the replica or client gracefully. */
    CompletionStage<Void> stop(String group);

    /** Finds out whether this node stores a replica. */
    CompletionStage<Boolean> hasReplica(String group);

    /** Stops and erases the replica. Without force, it fails while the replica may be a member. */
    CompletionStage<Void> removeReplica(String group, boolean force);

    /** Reports what {@link Replica#watchGroup} emits, until the replica stops. The listener must not block. */
    void watch(Replica<?> replica, Consumer<GroupChange> listener);

    /** Asks a replica for its ancestry. The stage completes within two seconds, and fails if there is no answer. */
    CompletionStage<Ancestry> ancestry(Replica<?> replica);

    /**
     * Halts a replica as superseded, unless it belongs to another group than the caller has seen. It keeps its data.
     *
     * @param groupId the id of the group that must stop
     * @param successorId the id of the group that serves instead
     * @param nodes the voters of that group
     */
    void supersede(Replica<?> replica, String groupId, String successorId, List<String> nodes);
}
