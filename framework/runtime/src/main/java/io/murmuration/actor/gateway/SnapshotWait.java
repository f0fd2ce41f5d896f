package io.murmuration.actor.gateway;

import io.murmuration.Backup;
import io.murmuration.DeclinedException;
import io.murmuration.MurmurationException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.actor.SnapshotsMessage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One caller's wait for a snapshot that includes an index. Its timeout starts when it is created. */
final class SnapshotWait {
    private final String group;
    private final GatewayPort gateway;
    private final Duration timeout;
    private final long start;

    SnapshotWait(String group, GatewayPort gateway, Duration timeout) {
        this.group = group;
        this.gateway = gateway;
        this.timeout = timeout;
        this.start = gateway.nanos();
    }

    /** Completes with the snapshot's index once it is durable. */
    CompletionStage<Long> durable(long index) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        send(
                new SnapshotsMessage.AwaitDurable(index, result),
                () -> new OutcomeUnknownException("No snapshot of group " + group + " that includes index " + index
                        + " was durable within " + timeout.toMillis() + " ms. The node continues to write it. Retry"
                        + " with a longer timeout, or check the status later."));
        return result;
    }

    /** Completes once the snapshot is durable and has been read back. */
    CompletionStage<Backup> backup(long index) {
        CompletableFuture<SnapshotsMessage.Exported> result = new CompletableFuture<>();
        send(
                new SnapshotsMessage.Export(index, result),
                () -> new DeclinedException("The backup of group " + group + " did not finish within "
                        + timeout.toMillis() + " ms: no snapshot that includes index " + index
                        + " was stored and read back. Retry with a longer timeout."));
        return result.thenApply(exported -> exported.rest() == null
                ? new InMemoryBackup(exported.info(), exported.file())
                : new StreamedBackup(exported.info(), exported.file(), exported.rest()));
    }

    private void send(SnapshotsMessage.Waiter waiter, Supplier<MurmurationException> late) {
        Future<?> deadline = gateway.schedule(
                () -> waiter.result().completeExceptionally(late.get()),
                TimeUnit.NANOSECONDS.convert(timeout) - (gateway.nanos() - start));
        var _ = waiter.result().whenComplete((value, failure) -> deadline.cancel(false));
        gateway.tell(waiter);
    }
}
