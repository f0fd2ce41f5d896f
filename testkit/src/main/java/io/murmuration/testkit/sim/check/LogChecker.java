package io.murmuration.testkit.sim.check;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.model.SimGroup;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks the logs against each other and against their disks. It tracks which entries each disk would keep after a
 * power failure, and every entry that any node knows to be committed. Not thread-safe.
 */
final class LogChecker {
    private final SimGroup group;
    private final ElectionChecker elections;
    private final ConfigurationTracker configurations;
    private final Map<EntryId, Created> created = new HashMap<>();
    private final List<EntryId> committed = new ArrayList<>();
    /**
     * By incarnation: a replacement disk is tracked separately, and the entries of a lost disk still count as written.
     */
    private final Map<Peer, List<EntryId>> disks = new HashMap<>();
    /** By committed index: the configuration in which a quorum of disks held the entry. */
    private final TreeMap<Long, Members> safe = new TreeMap<>();

    private final boolean[] founded;
    private StoreRecord.@Nullable Founded first;
    private final Position[] positions;

    /** An entry and its predecessor, as first written by any node. */
    private record Created(Entry entry, EntryId previous) {}

    /** The indices of a replica's current instance after its last step. */
    private static final class Position {
        private @Nullable ReplicatedLog instance;
        private long commit;
        private long applied;
        /** The applied index at which the Machine started. */
        private long begin;

        private long leadsTo;
        /** The highest term that this node's Log has sent, across restarts. */
        private long sentTerm;
    }

    LogChecker(SimGroup group, ElectionChecker elections, ConfigurationTracker configurations) {
        this.group = group;
        this.elections = elections;
        this.configurations = configurations;
        int nodes = group.names().size();
        this.founded = new boolean[nodes];
        this.positions = new Position[nodes];
        for (int node = 0; node < nodes; node++) {
            positions[node] = new Position();
        }
    }

    /** Whether every initial member has durably recorded the bootstrap. */
    boolean founded() {
        for (String initialMember : group.initialMembers()) {
            if (!founded[group.names().indexOf(initialMember)]) {
                return false;
            }
        }
        return true;
    }

    /** The highest index that any node knows to be committed. */
    long committed() {
        return committed.size();
    }

    /** Takes the entries that were committed before the run, and the configuration that has committed the last. */
    void committedEarlier(List<Entry> entries, Members members) {
        entries.forEach(entry -> committed.add(entry.id()));
        safe.put(committed(), members);
    }

    /** Takes a journal that was written before the run, and has its whole log in one record. */
    void storedEarlier(SimNode node, Peer self, List<StoreRecord> records) {
        durable(node, disks.computeIfAbsent(self, _ -> new ArrayList<>()), records);
        for (StoreRecord record : records) {
            if (record instanceof EntriesAppended(List<Entry> entries)) {
                EntryId previous = EntryId.NONE;
                for (Entry entry : entries) {
                    created.put(entry.id(), new Created(entry, previous));
                    previous = entry.id();
                }
            }
        }
    }

    // ---- writes

    void writes(SimNode node, StoreRecord record) {
        if (record instanceof EntriesAppended appended) {
            appends(node, appended);
        } else if (record instanceof StoreRecord.PrefixDropped dropped) {
            requireSnapshot(node, dropped.base().last());
            requireInitialMembers(node, dropped.base());
        } else if (record instanceof StoreRecord.SnapshotInstalled installed) {
            requireSnapshot(node, installed.base().last());
            requireInitialMembers(node, installed.base());
            positions[node.number()].leadsTo = 0;
        }
    }

    /** Compacted entries must be committed and in a durable snapshot. */
    private void requireSnapshot(SimNode node, EntryId base) {
        if (!base.equals(at(base.index()))) {
            throw Invariant.SNAPSHOT_FIRST.violatedBy(node.name() + " moved the base of its log to " + base
                    + ", but the committed entry at that index is " + at(base.index()) + ".");
        }
        if (node.disk().saved() < base.index()) {
            throw Invariant.SNAPSHOT_FIRST.violatedBy(node.name() + " moved the base of its log to " + base
                    + ", but its newest durable snapshot ends at " + node.disk().saved() + ".");
        }
    }

    /** Compaction must preserve the initial members. */
    private void requireInitialMembers(SimNode node, StoreRecord.Base base) {
        if (first != null && !base.founded().equals(first.members())) {
            throw Invariant.FOUNDED_ONCE.violatedBy(
                    node.name() + " wrote a log base at " + base.last() + " with the initial members " + base.founded()
                            + ", but the first bootstrap record is " + EventFormatter.of(first) + ".");
        }
    }

    private @Nullable EntryId at(long index) {
        return index >= 1 && index <= committed.size() ? committed.get((int) index - 1) : null;
    }

    private void appends(SimNode node, EntriesAppended appended) {
        ReplicatedLog log = log(node);
        long first = appended.first().index();
        Position position = positions[node.number()];
        if (log.leading() && first <= position.leadsTo) {
            throw Invariant.LEADER_APPEND_ONLY.violatedBy(node.name() + " leads term " + log.fence()
                    + " with a log up to index " + position.leadsTo + ", but overwrote part of it with "
                    + EventFormatter.of(appended.entries())
                    + ".");
        }
        EntryId previous = log.id(first - 1);
        for (Entry entry : appended.entries()) {
            written(node, entry, previous);
            previous = entry.id();
        }
        position.leadsTo = log.leading() ? previous.index() : 0;
    }

    private void written(SimNode node, Entry entry, EntryId previous) {
        Created before = created.get(entry.id());
        if (before == null) {
            if (!node.name().equals(elections.leader(entry.term()))) {
                throw Invariant.ENTRIES_BY_LEADER.violatedBy(node.name() + " created entry " + EventFormatter.of(entry)
                        + ", but term " + entry.term() + " was won by " + elections.leader(entry.term()) + ".");
            }
            created.put(entry.id(), new Created(entry, previous));
        } else if (!before.previous().equals(previous) || !before.entry().equals(entry)) {
            throw Invariant.LOG_MATCHING.violatedBy(node.name() + " wrote " + EventFormatter.of(entry) + " after "
                    + previous + ", but it was created as " + EventFormatter.of(before.entry()) + " after "
                    + before.previous() + ".");
        }
    }

    void durable(SimNode node, List<StoreRecord> records) {
        durable(node, disk(node), records);
    }

    private void durable(SimNode node, List<EntryId> disk, List<StoreRecord> records) {
        for (StoreRecord record : records) {
            if (record instanceof EntriesAppended appended) {
                int kept = (int) appended.first().index() - 1;
                if (kept < disk.size()) {
                    disk.subList(kept, disk.size()).clear();
                }
                appended.entries().forEach(entry -> disk.add(entry.id()));
            } else if (record instanceof StoreRecord.SnapshotInstalled installed) {
                install(disk, installed);
            } else if (record instanceof StoreRecord.Founded found) {
                founded[node.number()] = true;
                requireOneGroup(node, found);
            }
        }
    }

    /** A snapshot counts as a copy of all committed entries up to its last index. */
    private void install(List<EntryId> disk, StoreRecord.SnapshotInstalled installed) {
        int base = (int) installed.base().last().index();
        EntryId kept = installed.kept();
        int end = kept == null ? base : (int) kept.index();
        List<EntryId> suffix = kept == null ? List.of() : List.copyOf(disk.subList(base, end));
        disk.clear();
        disk.addAll(committed.subList(0, base));
        disk.addAll(suffix);
    }

    private void requireOneGroup(SimNode node, StoreRecord.Founded found) {
        if (first == null) {
            configurations.founded(found.members());
        }
        StoreRecord.Founded known = first == null ? found : first;
        first = known;
        // A node that joins later learns the same initial members from whichever node it asks.
        if (!known.equals(found)) {
            throw Invariant.FOUNDED_ONCE.violatedBy(node.name() + " wrote " + EventFormatter.of(found)
                    + ", but another node wrote " + EventFormatter.of(known) + ".");
        }
    }

    /** Checks that a message or journal belongs to this group. */
    void requireOwn(SimNode node, @Nullable UUID group, Object what) {
        if (group != null && first != null && !group.equals(first.group())) {
            throw Invariant.OWN_GROUP.violatedBy(
                    node.label() + " accepted " + EventFormatter.of(what) + ", which belongs to group " + group + ".");
        }
    }

    /** The old disk's entries still count as written, because its incarnation no longer votes. */
    void wiped(SimNode node) {
        positions[node.number()].instance = null;
        positions[node.number()].sentTerm = 0;
    }

    void recovered(SimNode node, Recovered recovered) {
        List<EntryId> disk = disk(node);
        if (node.lost()) {
            return;
        }
        EntryId last = recovered.last();
        EntryId synced = disk.isEmpty() ? EntryId.NONE : disk.get(disk.size() - 1);
        if (!last.equals(synced)) {
            throw Invariant.NEVER_FORGETS.violatedBy("The disk of " + node.name() + " ends at " + synced
                    + ", but its recovered journal ends at " + last + ".");
        }
    }

    // ---- messages

    void says(SimNode node, LogRpc message) {
        Position position = positions[node.number()];
        if (message.term() < position.sentTerm) {
            throw Invariant.TERM_NEVER_FALLS.violatedBy("The Log of " + node.name() + " sent "
                    + EventFormatter.of(message) + " after sending a message in term " + position.sentTerm + ".");
        }
        position.sentTerm = message.term();
        elections.requireDurable(node, message.term(), message);
        if (message instanceof LogRpc.Matched reply) {
            acknowledges(node, reply);
        }
    }

    private void acknowledges(SimNode node, LogRpc.Matched reply) {
        if (reply.term() < elections.fence(node)) {
            throw Invariant.FENCE.violatedBy(node.name() + " voted in term " + elections.fence(node)
                    + ", but then sent the acknowledgement " + EventFormatter.of(reply) + ".");
        }
        List<EntryId> disk = disk(node);
        boolean prefix = reply.matched() < log(node).base().index();
        EntryId expected = prefix ? at(reply.matched()) : log(node).id(reply.matched());
        boolean there = reply.matched() == 0
                || (disk.size() >= reply.matched()
                        && disk.get((int) reply.matched() - 1).equals(expected));
        if (!there) {
            throw Invariant.ACKNOWLEDGED_IS_DURABLE.violatedBy(node.name() + " acknowledged entries up to " + expected
                    + ", but its disk ends at " + (disk.isEmpty() ? EntryId.NONE : disk.get(disk.size() - 1)) + ".");
        }
    }

    // ---- commitment

    void leads(SimNode node, EntryId end) {
        ReplicatedLog log = log(node);
        positions[node.number()].leadsTo = end.index();
        if (committed.isEmpty()) {
            return;
        }
        EntryId last = committed.get(committed.size() - 1);
        boolean lacks = end.index() < last.index()
                || (last.index() >= log.base().index() && !log.id(last.index()).equals(last));
        if (log.fence() > last.term() && lacks) {
            throw Invariant.LEADER_COMPLETENESS.violatedBy(node.name() + " leads term " + log.fence()
                    + " with a log that ended at " + end + " and lacks " + last + ", which is committed.");
        }
    }

    void committed(SimNode node, List<Entry> entries) {
        for (Entry entry : entries) {
            long index = entry.index();
            if (index <= committed.size()) {
                EntryId known = committed.get((int) index - 1);
                if (!known.equals(entry.id())) {
                    throw Invariant.STATE_MACHINE_SAFETY.violatedBy(node.name() + " applied " + EventFormatter.of(entry)
                            + ", but " + known + " is committed at that index.");
                }
            } else if (index == committed.size() + 1) {
                committed.add(entry.id());
            } else {
                throw Invariant.STATE_MACHINE_SAFETY.violatedBy(node.name() + " applied " + EventFormatter.of(entry)
                        + ", but only " + committed.size() + " entries are committed.");
            }
        }
        long last = entries.get(entries.size() - 1).index();
        // The node's own configuration is the likely one, and cheaper to try than all.
        if (last > (safe.isEmpty() ? 0 : safe.lastKey())
                && onDisks(last, committed.get((int) last - 1), configurations.of(node))) {
            safe.put(last, configurations.of(node));
            return;
        }
        requireDurable(last, node.name() + " treats it as committed");
    }

    /**
     * Checks that a committed entry is on a quorum of disks in some node's configuration. This stays true, because a
     * lost disk still counts as written.
     */
    void requireDurable(long index, String why) {
        EntryId entry = at(index);
        // A safe entry makes all earlier entries safe, whichever configuration committed them.
        Map.Entry<Long, Members> counted = safe.ceilingEntry(index);
        if (counted != null && entry != null && onDisks(index, entry, counted.getValue())) {
            return;
        }
        for (Members members : configurations.known()) {
            if (entry != null && onDisks(index, entry, members)) {
                safe.put(index, members);
                return;
            }
        }
        throw Invariant.COMMITTED_IS_DURABLE.violatedBy("Index " + index + " (" + entry
                + ") is not on the disks of a majority in any configuration (" + configurations.known() + "), but "
                + why
                + ".");
    }

    /** A leader must count replicas in its own current configuration. */
    private void requireCounted(SimNode node, long index) {
        EntryId entry = log(node).id(index);
        if (configurations.countedBy(node).stream().noneMatch(members -> onDisks(index, entry, members))) {
            throw Invariant.COMMITTED_IS_DURABLE.violatedBy(node.name() + " committed " + entry
                    + ", which is not on the disks of a majority of " + configurations.countedBy(node) + ".");
        }
    }

    private boolean onDisks(long index, EntryId entry, Members members) {
        return ConfigurationTracker.survives(members, peer -> {
            List<EntryId> disk = disks.get(peer);
            return disk != null
                    && disk.size() >= index
                    && disk.get((int) index - 1).equals(entry);
        });
    }

    /** A node without an incarnation has written nothing. */
    private List<EntryId> disk(SimNode node) {
        Peer self = node.self();
        return self == null ? new ArrayList<>() : disks.computeIfAbsent(self, peer -> new ArrayList<>());
    }

    void stepped(SimNode node) {
        ReplicatedLog log = node.log();
        if (log == null) {
            return;
        }
        Position position = positions[node.number()];
        if (position.instance != log) {
            position.instance = log;
            position.commit = 0;
            position.applied = 0;
            position.begin = Objects.requireNonNull(node.machine()).applied().index();
        }
        if (log.commit() < position.commit) {
            throw Invariant.COMMIT_NEVER_FALLS.violatedBy(
                    node.name() + " lowered its commit index from " + position.commit + " to " + log.commit() + ".");
        }
        if (log.leading() && log.commit() > position.commit) {
            if (log.id(log.commit()).term() != log.fence()) {
                throw Invariant.COMMITS_OWN_TERM.violatedBy(node.name() + " leads term " + log.fence()
                        + " and committed " + log.id(log.commit()) + " by counting replicas.");
            }
            requireCounted(node, log.commit());
        }
        long applied = Objects.requireNonNull(node.machine()).applied().index();
        // A Machine that starts from a snapshot is ahead of the commit index until its Log learns of the snapshot.
        if (applied < position.applied || applied > Math.max(log.commit(), position.begin)) {
            throw Invariant.APPLIED_NEVER_FALLS.violatedBy(node.name() + " has applied index " + applied
                    + " (previously " + position.applied + ") and commit index " + log.commit() + ".");
        }
        position.commit = log.commit();
        position.applied = applied;
    }

    private static ReplicatedLog log(SimNode node) {
        return Objects.requireNonNull(node.log(), "Only a running replica can send or write.");
    }
}
