package io.murmuration.actor.table;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Knows which sources the snapshots of this run need, and deletes the others. A source is deleted only once the log is
 * based on a later snapshot, so a crash at any point leaves a snapshot with its rows. One lock keeps a deletion from
 * taking a checkpoint that is not listed yet. Thread-safe.
 */
final class Sources {
    private final TableFiles files;

    /** The index of each source's snapshot. */
    private final Map<String, Long> needed = new HashMap<>();

    /** The same for the sources that are being read, which keep their data on the disk even if they are deleted. */
    private final Map<SourceRows, Long> opened = new HashMap<>();

    Sources(TableFiles files) {
        this.files = files;
    }

    /** Lists the source of a snapshot, which {@code source} may create first. */
    synchronized String add(long snapshotIndex, Supplier<String> source) {
        String name = source.get();
        needed.put(name, snapshotIndex);
        return name;
    }

    /** Returns null if the source has been deleted with its snapshot. */
    synchronized @Nullable SourceRows open(String source) {
        opened.keySet().removeIf(SourceRows::isClosed);
        Long index = needed.get(source);
        if (index == null) {
            return null;
        }
        SourceRows rows = SourceRows.open(files, source);
        opened.put(rows, index);
        return rows;
    }

    synchronized boolean isReadBelow(long index) {
        return opened.entrySet().stream()
                .anyMatch(each -> each.getValue() < index && !each.getKey().isClosed());
    }

    /** The log is based on a snapshot of this run at or above an index. */
    synchronized void deleteBelow(long index) {
        needed.values().removeIf(snapshotIndex -> snapshotIndex < index);
        files.retain(Set.copyOf(needed.keySet()));
    }

    /** Deletes the checkpoint of a snapshot that could not be saved. */
    synchronized void delete(String source) {
        needed.remove(source);
        files.delete(source);
    }
}
