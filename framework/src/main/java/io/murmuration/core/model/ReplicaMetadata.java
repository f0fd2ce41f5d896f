package io.murmuration.core.model;

import org.jspecify.annotations.Nullable;

/**
 * What a journal holds besides the ballot and the log, from {@link FeatureLevel#LINEAGE} on.
 *
 * @param commit an index up to which the log is known to be committed
 * @param lineage the known leaderships
 * @param halt why the replica must not run, or null
 * @param erased what became of the replica that had this name before, or null
 */
public record ReplicaMetadata(
        long commit, Lineage lineage, @Nullable Halt halt, StoreRecord.@Nullable Erased erased) {

    /** Of a journal that holds none. */
    public static final ReplicaMetadata NONE = new ReplicaMetadata(0, Lineage.EMPTY, null, null);
}
