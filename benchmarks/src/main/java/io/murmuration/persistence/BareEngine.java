package io.murmuration.persistence;

import io.murmuration.persistence.disk.LocalDisk;
import io.murmuration.persistence.journal.AtomicAppend;
import io.murmuration.persistence.journal.EventBytes;
import io.murmuration.persistence.journal.Journal;
import io.murmuration.persistence.journal.JournalSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * Gives benchmarks the storage engine without Pekko. It is in the engine's package because other code must not bypass
 * the plugin. Deletes old events, as replicas do after snapshots, so that segments are recycled. Thread-safe.
 */
public final class BareEngine implements AutoCloseable {
    private static final byte[] HEAD = new byte[40];

    private final Journal journal;
    private final long keptBytes;
    private final List<Stream> streams = new ArrayList<>();

    private BareEngine(Journal journal, long keptBytes) {
        this.journal = journal;
        this.keptBytes = keptBytes;
    }

    /**
     * Opens a journal in a new directory.
     *
     * @param folder the directory, which must not exist yet
     * @param groups the number of persistence ids
     * @param keptBytes the bytes to retain for each persistence id
     * @return the engine, which the caller must close
     * @throws IOException if the directory cannot be used
     */
    public static BareEngine open(Path folder, int groups, long keptBytes) throws IOException {
        JournalSettings settings =
                JournalSettings.of(JournalSettings.SEGMENT_BYTES_DEFAULT, JournalSettings.QUEUE_BYTES_DEFAULT);
        Journal journal =
                Journal.open(new LocalDisk(), Files.createDirectory(folder), UUID.randomUUID(), settings, null, false);
        BareEngine engine = new BareEngine(journal, keptBytes);
        for (int i = 0; i < groups; i++) {
            engine.streams.add(engine.new Stream("engine|" + i));
        }
        return engine;
    }

    /**
     * Stores one event.
     *
     * @param group the group's number, from 0
     * @param event the encoded event
     * @return a stage that completes on the writer's thread when the event is durable
     */
    public CompletionStage<Void> append(int group, byte[] event) {
        return streams.get(group).append(event);
    }

    @Override
    public void close() throws IOException {
        journal.close();
    }

    /** The events of one persistence id. They are queued in sequence number order, whichever thread appends. */
    private final class Stream {
        private final String persistenceId;
        private long last;
        private long bytes;
        private long deletableTo;

        Stream(String persistenceId) {
            this.persistenceId = persistenceId;
        }

        synchronized CompletionStage<Void> append(byte[] event) {
            last++;
            bytes += event.length;
            CompletionStage<Void> stored = journal.append(
                    List.of(new AtomicAppend(persistenceId, last, List.of(new EventBytes(HEAD, event)))));
            if (bytes > keptBytes) {
                var _ = journal.deleteTo(persistenceId, deletableTo);
                deletableTo = last;
                bytes = 0;
            }
            return stored;
        }
    }
}
