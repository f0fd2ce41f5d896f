package io.murmuration.testkit.sim.recovery;

import io.murmuration.core.apply.Image;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.SuccessorRecords;
import io.murmuration.core.model.storage.SuccessorSnapshot;
import io.murmuration.testkit.sim.disk.SimDisk;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimSnapshotReader;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads and rewrites the disk of a stopped node, as {@code murmuration recover} does. Not thread-safe. */
public final class SurvivorDisk {
    public final SimSnapshotReader reader;
    public final @Nullable Image<?> snapshot;
    public final Recovered journal;
    private final SimNode node;
    private final List<StoreRecord> stored;
    private final Blocks bytes;
    private final EntryId covered;

    public SurvivorDisk(SimNode node) {
        this.node = node;
        SimDisk.Copy disk = node.disk().copy();
        stored = disk.records();
        Replay replay = new Replay();
        stored.forEach(replay::add);
        Recovered read = replay.result();
        reader = new SimSnapshotReader(node, Objects.requireNonNull(read.group()), read.founded());
        Blocks newest = node.disk().newestSnapshot();
        bytes = newest == null ? Blocks.of(new byte[0]) : newest;
        snapshot = newest == null ? null : reader.load(bytes);
        covered = snapshot == null ? EntryId.NONE : snapshot.last();
        journal = StartingPoint.of(read, covered, snapshot == null ? Members.NONE : snapshot.members())
                .recovered();
    }

    /** Makes the node the only member of a new group, whose log begins after {@code start}. */
    public RestorePoint recover(SimRandom random, EntryId start) {
        RestorePoint point = SuccessorRecords.recoveryPoint(journal, node.name(), random.nextLong(), start);
        // The tool deletes the old records last, so an interrupted run leaves them behind.
        List<StoreRecord> records = new ArrayList<>(random.nextBoolean() ? stored : List.of());
        records.addAll(SuccessorRecords.recovered(
                journal, point, new Peer(node.name(), random.uuid()), point.groupId(random.uuid())));
        SuccessorSnapshot content =
                new SuccessorSnapshot(point, SuccessorRecords.tail(journal, covered.index()), bytes);
        SuccessorDisk.recover(node, records, content);
        return point;
    }
}
