package io.murmuration.actor.replica;

import io.murmuration.DeclinedException;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.SnapshotsMessage.Export;
import io.murmuration.actor.driver.SnapshotsDriver;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves backups from a replica's stored snapshots, so that a backup passes the same checks as a snapshot. Requests
 * that wait together share one load. Not thread-safe.
 */
final class SnapshotExports {
    static final int WAITING_MAX = 16;

    private final ReplicaContext context;
    private final SnapshotsDriver driver;
    private final BiConsumer<SnapshotId, Consumer<@Nullable Blocks>> loader;
    private final List<Export> waiting = new ArrayList<>();
    private boolean loading;

    /** The loader answers on the actor's thread, with null if the snapshot is missing or corrupt. */
    SnapshotExports(
            ReplicaContext context, SnapshotsDriver driver, BiConsumer<SnapshotId, Consumer<@Nullable Blocks>> loader) {
        this.context = context;
        this.driver = driver;
        this.loader = loader;
    }

    void request(Export export) {
        waiting.removeIf(each -> each.result().isDone());
        if (waiting.size() >= WAITING_MAX) {
            export.result()
                    .completeExceptionally(new NotAppliedException.Overloaded(
                            WAITING_MAX + " backups of group " + context.group()
                                    + " are already in progress on this node. Retry when they have finished.",
                            Duration.ofSeconds(1)));
            return;
        }
        waiting.add(export);
        Held held = driver.newest();
        if (held == null || held.id().index() < export.index()) {
            driver.receive(new SnapshotsMessage.Requested());
        }
        serve();
    }

    /** Loads the newest snapshot if it satisfies a request. Called whenever that snapshot may have changed. */
    void serve() {
        waiting.removeIf(each -> each.result().isDone());
        Held held = driver.newest();
        if (!loading && held != null && !upTo(held.id().index()).isEmpty()) {
            loading = true;
            loader.accept(held.id(), bytes -> loaded(held, bytes));
        }
    }

    private void loaded(Held held, @Nullable Blocks bytes) {
        loading = false;
        if (bytes != null) {
            SnapshotsMessage.Exported backup =
                    BackupFormat.write(context.group(), context.id(), held, bytes, System.currentTimeMillis());
            upTo(held.id().index()).forEach(each -> each.result().complete(backup));
        } else if (held.equals(driver.newest())) {
            // Otherwise a newer snapshot has replaced it, and is loaded next.
            driver.unreadable(held.id());
            failed(held.id().index(), "it cannot be read back; check this node's disk, and retry");
        }
        serve();
    }

    /** Fails the requests that a snapshot would have satisfied. {@code why} is a clause. */
    void failed(long index, String why) {
        DeclinedException failure = new DeclinedException("The backup of group " + context.group()
                + " needs a snapshot, and the one at index " + index + " has failed: " + why + ".");
        upTo(index).forEach(each -> each.result().completeExceptionally(failure));
    }

    void close() {
        NotAppliedException closed = new NotAppliedException.Closed("The replica of group " + context.group()
                + " stopped during the backup. Retry, or take the backup on another node.");
        waiting.forEach(each -> each.result().completeExceptionally(closed));
    }

    private List<Export> upTo(long index) {
        return waiting.stream().filter(each -> each.index() <= index).toList();
    }
}
