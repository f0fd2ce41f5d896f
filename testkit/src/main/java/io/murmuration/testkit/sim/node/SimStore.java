package io.murmuration.testkit.sim.node;

import io.murmuration.actor.StoreMessage;

/** Writes for one replica: what StoreActor is in production, above a {@link SimDisk} that stays. */
final class SimStore {
    private final SimNode node;
    private final SimDisk disk;

    SimStore(SimNode node, SimDisk disk) {
        this.node = node;
        this.disk = disk;
    }

    void write(StoreMessage.Write write) {
        if (disk.full() && node.random().nextBoolean()) {
            // What the embedded journal does: it trusts itself no more, and its process ends.
            throw new Environment.Crash();
        } else if (disk.full()) {
            node.stopReplica("The disk is full.");
        } else {
            disk.write(write, node.lifeOf(ActorKind.STORE));
            node.host().written(node, write.records().size());
        }
    }

    /** What was written before the sync that was under way is durable. */
    void synced() {
        int before = disk.durable();
        var done = disk.synced();
        node.environment().observer().durable(node, disk.durable(before));
        if (node.environment().deletes(node)) {
            disk.deleteNeedless();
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
