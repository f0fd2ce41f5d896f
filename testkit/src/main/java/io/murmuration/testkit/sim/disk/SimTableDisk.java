package io.murmuration.testkit.sim.disk;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.machine.internal.KeyTree;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the table directory of a replica: the checkpoints and restored files that survive a crash. The tables that
 * are open belong to a {@link SimTableFiles}. Not thread-safe.
 */
public final class SimTableDisk {
    /** In election timeouts: longer than a replica waits for a transfer that the other node has abandoned. */
    public static final int RELEASE_TIMEOUTS = 150;

    private final SimDisk disk;
    private final TreeMap<String, Source> sources = new TreeMap<>();

    /** Never reset, so that a name does not recur after a wipe. */
    private long created;

    /** The files of the replica's latest run. */
    private @Nullable SimTableFiles current;

    private @Nullable Source deletedLast;
    private boolean everDamaged;
    private boolean refilling;
    private boolean flawsAreTotal;
    private boolean inspecting;
    private boolean full;
    private byte[] flawedKey = {};

    /** How many purges have begun. */
    public long purges;

    /** How stored rows are corrupt. */
    enum Flaw {
        NONE,
        ONE_ROW,
        SOME_ROWS,
        ALL_ROWS,
        MISSING,
        /** It can be read, so only production code can notice. */
        WRONG_CONTENT
    }

    /** A checkpoint has rows, and a restored file has bytes. */
    record Source(KeyTree<byte[]> rows, Blocks bytes, Flaw flaw, long replaced) {
        /** {@code replaced} is the number of purges that had begun when its oldest dead row was replaced. */
        Source(KeyTree<byte[]> rows, Blocks bytes, Flaw flaw) {
            this(rows, bytes, flaw, Long.MAX_VALUE);
        }

        static Source ofRows(KeyTree<byte[]> rows, Flaw flaw) {
            return new Source(rows, Blocks.of(new byte[0]), flaw);
        }

        Source with(Flaw other) {
            return new Source(rows, bytes, other, replaced);
        }

        /** The log index that a checkpoint stores in a row, or 0. */
        long index() {
            KeyTree.Node<byte[]> row = rows.find(new byte[] {(byte) 0xFF});
            return row == null
                    ? 0
                    : ByteBuffer.wrap(Objects.requireNonNull(row.value())).getLong();
        }
    }

    SimTableDisk(SimDisk disk) {
        this.disk = disk;
    }

    // ---- for the files

    /** Begins a run of the replica, and closes the files of the previous one. */
    public SimTableFiles open() {
        closeFiles();
        SimTableFiles files = new SimTableFiles(this);
        current = files;
        return files;
    }

    private void closeFiles() {
        if (current != null) {
            current.close();
            current = null;
        }
    }

    String addCheckpoint(KeyTree<byte[]> rows, Flaw flaw, long replaced) {
        String name = ++created + ".checkpoint";
        sources.put(name, new Source(rows, Blocks.of(new byte[0]), flaw, replaced));
        return name;
    }

    public String addFile(Blocks bytes) {
        String name = ++created + TableEnvelope.FILE_SUFFIX;
        sources.put(name, new Source(KeyTree.empty(), bytes, Flaw.NONE));
        return name;
    }

    Source source(String name) {
        Source source = sources.get(name);
        if (source == null || source.flaw() == Flaw.MISSING) {
            throw TableFailed.corrupt(name + " is missing", null);
        }
        return source;
    }

    void delete(Predicate<String> doomed) {
        for (String name : List.copyOf(sources.keySet())) {
            if (doomed.test(name)) {
                deletedLast = sources.remove(name);
            }
        }
    }

    boolean isFull() {
        return full || disk.full();
    }

    void requireRoom() {
        if (isFull() && !inspecting) {
            throw TableFailed.disk("no space", null);
        }
    }

    void requireReadable(Flaw flaw, byte[] key) {
        boolean hit = flaw == Flaw.ALL_ROWS
                || (flaw == Flaw.ONE_ROW && Arrays.equals(key, flawedKey))
                || (flaw == Flaw.SOME_ROWS && (flawsAreTotal || Math.floorMod(Arrays.hashCode(key), 4) == 0));
        if (hit && !inspecting) {
            throw TableFailed.corrupt("a block has a wrong checksum", null);
        }
    }

    /** Runs a checker's reads, which no fault affects and the replica does not notice. */
    public <T> T inspect(Supplier<T> reads) {
        boolean before = inspecting;
        inspecting = true;
        try {
            return reads.get();
        } finally {
            inspecting = before;
        }
    }

    public boolean isInspected() {
        return inspecting;
    }

    // ---- for the disk

    /** Checkpoints share no files, as if each followed a full compaction. A download counts from its first row on. */
    long usedBytes() {
        return sources.values().stream()
                        .mapToLong(source -> source.bytes().size() + bytesOf(source.rows()))
                        .sum()
                + (current == null ? 0 : current.unsharedBytes());
    }

    static long bytesOf(KeyTree<byte[]> rows) {
        long bytes = 0;
        for (var nodes = rows.from(new byte[0]); nodes.hasNext(); ) {
            KeyTree.Node<byte[]> row = nodes.next();
            bytes += row.key().length + Objects.requireNonNull(row.value()).length;
        }
        return bytes;
    }

    void crash() {
        closeFiles();
        refilling = false;
    }

    public Map<String, Source> copy() {
        return Map.copyOf(sources);
    }

    void replace(Map<String, Source> others) {
        crash();
        sources.clear();
        sources.putAll(others);
        deletedLast = null;
    }

    /** Whether a stored snapshot of any machine needs no source that is missing or corrupt. */
    public boolean isIntact(Blocks snapshot) {
        String name = nameIn(snapshot);
        return name.isEmpty() || (sources.containsKey(name) && !isFlawed(name));
    }

    private boolean isFlawed(String name) {
        Source source = sources.get(name);
        return source != null && source.flaw() != Flaw.NONE;
    }

    private static String nameIn(Blocks snapshot) {
        return TableEnvelope.hasSource(snapshot) ? TableEnvelope.of(snapshot).source() : "";
    }

    // ---- faults

    /** Leaves room only for the journal, which would otherwise fail first. */
    public void full(boolean now) {
        full = now;
    }

    /** Corrupts the open tables, the newest snapshot's source, or both, as they share files. */
    public void damage(SimRandom random) {
        everDamaged = true;
        Flaw flaw = random.chance(0.7) ? Flaw.SOME_ROWS : Flaw.ALL_ROWS;
        int where = random.nextInt(4);
        if (where < 2 && current != null) {
            current.damage(flaw);
        }
        if (where > 0) {
            damageNewest(source -> source.with(where == 3 ? Flaw.MISSING : flaw));
        }
    }

    /**
     * While the node is down, gives the newest checkpoint an older one's content, or flips a bit of a restored file.
     */
    public void tamper(SimRandom random) {
        everDamaged = true;
        Source older = deletedLast;
        damageNewest(source -> {
            byte[] bytes = source.bytes().joined().clone();
            if (bytes.length > 0) {
                bytes[random.nextInt(bytes.length)] ^= 1;
                return new Source(source.rows(), Blocks.of(bytes), Flaw.WRONG_CONTENT);
            }
            return older == null || older.index() == source.index()
                    ? source.with(Flaw.MISSING)
                    : Source.ofRows(older.rows(), Flaw.WRONG_CONTENT);
        });
    }

    /** Corrupts one row, in the open tables and the newest snapshot's source. */
    public void damageRow(byte[] key) {
        everDamaged = true;
        flawedKey = key.clone();
        Objects.requireNonNull(current).damage(Flaw.ONE_ROW);
        damageNewest(source -> source.with(Flaw.ONE_ROW));
    }

    private void damageNewest(UnaryOperator<Source> damage) {
        Map.Entry<Long, Blocks> newest = disk.snapshots().lastEntry();
        if (newest != null) {
            sources.computeIfPresent(nameIn(newest.getValue()), (name, source) -> damage.apply(source));
        }
    }

    /** Whether the replica has failed on corrupt rows, or may still do so. */
    boolean isDamaged() {
        return refilling || hasFlaw();
    }

    private boolean hasFlaw() {
        return everDamaged
                && ((current != null && current.hasFlaw())
                        || disk.snapshots().values().stream().anyMatch(snapshot -> isFlawed(nameIn(snapshot))));
    }

    /** Ends the faults. Returns whether there is corruption that no read has found; the next start finds it. */
    public boolean revealDamage() {
        flawsAreTotal = true;
        return !refilling && hasFlaw();
    }

    // ---- checks

    /** Requires that a fault explains the failure that stops a replica. */
    public void requireExplained(String node, boolean reseeds, TableFailed failure) {
        if (failure.kind() == TableFailed.Kind.DISK) {
            return;
        }
        if (failure.kind() == TableFailed.Kind.CLOSED || !everDamaged) {
            throw Invariant.TABLE_INTACT.violatedBy(node + " stops without a fault: " + failure.getMessage());
        }
        if (refilling && !reseeds) {
            throw Invariant.TABLE_REFILLS.violatedBy(
                    node + " fails again before it has taken another member's state: " + failure.getMessage());
        }
        refilling = true;
    }

    /** Another member's snapshot has replaced the replica's own, or the replica has waited for one in vain. */
    public void refilled() {
        refilling = false;
    }

    /** Describes what a replica at rest holds needlessly, or returns null. */
    public @Nullable String leak(boolean running) {
        SimTableFiles files = current;
        if (files == null) {
            return null;
        }
        if (files.tables() > (running ? 1 : 0) || files.readers() > 0) {
            return files.tables() + " open tables, and " + files.readers() + " open cursors and files";
        }
        // A checkpoint whose snapshot was not saved stays until the log is based on a later one.
        long needed = files.deletedBelow();
        for (Blocks snapshot : disk.snapshots().values()) {
            Source named = sources.get(nameIn(snapshot));
            needed = named == null ? needed : Math.min(needed, named.index());
        }
        for (Map.Entry<String, Source> each : sources.entrySet()) {
            if (running && each.getValue().index() < needed) {
                return each.getKey() + " of index " + each.getValue().index() + ", which no snapshot needs";
            }
        }
        return null;
    }

    /** Whether it has rows from before an index, or rows that were replaced before a purge began. */
    public boolean hasRowsBefore(long index, long purge) {
        return (current != null && current.hasReplacedRows(purge))
                || sources.values().stream()
                        .anyMatch(source ->
                                source.flaw() == Flaw.NONE && (source.index() < index || source.replaced() < purge));
    }
}
