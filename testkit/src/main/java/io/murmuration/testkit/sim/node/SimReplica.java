package io.murmuration.testkit.sim.node;

import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.ReplicaLifecycle;
import io.murmuration.core.apply.Image;
import io.murmuration.core.bootstrap.Bootstrap;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.Redeployment;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One run of a replica, from journal recovery until it stops (fence rule F5). Not thread-safe. */
final class SimReplica extends SimActor implements ReplicaLifecycle.Actors {
    private static final UUID UNUSED = new UUID(0, 0);

    private final ReplicaLifecycle lifecycle;
    private final SimRandom random;
    private @Nullable Bootstrap bootstrap;
    private @Nullable ReplicaId replica;
    private @Nullable StartingPoint point;
    private @Nullable Image<?> newest;
    /** The stored form of {@link #newest}, which the disk may lose before the actors start. */
    private @Nullable Blocks newestBytes;

    private @Nullable SimTables tables;
    private @Nullable SimReplicaActors actors;

    SimReplica(SimNode node, ReplicaLifecycle lifecycle) {
        super(node, ActorKind.GROUP);
        this.lifecycle = lifecycle;
        this.random = node.random();
    }

    @Override
    public Bootstrap bootstrap(ReplicaLifecycle.Settings settings, boolean mayBootstrap, @Nullable UUID incarnation) {
        UUID fresh = incarnation == null ? random.uuid() : UNUSED;
        Bootstrap core = new Bootstrap(
                settings.node(), settings.initialMembers(), mayBootstrap, incarnation, fresh, random.uuid());
        bootstrap = core;
        node.identified(core.self());
        return core;
    }

    @Override
    public boolean running() {
        return actors != null;
    }

    @Override
    public void stop() {
        node.stopActors();
    }

    /**
     * A stop drops the messages that the store has not handled. In production, the store still handles those that the
     * group has sent before, and the record of a divergence relies on that.
     */
    @Override
    public void toStore(StoreMessage message) {
        if (message instanceof StoreMessage.Write write
                && write.records().getFirst() instanceof StoreRecord.StateNoted
                && running()
                && !node.disk().full()) {
            node.store().receive(message);
        } else {
            super.toStore(message);
        }
    }

    /** Frees what the actors share with the node's other groups. */
    void release() {
        if (actors != null) {
            actors.stop();
        }
        if (tables != null && node.up()) {
            node.environment().aside(node, "has closed its tables", tables.snapshots::close);
        }
    }

    void receive(ActorKind to, Object message) {
        if (to != ActorKind.GROUP) {
            Objects.requireNonNull(actors).receive(to, message);
        } else if (message instanceof Message.SnapshotFound found) {
            if (found.instance() == node.instanceOf(ActorKind.STORE)) {
                startFromDisk();
            }
        } else {
            if (message instanceof GroupMessage.MustHalt update && running() && !lifecycle.leaving()) {
                node.environment().observer().halts(node, update.halt());
            } else if (message instanceof GroupMessage.Deleted && !lifecycle.leaving()) {
                node.environment().observer().deleted(node);
            } else if (message instanceof GroupMessage.NoOtherTable) {
                node.disk().tables().refilled();
            }
            lifecycle.receive((GroupMessage) message);
        }
    }

    @Override
    public void joined(ReplicaId id, boolean firstTime) {
        if (firstTime) {
            lifecycle.joined();
        }
        replica = id;
        node.post(ActorKind.SNAPSHOTS, ActorKind.GROUP, new Message.SnapshotFound(node.instanceOf(ActorKind.STORE)));
    }

    private void startFromDisk() {
        Recovered journal = Objects.requireNonNull(lifecycle.driver()).journal();

        SimSnapshotReader reader = new SimSnapshotReader(node, Objects.requireNonNull(groupId()), journal.founded());
        tables = node.group().hasTable() ? SimTables.open(reader) : null;
        if (tables != null) {
            lifecycle.attach(tables.snapshots);
        }
        boolean reseeds = tables != null && node.reseeds();
        Image<?> snapshot = reseeds ? null : tables != null ? tables.loadNewest() : loadNewest(reader);
        point = snapshot == null
                ? StartingPoint.of(journal, EntryId.NONE, Members.NONE)
                : StartingPoint.of(journal, snapshot.last(), snapshot.members());
        if (reseeds
                || lifecycle.hasUndecodable()
                || (snapshot == null ? 0 : snapshot.last().index()) < node.unfoldable()) {
            point = StartingPoint.withoutState(journal);
        }
        newest = point.state() == StartingPoint.State.SNAPSHOT ? snapshot : null;
        newestBytes = newest == null
                ? null
                : node.disk().snapshots().get(newest.last().index());
        lifecycle.startFrom(point);
    }

    private @Nullable Image<?> loadNewest(SimSnapshotReader reader) {
        Blocks stored = node.disk().newestSnapshot();
        if (stored == null) {
            return null;
        }
        Image<?> image = Image.of(reader.read(stored), node.group().codec());
        if (image.state() instanceof Redeployment.Changing state && !state.isReadableBy(node.release())) {
            lifecycle.receive(new GroupMessage.Undecodable(image.last().index(), "its type has changed"));
            return null;
        }
        return image;
    }

    @Override
    public void startActors() {
        ReplicaId id = Objects.requireNonNull(replica);
        actors = new SimReplicaActors(
                node, id, Objects.requireNonNull(point), newest, newestBytes, tables, random.split());
        lifecycle.attach(actors.machine());
        node.admitted();
        node.environment().observer().inForce(node, actors.log().members().inForce());
        node.host().registers(node);
        post(ActorKind.GATEWAY, new Message.ReplicaUp(id.id()));
        actors.start();
        lifecycle.actorsStarted();
    }

    @Override
    public void haltLifted() {
        lifecycle.haltLifted();
    }

    @Override
    public void halted() {}

    @Override
    public Collection<String> nodes() {
        return node.host().hasAddresses() ? node.environment().contacts() : List.of();
    }

    @Override
    public Collection<String> runningNodes() {
        return node.host().heardFrom();
    }

    @Override
    public @Nullable Collection<String> suggested() {
        return lifecycle.suggested();
    }

    @Override
    public @Nullable Supplier<Collection<String>> contacts() {
        return lifecycle.contacts();
    }

    /** Simulated nodes have no addresses. */
    @Override
    public void guide(String other, Members members) {}

    @Override
    public void logOnce(@Nullable String sentence, boolean warning) {}

    /** Election, log and state machine, or null until they run. */
    @Nullable
    SimReplicaActors actors() {
        return actors;
    }

    @Nullable
    UUID groupId() {
        return replica == null ? null : replica.id();
    }

    /** Why the replica has not joined its group. */
    String obstacle() {
        return bootstrap == null ? "none" : bootstrap.obstacle().orElse("none");
    }
}
