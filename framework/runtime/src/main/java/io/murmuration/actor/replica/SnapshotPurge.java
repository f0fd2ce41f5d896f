package io.murmuration.actor.replica;

import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the stored snapshots above an index, one by one. It cannot delete a range, because pekko-persistence-jdbc
 * ignores the lower bound and would delete all snapshots. Not thread-safe.
 */
final class SnapshotPurge {

    private final long kept;
    private final SnapshotLoads loads;
    private final LongConsumer delete;
    private final Consumer<@Nullable Throwable> done;

    /**
     * @param kept the highest index that stays
     * @param delete deletes one snapshot; {@link #deleted} is called when the store has answered
     * @param done called once, with the reason if some snapshots may remain
     */
    SnapshotPurge(long kept, SnapshotLoads loads, LongConsumer delete, Consumer<@Nullable Throwable> done) {
        this.kept = kept;
        this.loads = loads;
        this.delete = delete;
        this.done = done;
    }

    void start() {
        deleteNewest(Long.MAX_VALUE);
    }

    void deleted(long index, @Nullable Throwable failure) {
        if (failure == null) {
            deleteNewest(index - 1);
        } else {
            done.accept(failure);
        }
    }

    private void deleteNewest(long maxIndex) {
        loads.newest(
                kept + 1,
                maxIndex,
                found -> {
                    if (found != null && found.metadata().sequenceNr() > kept) {
                        delete.accept(found.metadata().sequenceNr());
                    } else {
                        done.accept(null);
                    }
                },
                cause -> done.accept(cause));
    }
}
