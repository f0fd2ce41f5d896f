package io.murmuration.tool.recovery;

import io.murmuration.actor.format.RecordSerializer;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.JournalInspection.Event;
import io.murmuration.persistence.OfflineStorage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Writes the replica of a restored or recovered group: first its snapshot, then the records that refer to it. */
public final class SuccessorWriter {
    private final OfflineStorage storage;
    private final String group;
    private final String persistenceId;
    private final Peer self;

    public SuccessorWriter(OfflineStorage storage, String group, String node) {
        this.storage = storage;
        this.group = group;
        this.persistenceId = StoreActor.persistenceId(group, node);
        this.self = new Peer(node, UUID.randomUUID());
    }

    /** The replica, with its new incarnation. */
    Peer self() {
        return self;
    }

    /** No replica finds the snapshot before the records name its incarnation. */
    void saveSnapshot(RestorePoint start, List<Entry> entries, PreviousSnapshot previous) throws IOException {
        SuccessorSnapshots.save(storage, group, persistenceId + "|" + self.incarnation(), start, entries, previous);
    }

    /** Appends the records atomically. */
    public void append(List<StoreRecord> records) {
        RecordSerializer serializer = new RecordSerializer();
        long highest = storage.highestSequenceNr(persistenceId);
        List<Event> events = new ArrayList<>();
        for (StoreRecord record : records) {
            events.add(new Event(
                    highest + events.size() + 1,
                    System.currentTimeMillis(),
                    serializer.identifier(),
                    serializer.manifest(record),
                    ByteBuffer.wrap(serializer.toBinary(record))));
        }
        storage.append(persistenceId, events);
    }
}
