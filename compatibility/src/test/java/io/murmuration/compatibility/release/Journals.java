package io.murmuration.compatibility.release;

import io.murmuration.actor.StoredForms;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.JournalInspection;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Reads the journal of a stopped node. */
final class Journals {
    private Journals() {}

    /** A record, with the version of its format. */
    record Stored(String stream, long sequenceNr, int version, StoreRecord record) {
        Stream<Entry> entries() {
            return record instanceof StoreRecord.EntriesAppended(List<Entry> entries)
                    ? entries.stream()
                    : Stream.empty();
        }
    }

    static List<Stored> recordsOf(Path node) {
        try (JournalInspection journal = JournalInspection.of(node)) {
            return recordsOf(journal);
        }
    }

    static List<Stored> recordsOf(JournalInspection journal) {
        List<Stored> records = new ArrayList<>();
        for (JournalInspection.Stream stream : journal.streams()) {
            journal.events(stream.persistenceId(), 1, Long.MAX_VALUE, event -> {
                byte[] bytes = new byte[event.payload().remaining()];
                event.payload().duplicate().get(bytes);
                StoreRecord record = StoredForms.record(event.serializer(), event.manifest(), bytes);
                records.add(new Stored(stream.persistenceId(), event.sequenceNr(), bytes[0], record));
            });
        }
        return records;
    }

    /** The payloads of all log entries, including those that were replaced. */
    static List<Payload> payloadsOf(Path node) {
        return recordsOf(node).stream()
                .flatMap(Stored::entries)
                .map(Entry::payload)
                .toList();
    }
}
