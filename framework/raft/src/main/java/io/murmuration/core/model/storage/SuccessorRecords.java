package io.murmuration.core.model.storage;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Fork;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.RestorePoint;
import io.murmuration.core.model.StoreRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/** Decides what a restore or a recovery stores. The command-line tool and the simulator write the results. */
public final class SuccessorRecords {
    private SuccessorRecords() {}

    /**
     * {@return the journal of a node that holds a restored backup}
     *
     * @param point where the group starts
     */
    public static List<StoreRecord> restored(RestorePoint point, Peer self) {
        return List.of(new StoreRecord.Prepared(self.incarnation()), new StoreRecord.Restored(point));
    }

    /**
     * {@return where a recovered group starts}
     *
     * @param survivor the survivor's journal, which must name a group
     * @param start the index and term at which the new log begins
     */
    public static RestorePoint recoveryPoint(Recovered survivor, String node, long origin, EntryId start) {
        Members old = survivor.members();
        UUID group = Objects.requireNonNull(survivor.group());
        Predecessors predecessors = old.predecessors().recovering(group).withForks(forks(old, group, survivor.last()));
        return new RestorePoint(origin, start, List.of(node), old.featureLevel(), predecessors);
    }

    /** {@return the predecessors of a group that is restored from a backup with this header} */
    public static Predecessors restoredFrom(Members members, UUID group, EntryId last) {
        return Predecessors.restoredFrom(group).withForks(forks(members, group, last));
    }

    /**
     * Returns the forks of a state that keeps a group's log up to an entry. A backup from an archive already has that
     * fork, because its own index is higher.
     */
    public static List<Fork> forks(Members members, UUID group, EntryId last) {
        List<Fork> all = new ArrayList<>(members.predecessors().forks());
        if (all.stream().noneMatch(fork -> fork.group().equals(group))) {
            all.add(new Fork(group, last));
        }
        return all;
    }

    /**
     * Returns the entries that a recovery keeps. That includes those not known to be committed, because they may have
     * been acknowledged.
     *
     * @param snapshot the last index of its snapshot, or 0 if it has none
     * @return all entries after the snapshot
     */
    public static List<Entry> tail(Recovered survivor, long snapshot) {
        return survivor.entries().stream()
                .filter(entry -> entry.index() > snapshot)
                .toList();
    }

    /**
     * {@return the records of one atomic write that replaces the survivor with the only member of a new group}
     *
     * @param survivor the survivor's journal, which must name a group
     * @param point where the new group starts
     */
    public static List<StoreRecord> recovered(Recovered survivor, RestorePoint point, Peer self, UUID group) {
        Members founded = Members.voting(List.of(self));
        Ballot ballot = new Ballot(point.last().term(), null);
        StoreRecord.Base base =
                new StoreRecord.Base(group, self.incarnation(), founded, point.members(founded), ballot, point.last());
        return List.of(
                new StoreRecord.Erased(
                        Objects.requireNonNull(survivor.group()), Objects.requireNonNull(survivor.incarnation()), 0),
                new StoreRecord.SnapshotInstalled(base, null));
    }
}
