package io.murmuration.core.model;

import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The leaderships that a replica knows of. Each names the entry that it followed, so they form a tree. The log that
 * ends with a given entry is a path in that tree, even where its entries have been compacted.
 *
 * @param epochs the latest {@link #EPOCHS_MAX}, by ascending term
 */
public record Lineage(List<Epoch> epochs) {

    /**
     * The maximum number of epochs. Logs that forked before the oldest one are compared only by their entries' terms.
     */
    public static final int EPOCHS_MAX = 128;

    /** No leadership is known. */
    public static final Lineage EMPTY = new Lineage(List.of());

    /** Drops the oldest epochs beyond the bound, and checks the order. */
    public Lineage {
        epochs = List.copyOf(epochs.subList(Math.max(0, epochs.size() - EPOCHS_MAX), epochs.size()));
        for (int at = 1; at < epochs.size(); at++) {
            if (epochs.get(at - 1).term() >= epochs.get(at).term()) {
                throw new IllegalArgumentException(
                        "The terms of a lineage must increase, but they are " + epochs + ".");
            }
        }
    }

    /**
     * The leadership of a term.
     *
     * @return its epoch, or null if none is known
     */
    public @Nullable Epoch of(long term) {
        for (int at = epochs.size() - 1; at >= 0 && epochs.get(at).term() >= term; at--) {
            if (epochs.get(at).term() == term) {
                return epochs.get(at);
            }
        }
        return null;
    }

    /**
     * The union with other epochs.
     *
     * @param others epochs, in any order
     * @return a lineage that keeps its own epoch where both have one for a term
     */
    public Lineage with(List<Epoch> others) {
        TreeMap<Long, Epoch> byTerm = new TreeMap<>();
        others.forEach(epoch -> byTerm.put(epoch.term(), epoch));
        epochs.forEach(epoch -> byTerm.put(epoch.term(), epoch));
        return new Lineage(List.copyOf(byTerm.values()));
    }

    /**
     * Finds the last index up to which two logs can be equal. The result is exact if all their epochs after that index
     * are known.
     *
     * @param one the last entry of a log
     * @param other the last entry of another
     * @return an index after which they definitely differ, or the end of the shorter log
     */
    public long commonIndex(EntryId one, EntryId other) {
        EntryId later = one.term() > other.term() ? one : other;
        EntryId earlier = one.term() > other.term() ? other : one;
        long shorter = Math.min(one.index(), other.index());
        Epoch epoch = later.term() == earlier.term() ? null : of(later.term());
        return epoch == null ? shorter : Math.min(shorter, commonIndex(epoch.previous(), earlier));
    }

    /**
     * The leadership that wrote an entry.
     *
     * @return its epoch, or null if that is not known or the log is shorter
     */
    public @Nullable Epoch at(EntryId last, long index) {
        Epoch epoch = index > last.index() ? null : of(last.term());
        return epoch == null || index > epoch.previous().index() ? epoch : at(epoch.previous(), index);
    }
}
