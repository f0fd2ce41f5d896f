package io.murmuration.testkit.sim.recovery;

import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.List;

/**
 * What a group had applied when a purge began.
 *
 * @param number counts the group's purges from 1
 */
public record PurgeStart(long number, long index) {
    /** Notes on the disks of a group that a purge begins. */
    public static PurgeStart on(List<SimNode> group, long number) {
        group.forEach(each -> each.disk().tables().purges = number);
        return new PurgeStart(
                number,
                group.stream()
                        .map(SimNode::machine)
                        .mapToLong(machine ->
                                machine == null ? 0 : machine.applied().index())
                        .max()
                        .orElse(0));
    }

    /** Requires that a replica's disk has no older entries, snapshots or replaced rows. */
    public void requireGoneFrom(SimNode replica) {
        SimDisk disk = replica.disk();
        boolean entries = disk.durable(0).stream()
                .anyMatch(record -> record instanceof StoreRecord.EntriesAppended batch
                        && batch.first().index() <= index);
        boolean snapshots = !disk.snapshots().headMap(index).isEmpty();
        if (entries || snapshots || disk.tables().hasRowsBefore(index, number)) {
            throw Invariant.PURGED.violatedBy(replica.label() + " still has "
                    + (entries ? "entries" : snapshots ? "a snapshot" : "rows") + " from before index " + index + ".");
        }
    }
}
