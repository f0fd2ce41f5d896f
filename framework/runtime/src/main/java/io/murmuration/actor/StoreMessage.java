package io.murmuration.actor;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The messages of a replica's Store, and its replies. */
public sealed interface StoreMessage
        permits PurgeStep, ReplicaRefs, StoreMessage.Write, StoreMessage.Read, StoreMessage.Finish {
    /** The actor that submits a write. Each owner has its own sequence numbers. */
    enum Owner {
        /** The group actor: records of bootstrap, recovery and halts. */
        GROUP,
        /** Election: the term and vote. */
        ELECTION,
        /** Log: entries and base records. */
        LOG
    }

    /**
     * Makes records durable, in order and after all earlier writes.
     *
     * @param owner receives {@link Written}
     * @param sequence the owner's sequence number, which must increase
     * @param records at least one record; all are written or none
     */
    record Write(Owner owner, long sequence, List<StoreRecord> records) implements StoreMessage {
        public Write {
            if (records.isEmpty()) {
                throw new IllegalArgumentException(
                        "A write needs at least one record; an empty write is never acknowledged.");
            }
            records = List.copyOf(records);
        }
    }

    /**
     * From Log: read committed, durable entries from {@code first} to at most {@code last}, and answer with
     * {@link EntriesRead}.
     *
     * @param bytesMax limits the answer, which still has at least one entry
     */
    record Read(long number, long first, long last, long bytesMax) implements StoreMessage {}

    /**
     * Answers the {@link Read} of this number.
     *
     * @param entries empty if the first one has been deleted, or the read has failed
     * @param failure the journal's error, if any
     */
    record EntriesRead(
            long number, List<Entry> entries, @Nullable String failure) implements LogMessage {}

    /** The journal has been replayed. This is the Store's first message to the group actor. */
    record Loaded(Recovered recovered) implements GroupMessage {}

    /**
     * The Store has failed and is stopping. This is its last message to the group actor. Pending writes are never
     * acknowledged, and only a new replay shows what the journal holds.
     *
     * @param why the reason, as a sentence
     * @param cause the exception from the journal or the replay
     */
    record Failed(String why, Throwable cause) implements GroupMessage {}

    /** Accept no more writes, and stop once those in flight have completed. The group actor watches for the stop. */
    record Finish() implements StoreMessage {}

    /** From the Store to a write's owner: this write and all earlier ones are durable. */
    record Written(Owner owner, long sequence) implements ElectionMessage, LogMessage, GroupMessage {}
}
