package io.murmuration.core.model;

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The state that a replica recovers by replaying its whole journal.
 *
 * @param incarnation this node's incarnation, or null if the store is empty
 * @param group the group's id, or null if this node does not know that the group was bootstrapped
 * @param ballot term and vote
 * @param base the last entry that is no longer in the log; {@link EntryId#NONE} if nothing was compacted
 * @param founded the initial members, at index 0, which every replica keeps for as long as it belongs to the group;
 *     {@link Members#NONE} without a group
 * @param baseMembers the configuration at {@code base}
 * @param entries the log after the base and the evicted entries, without a gap
 * @param metadata the commit index, the lineage, and any halt or tombstone
 * @param evicted the entries after the base that were left in the journal
 */
public record Recovered(
        @Nullable UUID incarnation,
        @Nullable UUID group,
        Ballot ballot,
        EntryId base,
        Members founded,
        Members baseMembers,
        List<Entry> entries,
        ReplicaMetadata metadata,
        LogOutline evicted) {

    /** An empty store. */
    public static final Recovered NOTHING =
            new Recovered(null, null, Ballot.NONE, EntryId.NONE, Members.NONE, List.of());

    /** A journal whose entries are all in the heap. */
    public Recovered(
            @Nullable UUID incarnation,
            @Nullable UUID group,
            Ballot ballot,
            EntryId base,
            Members founded,
            Members baseMembers,
            List<Entry> entries,
            ReplicaMetadata metadata) {
        this(incarnation, group, ballot, base, founded, baseMembers, entries, metadata, LogOutline.EMPTY);
    }

    /**
     * A journal without metadata.
     *
     * @param incarnation this node's incarnation, or null if the store is empty
     * @param group the group's id, or null if this node does not know that the group was bootstrapped
     * @param ballot term and vote
     * @param base the last entry that is no longer in the log
     * @param founded the members at index 0
     * @param baseMembers the configuration at {@code base}
     * @param entries the log after the base, without a gap
     */
    public Recovered(
            @Nullable UUID incarnation,
            @Nullable UUID group,
            Ballot ballot,
            EntryId base,
            Members founded,
            Members baseMembers,
            List<Entry> entries) {
        this(incarnation, group, ballot, base, founded, baseMembers, entries, ReplicaMetadata.NONE);
    }

    /**
     * A journal whose configuration at the base is still the initial one.
     *
     * @param incarnation this node's incarnation, or null if the store is empty
     * @param group the group's id, or null if this node does not know that the group was bootstrapped
     * @param ballot term and vote
     * @param base the last entry that is no longer in the log
     * @param members the configuration at both index 0 and {@code base}
     * @param entries the log after the base, without a gap
     */
    public Recovered(
            @Nullable UUID incarnation,
            @Nullable UUID group,
            Ballot ballot,
            EntryId base,
            Members members,
            List<Entry> entries) {
        this(incarnation, group, ballot, base, members, members, entries);
    }

    /**
     * Drops the entries, for holders that must not retain them after Log has compacted them.
     *
     * @return a copy without entries
     */
    public Recovered withoutEntries() {
        return new Recovered(
                incarnation, group, ballot, base, founded, baseMembers, List.of(), metadata.withoutResults());
    }

    /** {@return the last entry of the log} */
    public EntryId last() {
        return entries.isEmpty()
                ? evicted.lastOr(base)
                : entries.get(entries.size() - 1).id();
    }

    /** {@return the index up to which the log is known to be committed} */
    public long commit() {
        return Math.max(base.index(), metadata.commit());
    }

    /**
     * The latest configuration in the log, committed or not (§6).
     *
     * @return that of the last configuration entry, or that at the base if there is none
     */
    public Members members() {
        return membersAt(Long.MAX_VALUE);
    }

    /** {@return the configuration at an index from the base on} */
    public Members membersAt(long index) {
        Members members = baseMembers;
        for (List<Entry> part : List.of(evicted.configurations(), entries)) {
            for (Entry entry : part) {
                if (entry.index() <= index && entry.payload() instanceof Payload.MembersSet set) {
                    members = set.members();
                }
            }
        }
        return members;
    }

    /** Copies the list. */
    public Recovered {
        entries = List.copyOf(entries);
    }
}
