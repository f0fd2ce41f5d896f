package io.murmuration.core.model;

import io.murmuration.core.model.storage.NotedResults;
import org.jspecify.annotations.Nullable;

/**
 * The data that a journal holds besides the ballot and the log, from {@link FeatureLevel#LINEAGE} on.
 *
 * @param commit an index up to which the log is known to be committed
 * @param lineage the known leaderships
 * @param halt why the replica must not run, or null
 * @param erased the tombstone of an earlier replica with this name, or null
 * @param restored the backup that was restored on this node, or null
 * @param results what the committed entries returned when they were first applied
 * @param pin what archivers need of the log
 */
public record ReplicaMetadata(
        long commit,
        Lineage lineage,
        @Nullable Halt halt,
        StoreRecord.@Nullable Erased erased,
        @Nullable RestorePoint restored,
        NotedResults results,
        StoreRecord.PinNoted pin) {

    /** The value for a journal without metadata. */
    public static final ReplicaMetadata NONE = new ReplicaMetadata(0, Lineage.EMPTY, null, null, null);

    /** Creates metadata without results or a pin. */
    public ReplicaMetadata(
            long commit,
            Lineage lineage,
            @Nullable Halt halt,
            StoreRecord.@Nullable Erased erased,
            @Nullable RestorePoint restored) {
        this(commit, lineage, halt, erased, restored, NotedResults.NONE, StoreRecord.PinNoted.NONE);
    }

    ReplicaMetadata withoutResults() {
        return new ReplicaMetadata(commit, lineage, halt, erased, restored, NotedResults.NONE, pin);
    }
}
