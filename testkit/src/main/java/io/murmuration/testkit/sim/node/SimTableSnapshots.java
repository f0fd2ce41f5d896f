package io.murmuration.testkit.sim.node;

import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.SerialJobs;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.snapshot.Effect;
import io.murmuration.core.snapshot.Snapshots;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.model.Invariant;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs the {@link SnapshotsDriver} of a machine of entities, as SnapshotsActor does. Not thread-safe. */
final class SimTableSnapshots extends SimSnapshots {
    /** Tables are written far less often than effects are performed, so each step gets this many chances to crash. */
    private static final int CRASH_CHANCES = 10;

    private final SimTables tables;
    private final SimDisk disk;
    private final long instance;
    private boolean reseeding;

    SimTableSnapshots(SimNode node, ReplicaId replica, Snapshots core, Members founded, SimTables tables) {
        super(node, replica, core, founded);
        this.tables = tables;
        this.disk = node.disk();
        this.instance = node.instanceOf(ActorKind.SNAPSHOTS);
        this.reseeding = node.reseeds();
        driver.useTables(tables.snapshots, job -> run("has transferred or deleted rows", job));
    }

    @Override
    void receive(Object message) {
        if (message instanceof Message.Continued continued) {
            continued.action().run();
            return;
        }
        if (message instanceof SnapshotsMessage.Installed installed && reseeding) {
            purge(installed.index());
        }
        super.receive(message);
    }

    /** Completes a reseed. */
    private void purge(long installed) {
        reseeding = false;
        Held held = driver.newest();
        long kept = held == null ? installed : Math.max(installed, held.id().index());
        disk.snapshots().keySet().retainAll(Set.of(kept));
        disk.tables().refilled();
        toGroup(new SnapshotsMessage.Replaced());
    }

    private boolean isCurrent() {
        return node.instanceOf(ActorKind.SNAPSHOTS) == instance;
    }

    /** A job runs unless the process dies, even if its replica has stopped. */
    private void run(String what, SerialJobs.Job job) {
        node.environment().aside(node, what, () -> {
            boolean hadRows = hasRowsOfNewest();
            Runnable continuation = crashingInIngestion(job);
            if (hadRows && !hasRowsOfNewest()) {
                throw Invariant.SNAPSHOT_FIRST.violatedBy(
                        node.name() + " has deleted the rows of its newest snapshot.");
            }
            mayCrash();
            if (isCurrent()) {
                post(ActorKind.SNAPSHOTS, new Message.Continued(what, continuation));
            }
        });
    }

    private Runnable crashingInIngestion(SerialJobs.Job job) {
        tables.files.duringIngestion(() -> {
            if (node.environment().crashesInIngestion()) {
                // A dead process cleans nothing up.
                tables.files.close();
                throw new Killed();
            }
        });
        try {
            return job.run();
        } catch (Killed killed) {
            throw new Environment.Crash();
        } finally {
            tables.files.duringIngestion(() -> {});
        }
    }

    /** Carries a crash out of a download, which would take an exception for a bad snapshot. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private boolean hasRowsOfNewest() {
        Held newest = isCurrent() ? driver.newest() : null;
        Blocks stored = newest == null ? null : disk.snapshots().get(newest.id().index());
        return stored != null && disk.tables().isIntact(stored);
    }

    private void mayCrash() {
        for (int chance = 0; chance < CRASH_CHANCES; chance++) {
            node.environment().beforeEffect(node);
        }
    }

    @Override
    public void encode(Effect.Encode effect) {
        run("has encoded a snapshot", () -> {
            Object before = stateForNextFold();
            tables.files.duringWrite(() -> {
                requireUnchanged(before);
                mayCrash();
            });
            try {
                Blocks bytes = tables.snapshots.encode((Image<?>) effect.image());
                return () -> driver.encoded(effect, bytes, bytes.checksum());
            } catch (TableFailed failure) {
                return () -> driver.encodingFailed(effect, String.valueOf(failure.getMessage()));
            } finally {
                tables.files.duringWrite(() -> {});
            }
        });
    }

    /** In production, the state machine trims its changes and reads the table while a snapshot writes it. */
    private @Nullable Object stateForNextFold() {
        Machine<?> machine = isCurrent() && tables.snapshots.isOnDisk() ? node.machine() : null;
        RowTable table = machine == null ? null : RowTable.of(machine.state());
        return machine == null || table == null
                ? null
                : node.detached(table.trimmed().placedIn(machine.state()));
    }

    private void requireUnchanged(@Nullable Object before) {
        Object now = stateForNextFold();
        if (!Objects.equals(before, now)) {
            throw Invariant.SAME_STATE.violatedBy(
                    node.name() + " has the state " + now + " while a snapshot is written, but had " + before + ".");
        }
    }

    @Override
    public void decode(Effect.Decode effect) {
        run("has decoded a snapshot", () -> {
            Image<?> image = tables.snapshots.decode(effect.bytes());
            return () -> driver.decoded(image.last(), image.members(), image);
        });
    }

    @Override
    public void save(Effect.Save effect) {
        long index = effect.last().index();
        long number = disk.beginSave();
        run("has saved a snapshot", () -> {
            if (disk.full() || !node.host().volume().fits(effect.bytes().size())) {
                return () -> driver.saveFailed(index, "no space");
            }
            disk.saveInOrder(number, index, effect.bytes());
            return () -> driver.saved(index);
        });
    }

    /** The store and the table directory delete independently, so a crash can come between them in either order. */
    @Override
    public void deleteBelow(Effect.DeleteBelow effect) {
        tables.files.deletesBelow(effect.index());
        node.environment().aside(node, "has deleted old snapshots", () -> {
            if (isCurrent()) {
                super.deleteBelow(effect);
            }
        });
    }
}
