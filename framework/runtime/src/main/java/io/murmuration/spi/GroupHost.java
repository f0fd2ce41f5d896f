package io.murmuration.spi;

import io.murmuration.CommandEncoder;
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
import org.jspecify.annotations.Nullable;

/**
 * Runs the groups of one node for code that places them, as sharding does. Get it from {@link Murmuration#host}. Only
 * real and simulated nodes implement it. A method that {@link Murmuration} also has behaves like that one, and those
 * that start a replica throw like {@link Murmuration#start}.
 *
 * <p>{@code contacts} supplies the names of a few nodes that are probably members, or none. It is called on
 * Murmuration's threads while no leader is known, so it must not block. Other nodes are asked in turn.
 */
public interface GroupHost {
    /**
     * Starts a replica like {@link Murmuration#start}. If it halts, diverges or finds its data corrupt, its commands
     * and queries go to the members that serve, instead of failing.
     */
    <S> Replica<S> start(Group<S> group, Supplier<Collection<String>> contacts);

    /**
     * Like {@link #start}, for a group that may begin on this node alone and gain members by itself. If this node is
     * the only initial member and {@code murmuration.bootstrap-mode} is not set, it first listens for a few seconds,
     * and asks the nodes that contact it whether they have the group.
     */
    <S> Replica<S> startGrowing(Group<S> group, Supplier<Collection<String>> contacts);

    /**
     * Creates a group like {@link Murmuration#create(Group)}, with its own initial members instead of
     * {@code murmuration.members}. Call it with the same list on each of them, and {@link #join} after a restart.
     *
     * @throws IllegalArgumentException if the list has a blank or repeated name, or lacks this node
     */
    <S> Replica<S> create(Group<S> group, List<String> initialMembers, Supplier<Collection<String>> contacts);

    /**
     * Starts a replica that never bootstraps, whatever {@code murmuration.bootstrap-mode} says. A stored replica
     * resumes. Otherwise it waits to be added, and meanwhile sends commands and queries to the members.
     */
    <S> Replica<S> join(Group<S> group, Supplier<Collection<String>> contacts);

    /** Returns an encoder for the commands of a group's machine, without starting the group. */
    CommandEncoder encoder(Group<?> group);

    /** Returns the client of a group that has no replica running here, and starts it if necessary. */
    RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts);

    /** Returns the replica that was started and not stopped, or null. */
    @Nullable
    Replica<?> replica(String group);

    /** Stops the replica or client gracefully. */
    CompletionStage<Void> stop(String group);

    /**
     * Returns whether this node stores data of a group, without starting it or writing anything. A replica that was
     * erased, or has never joined its group, does not count. A restored backup and the remains of an interrupted
     * erasure do.
     *
     * @param group the group's name
     * @return the answer. It fails with an {@link IllegalStateException} if the journal cannot be read
     */
    CompletionStage<Boolean> hasReplica(String group);

    /**
     * Stops this node's replica of a group, if it is running, and erases its data. The group continues on its other
     * members. After a later {@link Murmuration#start}, the replica waits to be added as a new member, and never
     * bootstraps. To delete the whole group, call {@link io.murmuration.ReplicaAdmin#deleteGroup}.
     *
     * @param group the group's name
     * @param force whether to erase even a member. To the group that is a lost disk, so doing it on a majority of the
     *     voters destroys the group permanently. Use it for a group that cannot commit its own deletion
     * @return a stage that completes when the data is erased. Without force, it fails with an
     *     {@link IllegalStateException}, and nothing changes, unless the replica has halted, has never joined the group
     *     or knows that it was removed
     */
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

    /** {@return the node's observer of calls at this moment, or null while they are not observed} */
    @Nullable
    CallObserver observer();

    /**
     * Keeps the replicas and clients of a group that start from now on from observing their calls. Use it if the
     * application does not call them directly, and report its calls to the {@link #observer}.
     */
    void excludeFromObservation(String group);

    /**
     * Sets whether this node keeps a group from raising its feature level or machine version, whether or not its
     * replica is running yet. A group still activates the level that it needs to work at all.
     */
    void holdActivation(String group, boolean held);

    /**
     * Sets the message of the finding {@code NO_REDUNDANCY} that this node's replica of a group reports, or ends that
     * finding with null.
     */
    void reportNoRedundancy(String group, @Nullable String message);

    /** {@return whether this node reports that it is starved of CPU, so that it should not be given leaderships} */
    boolean isStarved();

    /**
     * {@return whether this node should be given leaderships} It should not while it is starved, while its disk is
     * full, or for a while after it has stalled as a leader.
     */
    boolean isFitToLead();

    /** {@return the memory for HTTP bodies, or null if this node has no budget for them} */
    @Nullable
    HttpMemory httpMemory();

    /**
     * Checks the settings that a replica of this group needs, for code that starts it later in the background.
     *
     * @throws IllegalArgumentException if {@link #join} would refuse the group for its types or this node's settings
     */
    void requireStartable(Group<?> group);
}
