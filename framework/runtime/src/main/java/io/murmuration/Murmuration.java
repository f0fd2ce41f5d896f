package io.murmuration;

import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import io.murmuration.actor.node.NodeRuntime;
import io.murmuration.codec.GroupCodec;
import io.murmuration.core.model.Codec;
import io.murmuration.spi.GroupHost;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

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
 */
public final class Murmuration implements Extension {
    private final NodeRuntime node;
    private final NodeGroupHost host;

    private Murmuration(ActorSystem<?> system) {
        this.node = new NodeRuntime(system);
        this.host = new NodeGroupHost(system, node);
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
     * Returns the extension of an ActorSystem without starting it.
     *
     * @param system any typed ActorSystem
     * @return empty unless {@link #get} has been called for it
     */
    public static Optional<Murmuration> find(ActorSystem<?> system) {
        return system.hasExtension(Id.INSTANCE) ? Optional.of(get(system)) : Optional.empty();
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
     */
    public static Codec codec(ActorSystem<?> system, Group<?> group) {
        return GroupCodec.forGroup(system, group);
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
        return host.start(group, false, null);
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
     */
    public <S> Replica<S> create(Group<S> group) {
        return host.start(group, true, null);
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
        return host.clientOf(group, commands, null);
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
        return host.clientOf(group, commands, queries);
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
     */
    public RemoteClient client(Group<?> group, Supplier<Collection<String>> contacts) {
        return host.client(group, contacts);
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
        return host.stop(group);
    }

    /**
     * Returns the replicas that were started on this node.
     *
     * @return the replicas of all groups, in no particular order
     */
    public Collection<Replica<?>> replicas() {
        return host.replicas();
    }

    /**
     * Returns the replica of a group that was started on this node.
     *
     * @param group the group's name
     * @return the replica, or empty if there is none or it has been stopped
     */
    public Optional<Replica<?>> replica(String group) {
        return Optional.ofNullable(host.replica(group));
    }

    /**
     * Returns whether this node participates in any group.
     *
     * @return true while it has a replica or a client that has not been stopped
     */
    public boolean hasGroups() {
        return host.hasGroups();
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
     */
    public MeterBinder metrics() {
        return node.metrics()::bindTo;
    }

    /**
     * Observes each command, query and read from now on, on all replicas, clients and sharded services of this node.
     * With Micrometer Tracing, a call becomes a span below the calling thread's current one. The observations are named
     * {@code murmuration.call}, and contain no contents of a request, reply or exception.
     *
     * @param registry replaces the previous one; {@code ObservationRegistry.NOOP}, the default, observes nothing
     */
    public void observeWith(ObservationRegistry registry) {
        node.observers().use(registry);
    }

    /** {@return the registry that was last passed to {@link #observeWith}, or {@code ObservationRegistry.NOOP}} */
    public ObservationRegistry observationRegistry() {
        return node.observers().registry();
    }

    /** {@return the interface for code that places groups on nodes itself, or erases replicas} */
    public GroupHost host() {
        return host;
    }

    private static final class Id extends ExtensionId<Murmuration> {
        private static final Id INSTANCE = new Id();

        @Override
        public Murmuration createExtension(ActorSystem<?> system) {
            return new Murmuration(system);
        }
    }
}
