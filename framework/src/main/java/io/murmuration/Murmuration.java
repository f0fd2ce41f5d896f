package io.murmuration;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.murmuration.actor.group.RemovalRule;
import io.murmuration.actor.node.NodeRuntime;
import io.murmuration.codec.GroupCodec;
import io.murmuration.core.model.Codec;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops groups and clients on this node. This is the library's entry point, with one instance per
 * ActorSystem. Thread-safe.
 *
 * <p>When the ActorSystem shuts down gracefully, the groups stop first: pending requests complete with their known
 * outcome or as unknown, and writes in flight finish.
 *
 * <pre>{@code
 * Replica<Long> counter = Murmuration.get(system).start(Group.of("counter", Counter.machine()));
 * }</pre>
 *
 * @since 0.1.0
 */
public final class Murmuration implements Extension {
    private final NodeRuntime node;
    private final Map<String, Replica<?>> replicas = new ConcurrentHashMap<>();
    private final Map<String, TypedClient> clients = new ConcurrentHashMap<>();

    /** The erasures in progress of replicas that were running. They complete normally whatever their result. */
    private final Map<String, CompletableFuture<Void>> erasures = new ConcurrentHashMap<>();

    /** A client and the types that it was created for. A {@link RemoteClient} has all types of its machine. */
    private record TypedClient(Class<?> commands, @Nullable Class<?> queries, GroupClient client) {}

    private Murmuration(ActorSystem<?> system) {
        this.node = new NodeRuntime(system);
    }

    /**
     * Returns the extension of an ActorSystem.
     *
     * @param system a typed ActorSystem with a Pekko remoting provider
     * @return the system's single instance
     */
    public static Murmuration get(ActorSystem<?> system) {
        return Id.INSTANCE.apply(system);
    }

    /**
     * Creates the codec that a group uses for its commands, queries, replies and states, without starting the group.
     * Use it to test that your types survive encoding, or that stored bytes still decode after a change:
     * {@code encode(value)} returns the serializer id, manifest and bytes, and {@code decode(encoded)} returns the
     * value. Both throw {@code Codec.CodecException} with the reason.
     *
     * @param system the ActorSystem whose serialization bindings apply
     * @param group the group
     * @return a thread-safe codec
     * @throws IllegalArgumentException if a type cannot be encoded; the message names the component and the remedy
     * @since 0.2.0
     */
    public static Codec codec(ActorSystem<?> system, Group<?> group) {
        return GroupCodec.forGroup(system, group);
    }

    /**
     * Returns an encoder for the commands of a group's machine, without starting the group.
     *
     * @param group the group
     * @return the encoder
     * @throws IllegalArgumentException if the settings are invalid or the types cannot be encoded
     * @since 0.2.0
     */
    public CommandEncoder encoder(Group<?> group) {
        return node.encoder(group);
    }

    /**
     * Starts this node's replica of a group. Recovery, bootstrap and election continue in the background, and requests
     * made meanwhile wait until their timeout.
     *
     * @param group the group's definition, which must be the same on all nodes
     * @param <S> the type of the state
     * @return the replica
     * @throws IllegalArgumentException if the settings are invalid, the state machine's types cannot be encoded, or an
     *     effect has no handler
     * @throws IllegalStateException if this node has already started the group or has a client for it, or is shutting
     *     down
     */
    public <S> Replica<S> start(Group<S> group) {
        group.requireHandlers();
        return node.start(group, false, null, replicas);
    }

    /**
     * Starts a replica like {@link #start(Group)}. If it halts, diverges or finds its data corrupt, its commands and
     * queries go to the members that serve, instead of failing.
     *
     * @param group the group's definition
     * @param contacts as for {@link #join(Group, Supplier)}
     * @param <S> the type of the state
     * @return the replica
     * @since 0.3.0
     */
    public <S> Replica<S> start(Group<S> group, Supplier<Collection<String>> contacts) {
        group.requireHandlers();
        return node.start(group, false, Objects.requireNonNull(contacts, "contacts"), replicas);
    }

    /**
     * Starts a replica like {@link #start}, and bootstraps the group if it does not exist. This works even with
     * {@code murmuration.bootstrap-mode = never}, and with the name of a deleted group.
     *
     * <p>Call it on every initial member, and only when the group is meant to be new. If it is called at every start,
     * it can create a second group after a disk is lost.
     *
     * @param group the group's definition
     * @param <S> the type of the state
     * @return the replica
     * @throws IllegalArgumentException as described for {@link #start}
     * @throws IllegalStateException as described for {@link #start}
     * @since 0.2.0
     */
    public <S> Replica<S> create(Group<S> group) {
        group.requireHandlers();
        return node.start(group, true, null, replicas);
    }

    /**
     * Creates a group like {@link #create(Group)}, with its own initial members instead of {@code murmuration.members}.
     * Call it with the same list on each of them, and {@link #join} after a restart.
     *
     * @param group the group's definition
     * @param initialMembers the names of the first voters, including this node
     * @param <S> the type of the state
     * @return the replica
     * @throws IllegalArgumentException if the list has a blank or repeated name or lacks this node, and as described
     *     for {@link #start}
     * @throws IllegalStateException as described for {@link #start}
     * @since 0.2.0
     */
    public <S> Replica<S> create(Group<S> group, List<String> initialMembers) {
        return create(group, initialMembers, List::of);
    }

    /**
     * Creates a group like {@link #create(Group, List)}, with contacts for the time when its members have changed.
     *
     * @param group the group's definition
     * @param initialMembers the names of the first voters, including this node
     * @param contacts as for {@link #join(Group, Supplier)}
     * @param <S> the type of the state
     * @return the replica
     * @since 0.2.0
     */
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

    /**
     * Starts a replica like {@link #start}, but never bootstraps a new group, whatever
     * {@code murmuration.bootstrap-mode} says. A stored replica resumes. Otherwise the replica waits to be
     * {@linkplain Replica#members() added}, and meanwhile sends commands and queries to the members.
     *
     * @param group the group's definition
     * @param <S> the type of the state
     * @return the replica
     * @throws IllegalArgumentException as described for {@link #start}
     * @throws IllegalStateException as described for {@link #start}
     * @since 0.2.0
     */
    public <S> Replica<S> join(Group<S> group) {
        return join(group, List::of);
    }

    /**
     * Starts a replica like {@link #join(Group)}, which finds the group faster among many nodes.
     *
     * @param group the group's definition
     * @param contacts supplies the names of a few nodes that are probably members. The replica calls it on
     *     Murmuration's threads while it knows no leader, so it must not block. Other nodes are asked in turn
     * @param <S> the type of the state
     * @return the replica
     * @since 0.2.0
     */
    public <S> Replica<S> join(Group<S> group, Supplier<Collection<String>> contacts) {
        group.requireHandlers();
        return node.place(group, null, contacts, replicas);
    }

    /**
     * Returns whether this node stores data of a group, without starting it or writing anything. A replica that was
     * erased, or has never joined its group, does not count. A restored backup and the remains of an interrupted
     * erasure do.
     *
     * @param group the group's name
     * @return the answer. It fails with an {@link IllegalStateException} if the journal cannot be read
     * @since 0.2.0
     */
    public CompletionStage<Boolean> hasReplica(String group) {
        Group.requireName(group);
        return node.hasReplica(group);
    }

    /**
     * Stops this node's replica of a group, if it is running, and erases its data. The group continues on its other
     * members. After a later {@link #start}, the replica waits to be added as a new member; from feature level 2 on, it
     * never bootstraps. To delete the whole group, call {@link Replica#deleteGroup}.
     *
     * @param group the group's name
     * @return a stage that completes when the data is erased. It fails with an {@link IllegalStateException}, and
     *     nothing changes, unless the replica has halted, has never joined the group or knows that it was removed
     * @since 0.2.0
     */
    public CompletionStage<Void> removeReplica(String group) {
        Group.requireName(group);
        Replica<?> replica = replicas.get(group);
        if (replica == null) {
            return node.erase(group, false);
        }
        return RemovalRule.force(replica, () -> hasReplica(group))
                .thenCompose(force -> force ? forceRemoveReplica(group) : stopAndErase(group, false));
    }

    private CompletionStage<Void> stopAndErase(String group, boolean force) {
        CompletableFuture<Void> ended = new CompletableFuture<>();
        erasures.put(group, ended);
        return stop(group).thenCompose(stopped -> node.erase(group, force)).whenComplete((erased, failure) -> {
            erasures.remove(group, ended);
            ended.complete(null);
        });
    }

    /**
     * Erases a replica like {@link #removeReplica}, even if it is still a member. To the group this is a lost disk, so
     * doing it on a majority of the voters destroys the group permanently. Use it for a group that cannot commit its
     * own deletion.
     *
     * @param group the group's name
     * @return a stage that completes when the data is erased
     * @since 0.2.0
     */
    public CompletionStage<Void> forceRemoveReplica(String group) {
        Group.requireName(group);
        return replicas.containsKey(group) ? stopAndErase(group, true) : node.erase(group, true);
    }

    /**
     * Returns a client for a group that runs on other nodes, for commands only.
     *
     * @param group the group's name
     * @param commands the sealed interface of all commands, as passed to {@code covering}
     * @return the client, as described for {@link #client(String, Class, Class)}
     * @throws IllegalArgumentException if the settings are invalid or the types cannot be encoded
     * @throws IllegalStateException if this node already has a client for the group with other types, or is shutting
     *     down
     */
    public GroupClient client(String group, Class<?> commands) {
        return clientOf(group, commands, null);
    }

    /**
     * Returns a client for a group that runs on other nodes. This node needs no replica, journal or folds, but it needs
     * its own name ({@code murmuration.node}) so that the members can reach it. The client looks for the group on the
     * nodes in {@code murmuration.members}, {@code murmuration.addresses} and the Pekko cluster. Requests made
     * meanwhile wait until their timeout.
     *
     * <p>If this node has started the group, this method returns the replica. A node that has a client for a group
     * cannot start that group, so start the replica first.
     *
     * @param group the group's name
     * @param commands the sealed interface of all commands, as passed to {@code covering}
     * @param queries the sealed interface of all queries
     * @return the client; repeated calls return the same instance
     * @throws IllegalArgumentException if the settings are invalid or the types cannot be encoded
     * @throws IllegalStateException if this node already has a client for the group with other types, or is shutting
     *     down
     */
    public GroupClient client(String group, Class<?> commands, Class<?> queries) {
        return clientOf(group, commands, queries);
    }

    /**
     * Returns a client for a group that runs on other nodes, which can also change its members. It accepts all commands
     * and queries of the group's machine, and needs no effect handlers. It looks for the group only while it has
     * requests, so a node can keep thousands. Stop it with {@link #stop} before you start a replica of the group.
     *
     * <p>If this node is erasing its replica of the group, the method waits until that has ended.
     *
     * @param group the group's definition
     * @param contacts supplies the names of a few nodes that are probably members. The client calls it on Murmuration's
     *     threads, so it must not block. If none of them answers, all nodes are asked in turn
     * @return the client; repeated calls return the same instance, with the first call's contacts
     * @throws IllegalArgumentException if the settings are invalid or the types cannot be encoded
     * @throws IllegalStateException if this node has a replica or another kind of client of the group, or is shutting
     *     down
     * @since 0.2.0
     */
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

    private synchronized GroupClient clientOf(String group, Class<?> commands, @Nullable Class<?> queries) {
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

    /**
     * Shuts down this node's replica of a group gracefully. A leader first transfers leadership. The replica then
     * refuses new requests, completes pending ones with their known outcome or as unknown, and finishes its writes in
     * flight.
     *
     * <p>The node remains a member, so the group stays available only while a majority of all voters, counting this one
     * in the total, is running. The data stays on disk, and {@link #start} resumes from it with a new {@link Replica}.
     * The old instance stays stopped.
     *
     * @param group the group's name
     * @return a stage that completes when the replica has stopped, on a thread that may start it again. It fails with
     *     an {@link IllegalStateException} if the group was not started, or if the replica hangs and cannot be stopped
     */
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

    /**
     * Returns the replicas that were started on this node.
     *
     * @return the replicas of all groups, in no particular order
     */
    public Collection<Replica<?>> replicas() {
        return List.copyOf(replicas.values());
    }

    /**
     * Returns the replica of a group that was started on this node.
     *
     * @param group the group's name
     * @return the replica, or empty if there is none or it has been stopped
     * @since 0.2.0
     */
    public Optional<Replica<?>> replica(String group) {
        return Optional.ofNullable(replicas.get(group));
    }

    /**
     * Returns whether this node participates in any group.
     *
     * @return true while it has a replica or a client that has not been stopped
     */
    public boolean hasGroups() {
        return !replicas.isEmpty() || !clients.isEmpty();
    }

    /**
     * Returns the groups that have terminated permanently on this node without being stopped. Restart the process if
     * there are any.
     *
     * @return the groups' names; empty on a healthy node
     */
    public Collection<String> failed() {
        return node.failed();
    }

    /**
     * Returns this node's metrics, to export them through your own Micrometer registry:
     *
     * <pre>{@code
     * Murmuration.get(system).metrics().bindTo(registry);
     * }</pre>
     *
     * <p>Bind any number of registries, before or after starting groups. Counters include earlier events, and timers
     * start empty. Gauges are updated in the background every 1 to 15 s, depending on the number of groups. The meters
     * are removed when the ActorSystem terminates. Binding has no effect with {@code murmuration.metrics.enabled =
     * off}, or if the registry is already bound.
     *
     * @return the binder, which Spring Boot applies to its registry if it is a bean
     * @since 0.2.0
     */
    public MeterBinder metrics() {
        return node.metrics()::bindTo;
    }

    private static final class Id extends ExtensionId<Murmuration> {
        private static final Id INSTANCE = new Id();

        @Override
        public Murmuration createExtension(ActorSystem<?> system) {
            return new Murmuration(system);
        }
    }
}
