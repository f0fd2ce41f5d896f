package io.murmuration.actor.gateway;

import io.murmuration.Backup;
import io.murmuration.BackupInfo;
import io.murmuration.DeclinedException;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.core.model.Blocks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** A {@link Backup} that streams the blocks of a loaded snapshot without copying them. */
record InMemoryBackup(BackupInfo info, Blocks file) implements Backup {
    /**
     * Requests a backup that includes the index of a linearizable read, and so every command that was acknowledged
     * before that read began.
     */
    static CompletionStage<Backup> request(
            String group,
            ActorRef<GatewayMessage> gateway,
            CompletionStage<Long> readIndex,
            Duration timeout,
            ScheduledExecutorService timer) {
        long start = System.nanoTime();
        return readIndex.thenCompose(index -> {
            CompletableFuture<SnapshotsMessage.Exported> result = new CompletableFuture<>();
            Future<?> deadline = timer.schedule(
                    () -> result.completeExceptionally(new DeclinedException("The backup of group " + group
                            + " did not finish within " + timeout.toMillis() + " ms: no snapshot that includes"
                            + " index " + index + " was stored and read back. Retry with a longer timeout.")),
                    TimeUnit.NANOSECONDS.convert(timeout) - (System.nanoTime() - start),
                    TimeUnit.NANOSECONDS);
            gateway.tell(new SnapshotsMessage.Export(index, result));
            return result.whenComplete((exported, failure) -> deadline.cancel(false))
                    .thenApply(exported -> new InMemoryBackup(exported.info(), exported.file()));
        });
    }

    @Override
    public Source<ByteString, NotUsed> source() {
        return Source.from(file.arrays()).map(ByteString::fromArrayUnsafe);
    }
}
