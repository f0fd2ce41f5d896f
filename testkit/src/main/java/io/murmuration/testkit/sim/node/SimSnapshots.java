package io.murmuration.testkit.sim.node;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.SnapshotsDriver;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.model.Members;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimCodec;
import io.murmuration.testkit.sim.profile.NodeLimits;
import java.util.UUID;
import java.util.function.Supplier;

/** Runs a {@link SnapshotsDriver}. Encoding and disk access take simulated time. Not thread-safe. */
class SimSnapshots extends SimActor implements SnapshotsDriver.Storage {
    private final UUID group;
    private final SimCodec codec;
    private final SimSnapshotReader reader;
    final SnapshotsDriver driver;

    SimSnapshots(SimNode node, ReplicaId replica, Snapshots core, Members founded) {
        super(node, ActorKind.SNAPSHOTS);
        this.group = replica.id();
        this.codec = node.group().codec();
        this.reader = new SimSnapshotReader(node, group, founded);
        this.driver = new SnapshotsDriver(
                replica, core, this, this, node.host().memory().node());
    }

    StatusPart status() {
        return driver.status();
    }

    void receive(Object message) {
        if (message instanceof Message.Encoded m) {
            driver.encoded(m.request(), m.bytes(), m.bytes().checksum());
        } else if (message instanceof Message.Saved m && m.durable()) {
            driver.saved(m.index());
        } else if (message instanceof Message.Saved m) {
            driver.saveFailed(m.index(), "no space");
        } else if (message instanceof Message.Loaded m) {
            driver.loaded(m.id(), m.bytes());
        } else if (message instanceof Message.Decoded m) {
            driver.decoded(m.snapshot().last(), m.snapshot().members(), Image.of(m.snapshot(), codec));
        } else {
            driver.receive((SnapshotsMessage) message);
        }
    }

    /** The work completes unless the process dies. Its result is delivered only to this instance of the replica. */
    private void inBackground(String what, Supplier<Message> work) {
        long instance = node.instanceOf(ActorKind.SNAPSHOTS);
        node.environment().snapshotWork(node, what, () -> {
            Message done = work.get();
            if (node.instanceOf(ActorKind.SNAPSHOTS) == instance && node.hears(ActorKind.SNAPSHOTS)) {
                post(ActorKind.SNAPSHOTS, done);
            }
        });
    }

    @Override
    public void encode(Effect.Encode effect) {
        if (effect.image() instanceof SnapshotsMessage.Paused paused) {
            requireUnchanged(effect.last().index());
            post(ActorKind.SNAPSHOTS, encoded(effect, (Image<?>) paused.image()));
        } else if (effect.image() instanceof Image<?> image && codec.isImmutable(image.state())) {
            inBackground("has encoded a snapshot", () -> encoded(effect, image));
        } else {
            driver.needsPause(effect);
        }
    }

    private Message encoded(Effect.Encode request, Image<?> image) {
        return new Message.Encoded(
                request,
                codec.encodeSnapshot(image.verified(group, codec, NodeLimits.SNAPSHOT_BYTES_MAX)
                        .encoded()));
    }

    /** A state machine that has installed another node's snapshot meanwhile no longer folds into this state. */
    private void requireUnchanged(long index) {
        Machine<?> machine = node.machine();
        if (machine != null && machine.isPaused() && machine.applied().index() != index) {
            throw Invariant.STILL_STATE.violatedBy(node.name() + " applied " + machine.applied()
                    + " before its snapshot at " + index + " was encoded.");
        }
    }

    @Override
    public void decode(Effect.Decode effect) {
        inBackground("has decoded a snapshot", () -> new Message.Decoded(reader.read(effect.bytes())));
    }

    @Override
    public void save(Effect.Save effect) {
        long index = effect.last().index();
        inBackground("has saved a snapshot", () -> {
            boolean room = !node.disk().full()
                    && !node.disk().refusesSnapshots()
                    && node.host().volume().fits(effect.bytes().size());
            if (room) {
                node.disk().save(index, effect.bytes());
            }
            return new Message.Saved(index, room);
        });
    }

    @Override
    public void load(Effect.Load effect) {
        inBackground(
                "has read a snapshot",
                () -> new Message.Loaded(
                        effect.id(), node.disk().snapshots().get(effect.id().index())));
    }

    @Override
    public void deleteBelow(Effect.DeleteBelow effect) {
        node.disk().snapshots().headMap(effect.index(), false).clear();
    }

    void stop() {
        driver.stop();
    }

    @Override
    public boolean purgeBelow(long index) {
        boolean gone = node.disk().snapshots().headMap(index).isEmpty();
        if (!gone) {
            deleteBelow(new Effect.DeleteBelow(index));
        }
        return gone;
    }
}
