package io.murmuration.testkit.sim.disk;

import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.driver.Erasure;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.JournalPrefix;
import io.murmuration.core.model.storage.JournalRange;
import io.murmuration.core.model.storage.LastBallot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a replica's journal and snapshot store. The journal has a synced prefix, followed by records that a crash
 * may lose. Snapshots are always durable. Not thread-safe.
 *
 * <p>Like the real Store, it adds the term and vote to each base record, acknowledges a write only after an fsync that
 * began after it, and deletes the records that a durable base makes obsolete. Record counts include deleted records.
 */
public final class SimDisk {
    private final List<StoreRecord> records = new ArrayList<>();
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final ArrayDeque<Obsolete> obsolete = new ArrayDeque<>();
    private final TreeMap<Long, Blocks> snapshots = new TreeMap<>();
    private final SimTableDisk tables = new SimTableDisk(this);
    private JournalPrefix prefix = new JournalPrefix();
    private int deleted;
    private long saved;
    private long savesBegun;
    private long savesEnded;
    private int synced;
    private int syncing;
    private boolean busy;
    private boolean damaged;
    private boolean full;
    private boolean refusesSnapshots;
    private @Nullable LastBallot ballot;

    /**
     * A write that is not durable yet.
     *
     * @param owner the actor that sent it
     * @param end the record count after this write
     */
    public record Waiting(StoreMessage.Owner owner, long sequence, long instance, int end) {}

    /** Once {@code durable} records are synced, the first {@code upTo} may be deleted. */
    private record Obsolete(int durable, int upTo) {}

    public void write(StoreMessage.Write write, long instance) {
        LastBallot lastBallot = ballot;
        if (lastBallot == null) {
            throw new AssertionError("The Store received a write before it recovered its journal.");
        }
        write.records().forEach(next -> add(lastBallot.next(next)));
        waiting.add(new Waiting(write.owner(), write.sequence(), instance, count()));
    }

    /**
     * Starts an fsync of everything written so far. Returns false if one is in flight, nothing is unsynced, or the
     * journal has not been recovered since the last crash.
     */
    public boolean startSync() {
        if (busy || synced == count() || ballot == null) {
            return false;
        }
        busy = true;
        syncing = count();
        return true;
    }

    private void add(StoreRecord record) {
        records.add(record);
        remember(count(), record);
    }

    private void remember(int number, StoreRecord record) {
        int upTo = (int) prefix.next(number, record);
        if (upTo > 0) {
            obsolete.add(new Obsolete(number, upTo));
        }
    }

    private int count() {
        return deleted + records.size();
    }

    /** Deletes the records that durable bases have made obsolete. A Store may do this at any later time, or never. */
    public void deleteObsolete() {
        while (!obsolete.isEmpty() && obsolete.peek().durable() <= synced) {
            int upTo = obsolete.remove().upTo();
            if (upTo > deleted) {
                records.subList(0, upTo - deleted).clear();
                deleted = upTo;
            }
        }
    }

    /** Makes the newest snapshot unreadable. */
    public void damageSnapshot() {
        snapshots.pollLastEntry();
    }

    /** Whether the log's base needs a snapshot that is no longer readable, or a table of entities is corrupt. */
    public boolean withoutState() {
        long base = 0;
        for (StoreRecord record : records) {
            if (record instanceof StoreRecord.PrefixDropped dropped) {
                base = dropped.base().last().index();
            } else if (record instanceof StoreRecord.SnapshotInstalled installed) {
                base = installed.base().last().index();
            }
        }
        return tables.isDamaged()
                || (base > 0 && snapshots.tailMap(base, true).values().stream().noneMatch(tables::isIntact));
    }

    /** The newest snapshot that can be read with all its entities, or null. */
    public @Nullable Blocks newestSnapshot() {
        return snapshots.descendingMap().values().stream()
                .filter(tables::isIntact)
                .findFirst()
                .orElse(null);
    }

    /** Returns the number for {@link #saveInOrder}. */
    public long beginSave() {
        return ++savesBegun;
    }

    /** The save of a stopped replica may end late, but not after a later save or an erasure. */
    public void saveInOrder(long number, long index, Blocks bytes) {
        if (number > savesEnded) {
            savesEnded = number;
            save(index, bytes);
        }
    }

    public SimTableDisk tables() {
        return tables;
    }

    public void save(long index, Blocks bytes) {
        snapshots.put(index, bytes);
        saved = Math.max(saved, index);
    }

    /** The highest index of any snapshot that has been durable on this disk. */
    public long saved() {
        return saved;
    }

    /** The readable snapshots, by index. */
    public NavigableMap<Long, Blocks> snapshots() {
        return snapshots;
    }

    /** Completes the fsync and returns the writes that became durable. */
    public List<Waiting> synced() {
        busy = false;
        synced = syncing;
        List<Waiting> done = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.peek().end() <= synced) {
            done.add(waiting.remove());
        }
        return done;
    }

    /** Simulates a crash that keeps the first {@code kept} unsynced records. */
    public void crash(int kept) {
        while (count() > synced + kept) {
            records.remove(records.size() - 1);
        }
        waiting.clear();
        tables.crash();
        busy = false;
        ballot = null;
    }

    /** Erases the disk. */
    public void wipe() {
        records.clear();
        snapshots.clear();
        tables.replace(Map.of());
        saved = 0;
        deleted = 0;
        synced = 0;
        crash(0);
        damaged = false;
    }

    /** Corrupts a durable record. */
    public void damage() {
        damaged = true;
    }

    public boolean damaged() {
        return damaged;
    }

    public void full(boolean now) {
        full = now;
    }

    /** Makes every later snapshot of a plain state fail, while the journal still works. */
    public void refuseSnapshots() {
        refusesSnapshots = true;
    }

    public boolean refusesSnapshots() {
        return refusesSnapshots;
    }

    public boolean full() {
        return full;
    }

    /** How many records a crash may lose. */
    public int unsynced() {
        return count() - synced;
    }

    /** Whether the fsync in flight includes records of this journal. */
    public boolean syncing() {
        return busy;
    }

    /** Whether every write is durable. */
    public boolean idle() {
        return waiting.isEmpty() && !busy;
    }

    /**
     * Reads the journal. It first syncs all surviving records, because the previous process may have left them only in
     * the page cache.
     */
    public Recovered recover(long keptBytes) {
        if (busy) {
            throw new AssertionError("Cannot recover a journal while another Store is writing to it.");
        }
        synced = count();
        prefix = new JournalPrefix();
        obsolete.clear();
        for (int at = 0; at < records.size(); at++) {
            remember(deleted + at + 1, records.get(at));
        }
        Recovered recovered = replay(new Replay(keptBytes));
        ballot = new LastBallot(recovered.ballot());
        return recovered;
    }

    public @Nullable JournalRange locate(StoreMessage.Read read) {
        return prefix.locate(read.first(), read.last(), read.bytesMax());
    }

    /** Those records of a range that are durable and not deleted. */
    public List<StoreRecord> read(JournalRange range) {
        int from = (int) Math.max(deleted, range.fromSequence() - 1);
        int to = (int) Math.min(synced, range.toSequence());
        return from < to ? records.subList(from - deleted, to - deleted) : List.of();
    }

    /** The entry that was last written at an index. */
    public Entry entry(long index) {
        for (int at = records.size() - 1; at >= 0; at--) {
            if (records.get(at) instanceof StoreRecord.EntriesAppended batch
                    && batch.first().index() <= index) {
                return batch.entries().get((int) (index - batch.first().index()));
            }
        }
        throw new AssertionError("The journal has no entry at index " + index + ".");
    }

    /** Passes every record to the erasure, which then decides. */
    public Erasure.Plan plan(Erasure erasure, Erasure.Reason reason) {
        for (int at = 0; at < records.size(); at++) {
            erasure.read(records.get(at), deleted + at + 1L);
        }
        return erasure.plan(reason, count());
    }

    /** Writes and syncs a record while no Store runs. */
    public void append(StoreRecord record) {
        records.add(record);
        synced = count();
    }

    /** Deletes the snapshots, the tables, and the records up to this number. */
    public void erase(int upTo) {
        snapshots.clear();
        tables.replace(Map.of());
        savesEnded = savesBegun;
        saved = 0;
        synced = count();
        if (upTo > deleted) {
            records.subList(0, upTo - deleted).clear();
            deleted = upTo;
        }
    }

    /** Whether the journal stores a replica, as the production probe decides it. */
    public boolean hasReplica() {
        return records.stream().limit(Erasure.PROBED_RECORDS).anyMatch(Erasure::showsReplica);
    }

    /** What an offline tool reads. */
    public Recovered journal() {
        return replay(new Replay());
    }

    private Recovered replay(Replay replay) {
        records.forEach(replay::add);
        return replay.result();
    }

    /** How many records were deleted. */
    public int deleted() {
        return deleted;
    }

    /** How many records are durable. */
    public int durable() {
        return synced;
    }

    /** The durable records that are not deleted, skipping the first {@code after} records. */
    public List<StoreRecord> durable(int after) {
        return records.subList(Math.max(0, after - deleted), synced - deleted);
    }

    /** A backup of the durable contents. */
    public record Copy(
            List<StoreRecord> records,
            int deleted,
            NavigableMap<Long, Blocks> snapshots,
            long saved,
            Map<String, SimTableDisk.Source> sources) {}

    public Copy copy() {
        return new Copy(List.copyOf(durable(0)), deleted, new TreeMap<>(snapshots), saved, tables.copy());
    }

    /** Replaces the contents while the node is down. */
    public void restore(Copy copy) {
        wipe();
        records.addAll(copy.records());
        snapshots.putAll(copy.snapshots());
        tables.replace(copy.sources());
        deleted = copy.deleted();
        saved = copy.saved();
        synced = count();
    }

    public PurgeStep.@Nullable Ended resultOf(PurgeStep step) {
        return step.resultIn(prefix, count(), deleted);
    }

    /** The space that the entries, snapshots and tables take. */
    public long usedBytes() {
        long bytes = tables.usedBytes()
                + snapshots.values().stream().mapToLong(Blocks::size).sum();
        for (StoreRecord record : records) {
            bytes += record instanceof StoreRecord.EntriesAppended batch ? Entry.size(batch.entries()) : 0;
        }
        return bytes;
    }
}
