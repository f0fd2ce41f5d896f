package io.murmuration.actor.replica;

import io.murmuration.DeclinedException;
import io.murmuration.NotAppliedException;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.SnapshotsMessage.AwaitDurable;
import io.murmuration.actor.SnapshotsMessage.Export;
import io.murmuration.actor.SnapshotsMessage.Waiter;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.driver.SnapshotsDriver;
import io.murmuration.actor.format.BackupFormat;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.snapshot.SnapshotsView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the callers that wait for a snapshot or a backup. A backup is read from a stored snapshot, so that it passes
 * the same checks, and backups that wait together share one load. Not thread-safe.
 */
final class SnapshotWaiters {
    private static final int BACKUPS_MAX = 16;
    private static final int SNAPSHOTS_MAX = 1_024;

    private final ReplicaContext context;
    private final SnapshotsDriver driver;
    private final BiConsumer<SnapshotId, Consumer<@Nullable Blocks>> loader;
    private final BackupLeases leases;
    private final List<Waiter> waiting = new ArrayList<>();
    private boolean loading;

    /** The loader answers later, on the actor's thread, with null if the snapshot is missing or corrupt. */
    SnapshotWaiters(
            ReplicaContext context,
            SnapshotsDriver driver,
            BiConsumer<SnapshotId, Consumer<@Nullable Blocks>> loader,
            BackupLeases leases) {
        this.leases = leases;
        this.context = context;
        this.driver = driver;
        this.loader = loader;
    }

    void add(Waiter waiter) {
        waiting.removeIf(each -> each.result().isDone());
        int limit = waiter instanceof Export ? BACKUPS_MAX : SNAPSHOTS_MAX;
        if (waiting.stream().filter(waiter.getClass()::isInstance).count() >= limit) {
            waiter.result()
                    .completeExceptionally(new NotAppliedException.Overloaded(
                            limit + (waiter instanceof Export ? " backups" : " requests for a snapshot") + " of group "
                                    + context.group()
                                    + " are already in progress on this node. Retry when they have finished.",
                            Duration.ofSeconds(1)));
            return;
        }
        waiting.add(waiter);
        if (durableIndex() < waiter.index()) {
            // This also clears the failure of an earlier snapshot.
            driver.receive(new SnapshotsMessage.Requested());
        }
    }

    /** Answers the waiters whose snapshot is durable or has failed. Called after each message of the actor. */
    void serve() {
        waiting.removeIf(each -> each.result().isDone());
        if (waiting.isEmpty()) {
            return;
        }
        Held held = driver.newest();
        long durable = durableIndex();
        SnapshotsView.Failure failure =
                ((StatusPart.OfSnapshots) driver.status()).view().failure();
        for (Waiter waiter : waiting) {
            if (waiter.index() > durable) {
                if (failure != null && waiter.index() <= failure.index()) {
                    fail(waiter, failure.index(), failure.why());
                }
            } else if (waiter instanceof AwaitDurable await) {
                await.result().complete(durable);
            } else if (!loading && held != null) {
                loading = true;
                loader.accept(held.id(), bytes -> loaded(held, bytes));
            }
        }
    }

    private long durableIndex() {
        Held held = driver.newest();
        return held == null ? 0 : held.id().index();
    }

    private void loaded(Held held, @Nullable Blocks bytes) {
        String group = context.group();
        long millis = System.currentTimeMillis();
        if (bytes == null || !driver.needsExport(bytes)) {
            answer(held, bytes == null ? null : BackupFormat.write(group, context.id(), held, bytes, millis));
            return;
        }
        driver.export(bytes, export -> {
            if (export == null) {
                answer(held, null);
                return;
            }
            leases.add(held.id().index(), export::close);
            answer(held, BackupFormat.header(group, context.id(), held, export, millis));
        });
    }

    private void answer(Held held, SnapshotsMessage.@Nullable Exported backup) {
        loading = false;
        long index = held.id().index();
        List<Export> exports = waiting.stream()
                .filter(each -> each instanceof Export && each.index() <= index)
                .map(Export.class::cast)
                .toList();
        if (backup != null) {
            exports.forEach(each -> each.result().complete(backup));
        } else if (held.equals(driver.newest())) {
            // Otherwise a newer snapshot has replaced it, and is loaded next.
            driver.unreadable(held.id());
            exports.forEach(each -> fail(each, index, "it cannot be read back; check this node's disk, and retry"));
        }
    }

    /** {@code why} is a clause. */
    private void fail(Waiter waiter, long index, String why) {
        String subject = waiter instanceof Export
                ? "The backup of group " + context.group() + " needs a snapshot, and the one"
                : "The snapshot of group " + context.group();
        waiter.result()
                .completeExceptionally(
                        new DeclinedException(subject + " at index " + index + " has failed: " + why + "."));
    }
}
