package io.murmuration.testkit.sim.node;

import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.driver.Erasure;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes one replica's records to its {@link SimDisk}, as StoreActor does in production. */
final class SimStore {
    private final SimNode node;
    private final SimDisk disk;

    SimStore(SimNode node, SimDisk disk) {
        this.node = node;
        this.disk = disk;
    }

    void write(StoreMessage.Write write) {
        if (disk.full() && node.random().nextBoolean()) {
            // Like the embedded journal, which ends the process after a failed write.
            throw new Environment.Crash();
        } else if (disk.full()) {
            node.stopReplica("The disk is full.");
        } else {
            disk.write(write, node.instanceOf(ActorKind.STORE));
            node.host().written(node, write.records().size());
        }
    }

    /** Completes the fsync in flight and acknowledges the writes that it covered. */
    void synced() {
        int before = disk.durable();
        var done = disk.synced();
        node.environment().observer().durable(node, disk.durable(before));
        if (node.environment().deletes(node)) {
            disk.deleteObsolete();
        }
        for (SimDisk.Waiting write : done) {
            if (write.instance() == node.instanceOf(ActorKind.STORE)) {
                acknowledge(write.owner(), write.sequence());
            }
        }
    }

    /** Erases a replica that does not run, as ReplicaEraser does. The process may die between the two steps. */
    void erase(Erasure.Reason reason, Consumer<@Nullable Throwable> done) {
        node.environment().aside(node, "has read its journal to erase it", () -> {
            Erasure.Plan plan = disk.plan(new Erasure(node.group().name(), node.name()), reason);
            if (plan instanceof Erasure.WriteTombstone write) {
                int before = disk.durable();
                disk.append(write.tombstone());
                node.environment().observer().durable(node, disk.durable(before));
                delete(disk.durable() - 1, done);
            } else if (plan instanceof Erasure.Delete delete) {
                delete((int) delete.upTo(), done);
            } else {
                done.accept(((Erasure.Keep) plan).refusal());
            }
        });
    }

    private void delete(int upTo, Consumer<@Nullable Throwable> done) {
        node.environment().aside(node, "has erased its replica", () -> {
            disk.erase(upTo);
            if (disk.durable(0).isEmpty()) {
                // Below the level of tombstones, nothing else shows that the next replica is another voter.
                node.environment().observer().wiped(node);
            }
            done.accept(null);
        });
    }

    private void acknowledge(StoreMessage.Owner owner, long sequence) {
        ActorKind to = switch (owner) {
            case GROUP -> ActorKind.GROUP;
            case ELECTION -> ActorKind.ELECTION;
            case LOG -> ActorKind.LOG;
        };
        node.post(ActorKind.STORE, to, new StoreMessage.Written(owner, sequence));
    }
}
