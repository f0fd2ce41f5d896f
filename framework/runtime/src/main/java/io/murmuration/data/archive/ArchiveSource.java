package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.actor.format.ArchivedEntries;
import io.murmuration.core.log.ArchiveReads;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import io.murmuration.core.model.Lineage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as an {@link Archiver} sees it. Each method blocks for a bounded time, and must be thread-safe. An
 * unchecked exception ends the archiver. On a node, {@code GatewayArchive} does the work.
 */
public interface ArchiveSource {
    /** Another replica or a later attempt may succeed. The message consists of sentences. */
    final class Unavailable extends Exception {
        private static final long serialVersionUID = 1L;

        public Unavailable(String message) {
            super(message);
        }
    }

    /**
     * The groups of what is archived.
     *
     * @param replicationFactor that of the service, or 0 for a group
     * @param logs the group, or the shards by number
     * @param placement null for a group
     */
    record Layout(
            int replicationFactor,
            List<String> logs,
            @Nullable String placement) {
        /** The groups of a base, in its order. */
        public List<String> groups() {
            List<String> groups = new ArrayList<>(logs);
            if (placement != null) {
                groups.add(placement);
            }
            return groups;
        }
    }

    /**
     * A replica in any state.
     *
     * @param node any name by which the source knows its node
     * @param serves whether it is healthy and knows a leader
     */
    record Replica(String node, String group, boolean serves, boolean leads) {}

    /**
     * What the nodes have reported.
     *
     * @param replicas those of the layout's groups
     * @param failures a sentence for each node that has not answered
     * @param clock the latest time that a node's clock may show, or null if none has told it
     */
    record Survey(
            Layout layout,
            List<Replica> replicas,
            List<String> failures,
            @Nullable Instant clock) {}

    /** Identifies a committed entry, and with it all earlier ones. The nonce is that of its epoch, or 0 if unknown. */
    record Mark(long index, long term, long nonce) {
        public static Mark of(EntryId id, Lineage lineage) {
            Epoch epoch = lineage.of(id.term());
            return new Mark(id.index(), id.term(), epoch == null ? Epoch.NO_NONCE : epoch.nonce());
        }

        boolean hasEpochOf(Mark other) {
            return term == other.term
                    && (nonce == other.nonce || nonce == Epoch.NO_NONCE || other.nonce == Epoch.NO_NONCE);
        }
    }

    /** Whether a group's log can be applied without the application's code, or why not. */
    enum Readiness {
        READY,
        PLAIN_STATE,
        LOW_LEVEL,
        NO_SCHEMA
    }

    /**
     * The result of a linearizable read.
     *
     * @param epochs the latest leaderships that have written the log up to the mark, newest first
     */
    record Position(UUID groupId, Mark mark, Readiness readiness, List<Epoch> epochs) {
        private static final int EPOCHS_MAX = 16;

        public Position(UUID groupId, Mark mark, Readiness readiness) {
            this(groupId, mark, readiness, List.of());
        }

        public static Position of(UUID groupId, EntryId id, Lineage lineage, Readiness readiness) {
            List<Epoch> epochs = new ArrayList<>();
            Epoch epoch = lineage.of(id.term());
            while (epoch != null && epochs.size() < EPOCHS_MAX) {
                epochs.add(epoch);
                epoch = lineage.of(epoch.previous().term());
            }
            return new Position(groupId, Mark.of(id, lineage), readiness, epochs);
        }
    }

    /**
     * What a replica has after an index.
     *
     * @param base the index after which its log begins
     * @param previous its entry at the requested index; null if it has dropped that, or not yet committed it
     * @param last the last of the entries, which all have one term; null if there are none
     * @param entries as {@link ArchivedEntries}
     * @param oversized whether there are none because the next entry is large
     * @param retainableBytes how much a pin at the requested index can keep
     */
    record Batch(
            UUID groupId,
            long base,
            @Nullable Mark previous,
            @Nullable Mark last,
            Blocks entries,
            boolean oversized,
            long retainableBytes) {
        public static Batch of(UUID groupId, ArchiveReads.Slice slice) {
            List<Entry> entries = slice.entries();
            return new Batch(
                    groupId,
                    slice.base(),
                    slice.previous() == null ? null : Mark.of(slice.previous(), slice.lineage()),
                    entries.isEmpty()
                            ? null
                            : Mark.of(entries.get(entries.size() - 1).id(), slice.lineage()),
                    entries.isEmpty() ? Blocks.of() : ArchivedEntries.toBlocks(entries),
                    slice.oversized(),
                    slice.retainableBytes());
        }

        Batch withoutEntries() {
            return new Batch(groupId, base, previous, null, Blocks.of(), oversized, retainableBytes);
        }
    }

    /**
     * What an archiver has stored.
     *
     * @param archiver stays the same across its timelines and restarts
     * @param indices by group, the index after which it needs the log, or {@link Long#MAX_VALUE} if it needs nothing
     * @param interval how soon it will call again
     * @param restorableMillis the newest time that the archive can restore, or 0
     * @param age how long ago that time was, by a monotonic clock
     */
    record Pins(
            String archiver,
            String timeline,
            Map<String, Long> indices,
            Duration interval,
            long restorableMillis,
            Duration age) {
        /** Each archiver's id matches this. */
        public static final String ARCHIVER = "[0-9a-f]{8}";

        /** A purge may wait for two intervals. */
        public static final Duration INTERVAL_MAX = Duration.ofMinutes(5);
    }

    /**
     * A verified and durable backup file.
     *
     * @param reached a position that the same process has reported after it took the backup. Only this shows to which
     *     history the backup belongs
     */
    record Download(BackupInfo info, Mark reached) {}

    /** Asks all nodes. Fails if none can describe the groups. */
    Survey survey() throws Unavailable;

    Position position(Replica replica) throws Unavailable;

    /** Reads about 2 MiB at most, or with {@code large} also one entry of any size. */
    Batch read(Replica replica, long after, boolean large) throws Unavailable;

    /** Renews the pins of a node's replicas. */
    void pin(String node, Pins pins) throws Unavailable;

    /**
     * Takes a linearizable backup, and writes it into an empty file. This may take long.
     *
     * @throws IOException if the local disk is at fault
     */
    Download backup(Replica replica, Path file) throws Unavailable, IOException;
}
