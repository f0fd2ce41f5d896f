package io.murmuration.core.model;

import io.murmuration.core.model.StoreRecord.BallotCast;
import io.murmuration.core.model.StoreRecord.Base;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.StoreRecord.Founded;
import io.murmuration.core.model.StoreRecord.PrefixDropped;
import io.murmuration.core.model.StoreRecord.Prepared;
import io.murmuration.core.model.StoreRecord.SnapshotInstalled;
import io.murmuration.core.model.storage.NotedResults;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a replica's state from its journal records, in order. If the records are inconsistent, the journal is
 * corrupt and replay fails; it never guesses or truncates. Not thread-safe.
 */
public final class Replay {
    /** How much of its committed log a starting replica keeps in the heap. It reads the rest back when needed. */
    public static final long STARTUP_BYTES = 16 << 10;

    private final long keptBytes;
    private final long keptFrom;
    private @Nullable UUID incarnation;
    private @Nullable UUID group;
    private Ballot ballot = Ballot.NONE;
    private EntryId base = EntryId.NONE;
    private Members initialMembers = Members.NONE;
    private Members baseMembers = Members.NONE;
    /** Contiguous, but there may be a gap between the base and the first entry: see {@link #detached}. */
    private final ReplayedEntries entries = new ReplayedEntries();
    /** Entries up to this index were kept after a snapshot but are not in the journal. A later base must cover them. */
    private long missingUpTo;

    private long commit;
    private Lineage lineage = Lineage.EMPTY;
    private StoreRecord.PinNoted pin = StoreRecord.PinNoted.NONE;
    private @Nullable Halt halt;
    private StoreRecord.@Nullable Erased erased;
    private @Nullable RestorePoint restored;
    private final List<StoreRecord.ResultsNoted> results = new ArrayList<>();
    private final Map<Long, StoreRecord.StateNoted> statesByShape = new TreeMap<>();
    private long divergedAt;

    /** Creates a replay that keeps all entries. */
    public Replay() {
        this(Long.MAX_VALUE);
    }

    /** Creates a replay that keeps this much of the committed entries, and a {@link LogOutline} of the older ones. */
    public Replay(long keptBytes) {
        this(keptBytes, Long.MAX_VALUE);
    }

    private Replay(long keptBytes, long keptFrom) {
        this.keptBytes = keptBytes;
        this.keptFrom = keptFrom;
    }

    /** Creates a replay that keeps the entries from this index on, and those that are not committed. */
    public static Replay keepingFrom(long index) {
        return new Replay(0, index);
    }

    /**
     * Processes the next journal record.
     *
     * @param record the record
     * @throws InvariantViolation if it is inconsistent with earlier records
     */
    public void add(StoreRecord record) {
        entries.countRecord();
        if (record instanceof EntriesAppended appended) {
            append(appended.entries());
        } else if (record instanceof BallotCast cast) {
            ballot = ballot.laterOf(cast.ballot());
        } else if (record instanceof Prepared prepared) {
            incarnation = same("incarnation", incarnation, prepared.incarnation());
        } else if (record instanceof Founded founded) {
            group = same("group", group, founded.group());
            initialMembers = founded.members();
            baseMembers = base.equals(EntryId.NONE) ? founded.members() : baseMembers;
        } else if (record instanceof PrefixDropped dropped) {
            rebase(dropped.base());
            dropPrefix();
        } else if (record instanceof SnapshotInstalled installed) {
            rebase(installed.base());
            keep(installed.kept());
            divergedAt = 0;
        } else if (record instanceof StoreRecord.CommitNoted noted) {
            commit = Math.max(commit, noted.index());
            if (keptBytes < Long.MAX_VALUE) {
                entries.evict(Math.min(commit, keptFrom - 1), keptBytes);
            }
        } else if (record instanceof StoreRecord.ResultsNoted noted) {
            results.add(noted);
        } else if (record instanceof StoreRecord.StateNoted noted && noted.isOfDivergence()) {
            divergedAt = noted.hash();
        } else if (record instanceof StoreRecord.StateNoted noted) {
            statesByShape.put(noted.shape(), noted);
        } else if (record instanceof StoreRecord.LineageNoted noted) {
            lineage = noted.lineage();
        } else if (record instanceof StoreRecord.PinNoted noted) {
            pin = noted;
        } else if (record instanceof StoreRecord.HaltSet set) {
            halt = set.halt();
        } else if (record instanceof StoreRecord.Restored backup) {
            restored = backup.point();
        } else if (record instanceof StoreRecord.Erased tombstone) {
            erase(tombstone);
        }
    }

    /**
     * Returns the result after the last record.
     *
     * @return the state from which the replica starts
     * @throws InvariantViolation if entries or a required ballot are missing
     */
    public Recovered result() {
        require(
                entries.isEmpty() || first() == base.index() + 1,
                () -> "The journal begins at index " + first()
                        + ", but has no base record for the earlier entries: records are missing.");
        require(
                missingUpTo <= base.index(),
                () -> "The journal kept entries up to " + missingUpTo + " after a snapshot, but does not hold"
                        + " what follows " + base + ": records are missing.");
        EntryId end = end();
        // Fence rule F1: the ballot of a term is durable before any entry of that term.
        require(
                end.term() <= ballot.term(),
                () -> "The journal ends at " + end + ", but holds no ballot above term " + ballot.term()
                        + ": records are missing.");
        require(
                commit <= end.index(),
                () -> "The journal ends at " + end + ", but is committed up to " + commit + ": records are missing.");
        NotedResults noted = new NotedResults(
                results.stream().filter(range -> range.last() > base.index()).toList(),
                statesByShape.values().stream()
                        .filter(state -> state.index() > base.index())
                        .toList(),
                divergedAt);
        ReplicaMetadata metadata = new ReplicaMetadata(commit, lineage, halt, erased, restored, noted, pin);
        return new Recovered(
                incarnation,
                group,
                ballot,
                base,
                initialMembers,
                baseMembers,
                entries.held(),
                metadata,
                entries.outline());
    }

    private void erase(StoreRecord.Erased tombstone) {
        incarnation = null;
        group = null;
        ballot = Ballot.NONE;
        base = EntryId.NONE;
        initialMembers = Members.NONE;
        baseMembers = Members.NONE;
        entries.clear();
        missingUpTo = 0;
        commit = 0;
        lineage = Lineage.EMPTY;
        pin = StoreRecord.PinNoted.NONE;
        halt = null;
        erased = tombstone;
        restored = null;
        results.clear();
        statesByShape.clear();
        divergedAt = 0;
    }

    /** Replaces the log from the first of these entries on. This is how the journal records a truncation. */
    private void append(List<Entry> appended) {
        long from = appended.get(0).index();
        require(
                from > base.index(),
                () -> "The journal replaces index " + from + ", which lies in the prefix that ends at " + base + ".");
        require(from > commit, () -> "The journal replaces index " + from + ", but is committed up to " + commit + ".");
        boolean detached = detached() && (entries.isEmpty() || from <= first());
        require(
                detached || from <= end().index() + 1,
                () -> "The journal continues at index " + from + " after " + end() + ": entries are missing.");
        missingUpTo = Math.min(missingUpTo, from - 1);
        entries.truncate(from);
        for (Entry entry : appended) {
            EntryId previous = end();
            boolean begins = detached && entries.isEmpty();
            if ((!begins && entry.index() != previous.index() + 1) || entry.term() < previous.term()) {
                throw new InvariantViolation("The journal holds entry " + entry.id() + " after " + previous + ".");
            }
            entries.add(entry);
        }
    }

    private void rebase(Base next) {
        require(
                next.last().index() >= base.index(),
                () -> "The base of the journal moves backwards from " + base + " to " + next.last() + ".");
        incarnation = same("incarnation", incarnation, next.incarnation());
        group = same("group", group, next.group());
        ballot = ballot.laterOf(next.ballot());
        base = next.last();
        initialMembers = next.founded();
        baseMembers = next.members();
    }

    private void dropPrefix() {
        if (entries.isEmpty() || detached()) {
            return;
        }
        require(
                end().index() >= base.index(),
                () -> "The journal drops the prefix up to " + base + ", but its entries range from " + first() + " to "
                        + end() + ".");
        require(
                first() > base.index() || entries.id(base.index()).equals(base),
                () -> "The journal drops the prefix up to " + base + ", but holds another entry there.");
        entries.dropTo(base.index());
    }

    /** Keeps the entries that were kept when the snapshot was installed. Replay does not decide that again. */
    private void keep(@Nullable EntryId kept) {
        if (kept == null) {
            entries.clear();
            return;
        }
        require(
                kept.index() > base.index(),
                () -> "The journal keeps entries up to " + kept + " after a snapshot at " + base + ".");
        if (entries.isEmpty() || first() > kept.index() || end().index() < kept.index()) {
            entries.clear();
            missingUpTo = kept.index();
            return;
        }
        EntryId held = entries.id(kept.index());
        require(
                held.equals(kept),
                () -> "The journal keeps " + kept + " after a snapshot, but holds " + held + " there.");
        entries.truncate(kept.index() + 1);
        entries.dropTo(base.index());
    }

    /**
     * Whether the entries are not attached to the base. Those in between may have been deleted because a later base
     * covers them, and the journal must then hold that base too.
     */
    private boolean detached() {
        return entries.isEmpty() || first() > base.index() + 1;
    }

    private long first() {
        return entries.first();
    }

    private EntryId end() {
        return entries.isEmpty() ? base : entries.last();
    }

    private static UUID same(String what, @Nullable UUID known, UUID found) {
        require(
                known == null || known.equals(found),
                () -> "The journal names the " + what + " " + found + ", but earlier records name " + known
                        + ": two journals are mixed.");
        return found;
    }

    private static void require(boolean holds, Supplier<String> otherwise) {
        if (!holds) {
            throw new InvariantViolation(otherwise.get());
        }
    }
}
