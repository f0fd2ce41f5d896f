package io.murmuration.persistence;

import com.typesafe.config.Config;
import io.murmuration.persistence.snapshot.SnapshotRange;
import io.murmuration.persistence.snapshot.SnapshotRecord;
import io.murmuration.persistence.snapshot.SnapshotState;
import io.murmuration.persistence.snapshot.StoredObject;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.SaveSnapshotFailure;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import org.jspecify.annotations.Nullable;
import scala.PartialFunction;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.runtime.BoxedUnit;

/**
 * The embedded snapshot store as a Pekko Persistence plugin: {@code murmuration.snapshot-store}.
 *
 * <p>Encoding and all I/O run on the dispatcher named by {@code io-dispatcher}. A save is acknowledged when the
 * snapshot would survive a power failure. Snapshots are deleted only on request. For large states, a {@code byte[][]}
 * whose arrays have at most 2 MiB each is stored and returned unchanged, without a serializer and without being joined
 * into one array.
 */
public final class SnapshotPlugin extends SnapshotStore {

    private final MurmurationStorage storage;
    private final ReprCodec codec;
    private final ExecutionContext ioDispatcher;

    /**
     * Creates the plugin. Called by Pekko.
     *
     * @param config the configuration of the plugin
     */
    public SnapshotPlugin(Config config) {
        this.storage = MurmurationStorage.get(context().system());
        this.codec = new ReprCodec(context().system());
        this.ioDispatcher = context().system().dispatchers().lookup(config.getString("io-dispatcher"));
    }

    /**
     * Skips Pekko's cleanup after a failed save. The save leaves nothing behind, so the cleanup would delete the
     * earlier snapshot with the same sequence number.
     */
    @Override
    public void aroundReceive(PartialFunction<Object, BoxedUnit> receive, Object message) {
        if (message instanceof SaveSnapshotFailure) {
            sender().tell(message, self());
        } else {
            super.aroundReceive(receive, message);
        }
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return run(() -> storage.opened()
                .snapshots()
                .load(persistenceId, rangeOf(criteria))
                .map(this::decode));
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        return act(() -> storage.opened().snapshots().save(encode(metadata, snapshot)));
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        // Pekko passes a timestamp of 0 to match by sequence number only.
        long timestamp = metadata.timestamp();
        SnapshotRange range = timestamp == 0
                ? SnapshotRange.exactly(metadata.sequenceNr())
                : new SnapshotRange(metadata.sequenceNr(), metadata.sequenceNr(), timestamp, timestamp);
        return act(() -> storage.opened().snapshots().delete(metadata.persistenceId(), range));
    }

    @Override
    public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return act(() -> storage.opened().snapshots().delete(persistenceId, rangeOf(criteria)));
    }

    private SnapshotRecord encode(SnapshotMetadata metadata, Object snapshot) {
        @Nullable
        StoredObject attached = metadata.metadata().isDefined()
                ? codec.encodeObject(metadata.metadata().get())
                : null;
        return new SnapshotRecord(
                metadata.persistenceId(), metadata.sequenceNr(), metadata.timestamp(), attached, stateOf(snapshot));
    }

    /** Bypasses serialization for a state that is already in blocks, to avoid one large array. */
    private SnapshotState stateOf(Object snapshot) {
        return snapshot instanceof byte[][] arrays && SnapshotState.takesAsTheyAre(arrays)
                ? SnapshotState.of(arrays)
                : SnapshotState.of(codec.encodeObject(snapshot));
    }

    private SelectedSnapshot decode(SnapshotRecord stored) {
        SnapshotMetadata metadata =
                SnapshotMetadata.apply(stored.persistenceId(), stored.sequenceNr(), stored.timestamp());
        StoredObject attached = stored.metadata();
        if (attached != null) {
            metadata = metadata.withMetadata(codec.decodeObject(attached));
        }
        SnapshotState state = stored.state();
        return SelectedSnapshot.create(metadata, state.asItIs() ? state.arrays() : codec.decodeObject(state.object()));
    }

    private static SnapshotRange rangeOf(SnapshotSelectionCriteria criteria) {
        return new SnapshotRange(
                criteria.minSequenceNr(), criteria.maxSequenceNr(), criteria.minTimestamp(), criteria.maxTimestamp());
    }

    /** Work that has no result. */
    @FunctionalInterface
    private interface Action {
        void run() throws Exception;
    }

    private Future<Void> act(Action action) {
        return run(() -> {
            action.run();
            return null;
        });
    }

    private <T extends @Nullable Object> Future<T> run(Callable<T> work) {
        return Futures.future(work, ioDispatcher);
    }
}
