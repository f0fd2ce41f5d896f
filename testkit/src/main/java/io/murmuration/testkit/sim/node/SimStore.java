package io.murmuration.testkit.sim.node;

import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.JournalRange;
import io.murmuration.testkit.sim.disk.SimDisk;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes and reads one replica's records on its {@link SimDisk}, as StoreActor does in production. */
final class SimStore {
    /** One more could restart the replica, which the simulation would report as a failure. */
    private static final int FAILED_READS_MAX = 4;

    private final SimNode node;
    private final SimDisk disk;
    private int failedReads;

    SimStore(SimNode node, SimDisk disk) {
        this.node = node;
        this.disk = disk;
    }

    void receive(Object message) {
        if (message instanceof StoreMessage.Read read) {
            read(read);
        } else if (message instanceof PurgeStep step) {
            purge(step);
        } else {
            write((StoreMessage.Write) message);
        }
    }

    /** A simulated journal keeps no deleted records, so it has nothing to rewrite. */
    private void purge(PurgeStep step) {
        disk.deleteObsolete();
        PurgeStep.Ended result = disk.resultOf(step);
        if (result != null) {
            node.post(ActorKind.STORE, ActorKind.MACHINE, result);
        }
    }

    /** Reads the records some time after it has located them, so writes and deletions can come in between. */
    private void read(StoreMessage.Read read) {
        JournalRange range = disk.locate(read);
        long instance = node.instanceOf(ActorKind.STORE);
        node.environment().aside(node, "has read its log from " + read.first(), () -> {
            if (instance == node.instanceOf(ActorKind.STORE)) {
                List<Entry> entries = range == null ? List.of() : range.entries(withFault(disk.read(range)));
                node.post(ActorKind.STORE, ActorKind.LOG, new StoreMessage.EntriesRead(read.number(), entries, null));
            }
        });
    }

    /** Loses all records, or the last one, which may have replaced entries of the others. */
    private List<StoreRecord> withFault(List<StoreRecord> records) {
        if (records.isEmpty()
                || failedReads == FAILED_READS_MAX
                || !node.environment().failsRead()) {
            return records;
        }
        return records.subList(0, ++failedReads % 2 == 0 ? records.size() - 1 : 0);
    }

    private void write(StoreMessage.Write write) {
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
                // Without a tombstone, nothing else shows that the next replica is another voter.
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
