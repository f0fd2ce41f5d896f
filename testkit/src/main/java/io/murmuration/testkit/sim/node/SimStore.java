package io.murmuration.testkit.sim.node;

import io.murmuration.actor.StoreMessage;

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
            disk.write(write, node.lifeOf(ActorKind.STORE));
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
            if (write.life() == node.lifeOf(ActorKind.STORE)) {
                acknowledge(write.owner(), write.sequence());
            }
        }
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
