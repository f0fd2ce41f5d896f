package io.murmuration.tool.journal;

import io.murmuration.core.model.Codec.CodecException;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.persistence.JournalInspection.Event;

/**
 * Iterates over a replica's records and passes the requested entries to a sink. Only one record is in memory at a time.
 * Not thread-safe.
 */
final class EntryWalk {
    private final ReplicaFacts replica;
    private final long from;
    private final long to;
    private final boolean records;
    private final Sink sink;
    private long appended;
    private long shown;

    /** Whether an entry is still part of the log. */
    enum Standing {
        /** It is part of the log. */
        IN_THE_LOG,
        /** A later leader has overwritten it. */
        REPLACED,
        /** It was compacted: a snapshot covers it. */
        DROPPED
    }

    /** Prints entries and records. */
    interface Sink {
        /** Prints an entry. */
        void entry(Entry entry, Standing standing);

        /** Prints a record without entries; {@code timeMillis} is 0 if the record has no timestamp. */
        void record(long sequenceNr, long timeMillis, StoreRecord record);

        /** Reports that the following entries replace the log from this index on. */
        void truncated(long sequenceNr, long index);

        /** Reports a record that cannot be read. */
        void unreadable(long sequenceNr, String why);
    }

    EntryWalk(ReplicaFacts replica, long from, long to, boolean records, Sink sink) {
        this.replica = replica;
        this.from = from;
        this.to = to;
        this.records = records;
        this.sink = sink;
    }

    void take(Event event) {
        StoreRecord record;
        try {
            record = ReplicaFacts.decode(event);
        } catch (CodecException e) {
            sink.unreadable(event.sequenceNr(), String.valueOf(e.getMessage()));
            return;
        }
        if (record instanceof EntriesAppended entries) {
            long first = entries.first().index();
            if (records && first <= appended) {
                sink.truncated(event.sequenceNr(), first);
            }
            appended = entries.last().index();
            entries.entries().forEach(this::take);
        } else if (records) {
            sink.record(event.sequenceNr(), event.timestampMillis(), record);
        }
    }

    private void take(Entry entry) {
        if (entry.index() < from || entry.index() > to) {
            return;
        }
        Standing standing = standingOf(entry);
        if (standing == Standing.IN_THE_LOG) {
            shown = entry.index();
        }
        if (records || standing == Standing.IN_THE_LOG) {
            sink.entry(entry, standing);
        }
    }

    /** Entries with the same index and term are identical (§5.3), so the first occurrence is taken as current. */
    private Standing standingOf(Entry entry) {
        if (replica.wrong() != null) {
            return Standing.IN_THE_LOG;
        }
        if (entry.index() <= replica.base().index()) {
            return Standing.DROPPED;
        }
        boolean counts = replica.termAt(entry.index()) == entry.term() && entry.index() > shown;
        return counts ? Standing.IN_THE_LOG : Standing.REPLACED;
    }
}
