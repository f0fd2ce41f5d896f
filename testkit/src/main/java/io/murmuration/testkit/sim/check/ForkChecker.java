package io.murmuration.testkit.sim.check;

import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.EventFormatter;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimObserver;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants that still hold during an {@code OperatorIncident}. Index and term no longer identify an entry
 * then, so it keeps a tree of all entries written since the incident began. Not thread-safe.
 */
public final class ForkChecker implements SimObserver {

    private final UUID group;
    private final long start;

    /** Each entry's predecessor, or null if that predates the incident or the writer had compacted it. */
    private final Map<Entry, @Nullable Entry> parents = new HashMap<>();

    private final Set<Long> termsLed = new HashSet<>();
    private final Map<String, Map<Long, Entry>> applied = new HashMap<>();

    /** By node: the last entry that its current disk records as committed. */
    private final Map<String, Entry> noted = new HashMap<>();

    private @Nullable Entry committed;
    private boolean forked;
    private boolean deletionCommitted;

    /** @param start the index up to which all replicas have applied the same entries */
    public ForkChecker(UUID group, long start) {
        this.group = group;
        this.start = start;
    }

    @Override
    public boolean hasForked() {
        return forked;
    }

    @Override
    public void wiped(SimNode node) {
        applied.remove(node.name());
        noted.remove(node.name());
    }

    /** A later commit record says nothing about entries that only the previous process knew to be committed. */
    @Override
    public void recovered(SimNode node, Recovered recovered) {
        appliedBy(node).keySet().removeIf(index -> index > recovered.commit());
    }

    @Override
    public void leads(SimNode node, EntryId last) {
        ReplicatedLog log = node.log();
        if (log == null || !group.equals(node.groupId())) {
            return;
        }
        boolean lacks = committed != null && (last.index() < committed.index() || differs(node, log, committed));
        forked |= !termsLed.add(log.fence()) || lacks;
    }

    @Override
    public void won(SimNode node, long term) {
        forked |= group.equals(node.groupId()) && !termsLed.add(-term);
    }

    private static boolean differs(SimNode node, ReplicatedLog log, Entry entry) {
        return entry.index() > log.base().index() && !node.entry(entry.index()).equals(entry);
    }

    @Override
    public void writes(SimNode node, StoreRecord record) {
        ReplicatedLog log = node.log();
        if (log == null || !group.equals(node.groupId()) || !(record instanceof StoreRecord.EntriesAppended batch)) {
            return;
        }
        long before = batch.first().index() - 1;
        Entry parent = before > log.base().index() ? node.entry(before) : lastApplied(node, before);
        for (Entry entry : batch.entries()) {
            Entry known = parents.get(entry);
            if (known != null && parent != null && !known.equals(parent)) {
                throw Invariant.LOG_MATCHING.violatedBy(node.name() + " wrote " + EventFormatter.of(entry) + " after "
                        + EventFormatter.of(parent) + ", but it was created after " + EventFormatter.of(known) + ".");
            }
            parents.put(entry, known != null ? known : parent);
            parent = entry;
        }
    }

    /** After a snapshot is installed, previously applied entries do not identify the log's base. */
    private @Nullable Entry lastApplied(SimNode node, long index) {
        Entry entry = appliedBy(node).get(index);
        return entry != null
                        && entry.id().equals(Objects.requireNonNull(node.log()).base())
                        && !forked
                ? entry
                : null;
    }

    @Override
    public void committed(SimNode node, List<Entry> entries) {
        if (!group.equals(node.groupId())) {
            return;
        }
        for (Entry entry : entries) {
            appliedBy(node).put(entry.index(), entry);
            if (entry.index() <= start) {
                continue;
            }
            Entry floor = noted.get(node.name());
            if (floor != null && conflict(floor, entry)) {
                throw Invariant.COMMIT_SURVIVES.violatedBy(node.name() + " applied " + EventFormatter.of(entry)
                        + ", which does not follow " + EventFormatter.of(floor) + ", stored as committed on its disk.");
            }
            forked |= committed != null && conflict(committed, entry);
            committed = committed == null || entry.index() > committed.index() ? entry : committed;
        }
    }

    @Override
    public void stepped(SimNode node) {
        ReplicatedLog log = node.log();
        if (log != null && log.leading() && log.members().inForce().deleted()) {
            deletionCommitted |= log.commit() == log.last().index() || isDeletedAt(node, log, log.commit());
        }
    }

    private static boolean isDeletedAt(SimNode node, ReplicatedLog log, long commit) {
        for (long index = commit; index > log.base().index(); index--) {
            if (node.entry(index).payload() instanceof Payload.MembersSet set) {
                return set.members().deleted();
            }
        }
        return false;
    }

    @Override
    public void durable(SimNode node, List<StoreRecord> records) {
        for (StoreRecord record : records) {
            if (record instanceof StoreRecord.CommitNoted note) {
                Entry entry = appliedBy(node).get(note.index());
                if (entry != null) {
                    noted.put(node.name(), entry);
                }
            }
        }
    }

    @Override
    public void halts(SimNode node, Halt halt) {
        boolean justified = halt instanceof Halt.Fork ? forked : !group.equals(node.groupId());
        if (!justified) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(node.name() + " halted: " + halt);
        }
    }

    @Override
    public void deleted(SimNode node) {
        if (!deletionCommitted) {
            throw Invariant.NO_FALSE_ALARM.violatedBy(node.name() + " was erased before the deletion was committed.");
        }
    }

    public boolean isDeleted() {
        return deletionCommitted;
    }

    /** Whether two entries are known to belong to different histories. */
    private boolean conflict(Entry one, Entry other) {
        Entry earlier = one.index() < other.index() ? one : other;
        Entry later = one.index() < other.index() ? other : one;
        while (later != null && later.index() > earlier.index()) {
            later = parents.get(later);
        }
        return later != null && !later.equals(earlier);
    }

    private Map<Long, Entry> appliedBy(SimNode node) {
        return applied.computeIfAbsent(node.name(), any -> new HashMap<>());
    }
}
