package io.murmuration.tool.journal;

import io.murmuration.actor.StoredForms;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.JournalInspection;
import io.murmuration.persistence.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state of one replica, recovered from the journal by the replica's own replay rules.
 *
 * @param id the group's id, or null if this node has no record of its bootstrap
 * @param incarnation this node's incarnation in the group, or null if it has none
 * @param base the last compacted entry
 * @param log the log, in runs of one term each
 * @param members the latest configuration, committed or not
 * @param wrong why the records are inconsistent, or null if they are consistent
 * @param lost the parts of the log lost to corruption
 */
public record ReplicaFacts(
        Name name,
        @Nullable UUID id,
        @Nullable UUID incarnation,
        Ballot ballot,
        EntryId base,
        List<TermRun> log,
        Members members,
        @Nullable String wrong,
        List<LostIndices> lost) {

    /** The replica that a persistence id belongs to. */
    public record Name(String persistenceId, String group, String node) {
        private static final Pattern FORM = Pattern.compile("murmuration\\|([^|]+)\\|([^|]+)(\\|[^|]+)?");

        /** Parses the persistence id of a replica's records or snapshots; empty for another persistent actor's. */
        static Optional<Name> of(String persistenceId) {
            Matcher form = FORM.matcher(persistenceId);
            return form.matches()
                    ? Optional.of(new Name(persistenceId, form.group(1), form.group(2)))
                    : Optional.empty();
        }

        /** The replicas of the directory's node, including those of which only snapshots are left. */
        public static List<Name> withRecordsOrSnapshots(JournalInspection inspection) {
            TreeSet<String> ids = new TreeSet<>();
            inspection.streams().forEach(stream -> ids.add(stream.persistenceId()));
            inspection.snapshots().forEach(snapshot -> ids.add(snapshot.persistenceId()));
            return ids.stream()
                    .flatMap(id -> of(id).stream())
                    .filter(name -> name.node().equals(inspection.node()))
                    .map(name ->
                            new Name(StoreActor.persistenceId(name.group(), name.node()), name.group(), name.node()))
                    .distinct()
                    .toList();
        }
    }

    /** Consecutive entries of one term. */
    record TermRun(long term, long first, long last) {}

    /**
     * A part of the log lost to corruption.
     *
     * @param sequenceFrom the first lost sequence number of the journal
     * @param sequenceTo the last lost sequence number of the journal
     * @param from the first index that may be lost, or {@link #NOT_KNOWN}
     * @param to the last index that may be lost; less than {@code from} if only votes and log bases are lost, and
     *     {@link Long#MAX_VALUE} if nothing after the gap can be read
     */
    record LostIndices(long sequenceFrom, long sequenceTo, long from, long to) {
        /** The lost records may have overwritten surviving entries, from any index on. */
        static final long NOT_KNOWN = 0;

        String words() {
            if (to == Long.MAX_VALUE) {
                return "log entries from " + (from == NOT_KNOWN ? "an unknown index" : "index " + from) + " on";
            }
            if (from == NOT_KNOWN) {
                return "votes, log bases, or log entries up to " + to + " from an unknown index";
            }
            if (to < from) {
                return "votes or log bases, but no log entry";
            }
            return from == to ? "log entry " + from : "log entries " + from + " to " + to;
        }
    }

    String persistenceId() {
        return name.persistenceId();
    }

    /** Returns a warning if obsolete entries may be mistaken for the log, otherwise null. */
    @Nullable
    String doubt() {
        if (wrong == null && lost.isEmpty()) {
            return null;
        }
        return "Some records cannot be read, so the output may include obsolete entries"
                + (wrong == null ? "." : ": " + wrong);
    }

    EntryId last() {
        return log.isEmpty()
                ? base
                : new EntryId(
                        log.get(log.size() - 1).last(), log.get(log.size() - 1).term());
    }

    /** Returns the term of the log's entry at an index, or 0 if there is none. */
    long termAt(long index) {
        int low = 0;
        int high = log.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            TermRun run = log.get(middle);
            if (index < run.first()) {
                high = middle - 1;
            } else if (index > run.last()) {
                low = middle + 1;
            } else {
                return run.term();
            }
        }
        return 0;
    }

    /** All replicas in a journal, by group and node. */
    public static List<ReplicaFacts> all(JournalInspection inspection) {
        return inspection.streams().stream()
                .flatMap(stream -> Name.of(stream.persistenceId()).stream())
                .map(name -> ReplicaFold.of(inspection, name))
                .toList();
    }

    /** Selects a group's replica. If there are several and no node is named, prefers the directory's owner. */
    public static ReplicaFacts choose(JournalInspection inspection, String group, @Nullable String node) {
        TreeSet<String> known = new TreeSet<>();
        List<Name> names = inspection.streams().stream()
                .flatMap(stream -> Name.of(stream.persistenceId()).stream())
                .peek(name -> known.add(name.group() + " on " + name.node()))
                .filter(name -> name.group().equals(group))
                .filter(name -> node == null || name.node().equals(node))
                .toList();
        if (names.isEmpty()) {
            throw new StorageException("The journal holds no group " + group + (node == null ? "" : " of node " + node)
                    + "; " + (known.isEmpty() ? "it holds none." : "it holds " + String.join(", ", known) + "."));
        }
        Name chosen = names.stream()
                .filter(name -> names.size() == 1 || name.node().equals(inspection.node()))
                .findFirst()
                .orElseThrow(() -> new StorageException("The journal holds the group " + group
                        + " for several nodes; choose one with --node: " + String.join(", ", known) + "."));
        return ReplicaFold.of(inspection, chosen);
    }

    public static StoreRecord decode(JournalInspection.Event event) {
        return StoredForms.record(
                event.serializer(), event.manifest(), event.payload().array());
    }
}
