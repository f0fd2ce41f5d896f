package io.murmuration.core.model;

import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A record in a replica's journal. Each is stored as one event, in the order of submission. Records carry absolute
 * indices, so that replay can start at any record whose predecessors were deleted after a {@link PrefixDropped}.
 */
public sealed interface StoreRecord {
    /**
     * The first record of a journal. It stores the node's incarnation before that is reported to the nodes that
     * bootstrap the group.
     *
     * @param incarnation the randomly chosen incarnation
     */
    record Prepared(UUID incarnation) implements StoreRecord {}

    /**
     * The group exists, with these members at index 0.
     *
     * @param group the group's random id
     * @param members the initial members, with the incarnations that they had prepared
     */
    record Founded(UUID group, Members members) implements StoreRecord {}

    /**
     * Term and vote (figure 2), always together.
     *
     * @param ballot the new ballot
     */
    record BallotCast(Ballot ballot) implements StoreRecord {}

    /**
     * Appends entries, replacing any existing entries from the first one's index on.
     *
     * @param entries at least one, with consecutive indices
     */
    record EntriesAppended(List<Entry> entries) implements StoreRecord {
        /** Checks that there is an entry. {@link Replay} checks that the entries are consecutive. */
        public EntriesAppended {
            if (entries.isEmpty()) {
                throw new IllegalArgumentException("A record of appended entries must have at least one entry.");
            }
            entries = List.copyOf(entries);
        }

        /**
         * Where the batch starts.
         *
         * @return the id of its first entry
         */
        public EntryId first() {
            return entries.get(0).id();
        }

        /**
         * Where the log ends after it.
         *
         * @return the id of its last entry
         */
        public EntryId last() {
            return entries.get(entries.size() - 1).id();
        }
    }

    /**
     * The state that replay needs once older records are deleted.
     *
     * @param group the group's random id
     * @param incarnation this node's own incarnation
     * @param founded the initial members, at index 0; kept so that any member can give them to a node that joins later
     *     or has lost its record of the bootstrap
     * @param members the configuration at {@code last}
     * @param ballot the ballot at this point of the journal; the Store fills it in
     * @param last the last entry that the snapshot includes
     */
    record Base(UUID group, UUID incarnation, Members founded, Members members, Ballot ballot, EntryId last) {}

    /**
     * Entries up to {@code base.last} are in a durable snapshot of this node and no longer needed here.
     *
     * @param base the starting point for replay
     */
    record PrefixDropped(Base base) implements StoreRecord {}

    /**
     * A snapshot from another node has replaced the log up to {@code base.last}.
     *
     * @param base the starting point for replay
     * @param kept the last entry kept after the snapshot, or null if none is; replay follows this decision
     */
    record SnapshotInstalled(Base base, @Nullable EntryId kept) implements StoreRecord {}

    /**
     * The entries that precede this record are committed up to an index. It trails the actual commit index.
     *
     * @param index the index
     */
    record CommitNoted(long index) implements StoreRecord {}

    /**
     * What the folds of a range of committed entries returned on this replica. Each digest is a sum over the entries.
     *
     * @param first the index of the first entry
     * @param last the index of the last entry
     * @param decisions the digest of acceptances and rejections, the keys of actions and the delays of timers
     * @param values the digests of replies, actions and entities, by the fingerprint of their types
     * @param parts what the types of a fingerprint consist of, if it is used for the first time since a start or a
     *     snapshot; empty below {@link FeatureLevel#LOGGED_RESULTS}
     */
    record ResultsNoted(long first, long last, long decisions, Map<Long, Long> values, Map<Long, List<Long>> parts)
            implements StoreRecord {
        /** Copies the maps. */
        public ResultsNoted {
            values = Map.copyOf(values);
            parts = Map.copyOf(parts);
        }

        /** Creates a range that describes no types. */
        public ResultsNoted(long first, long last, long decisions, Map<Long, Long> values) {
            this(first, last, decisions, values, Map.of());
        }
    }

    /**
     * The hash of this replica's state after a committed entry, unless that state is a table of entities.
     *
     * @param index the entry's index
     * @param shape the fingerprint of the state's types
     * @param hash the hash
     * @param parts what those types consist of; empty below {@link FeatureLevel#LOGGED_RESULTS}
     */
    record StateNoted(long index, long shape, long hash, List<Long> parts) implements StoreRecord {
        /** No state has this shape. */
        private static final long DIVERGENCE = 0x6469766572676564L;

        /**
         * Records that the state differs from the group's, until the next such record or {@link SnapshotInstalled}. The
         * record's own index is 0, so releases before 0.7.0 ignore it like any hash that a snapshot covers.
         *
         * @param applied the last index that the replica has applied, or 0 if its state is replaced or accepted
         */
        public static StateNoted ofDivergence(long applied) {
            return new StateNoted(0, DIVERGENCE, applied);
        }

        /** Whether this is a record of {@link #ofDivergence}, whose hash is the argument. */
        public boolean isOfDivergence() {
            return index == 0 && shape == DIVERGENCE;
        }

        /** Creates a hash that does not describe its types. */
        public StateNoted(long index, long shape, long hash) {
            this(index, shape, hash, List.of());
        }
    }

    /**
     * The known leaderships. Repeated before each base, so that an old copy never blocks the deletion of records.
     *
     * @param lineage all of them
     */
    record LineageNoted(Lineage lineage) implements StoreRecord {}

    /**
     * What archivers need of this log, from {@link FeatureLevel#LOGGED_RESULTS} on. Repeated before each base, after
     * the lineage, whose record is never deleted before a later base.
     *
     * @param index they may lack the entries after this one
     * @param graceNanos how long a purge waits for them
     * @param each the pins that these two values sum up; empty below {@link FeatureLevel#BOUNDED_REPLIES}
     */
    record PinNoted(long index, long graceNanos, List<Pin> each) implements StoreRecord {
        /** No archiver needs any entry. */
        public static final PinNoted NONE = new PinNoted(0, 0);

        /** What one archiver needs. */
        public record Pin(String archiver, long index, long graceNanos) {}

        public PinNoted(long index, long graceNanos) {
            this(index, graceNanos, List.of());
        }

        /** Whether a pin has begun, ended or moved back since an earlier record. */
        public boolean differsInMoreThanProgress(PinNoted earlier) {
            return graceNanos != earlier.graceNanos
                    || index < earlier.index
                    || each.size() != earlier.each.size()
                    || !each.stream().allMatch(earlier::covers);
        }

        private boolean covers(Pin later) {
            return each.stream()
                    .anyMatch(pin -> pin.archiver.equals(later.archiver)
                            && pin.graceNanos == later.graceNanos
                            && pin.index <= later.index);
        }
    }

    /**
     * The replica must not run from now on, or may run again.
     *
     * @param halt the reason, or null if an operator has lifted it
     */
    record HaltSet(@Nullable Halt halt) implements StoreRecord {}

    /**
     * This node holds a restored backup, and bootstraps or joins only a group that starts from it. Follows
     * {@link Prepared}. The group's first base supersedes it.
     *
     * @param point where the group starts
     */
    record Restored(RestorePoint point) implements StoreRecord {}

    /**
     * A tombstone: all earlier records are void, and so are the snapshots of that incarnation.
     *
     * @param group the id of the group that the replica belonged to
     * @param incarnation the replica's incarnation
     * @param deletedAt the index of the entry that deleted the group, or 0 if only this replica was removed
     */
    record Erased(UUID group, UUID incarnation, long deletedAt) implements StoreRecord {
        /** {@return whether the whole group was deleted} */
        public boolean deleted() {
            return deletedAt > 0;
        }
    }
}
