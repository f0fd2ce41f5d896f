package io.murmuration.testkit.sim.tenancy;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.FairShare;
import io.murmuration.machine.internal.Partitions;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * The event streams of one process. It stands in for the HTTP server around {@link FairShare}, which decides what is
 * admitted and what is ended. A stream carries no events. Not thread-safe.
 */
final class StreamSlots {
    private final TenancyCluster cluster;
    private final StateMachine<?> machine;
    private final FairShare shares;

    StreamSlots(TenancyCluster cluster, StateMachine<?> machine) {
        this.cluster = cluster;
        this.machine = machine;
        this.shares = new FairShare(Math.max(1, cluster.profile.shards()), true);
    }

    /** The result fails if the stream is refused or ended. Completing it closes the stream. */
    CompletableFuture<String> open(Billing.Show query) {
        CompletableFuture<String> stream = new CompletableFuture<>();
        var _ = stream.whenComplete((closed, failure) -> shares.release(stream));
        List<Object> ended = shares.takeOrEvict(
                stream,
                cluster.shardOf(query.account()),
                Objects.requireNonNull(Partitions.payerOf(machine, query)),
                cluster.profile.streamsMax(),
                cluster.engine.now());
        if (ended == null) {
            fail(stream, "The stream was refused.");
        } else {
            ended.forEach(other -> fail((CompletableFuture<?>) other, "The stream was ended for another."));
        }
        return stream;
    }

    private static void fail(CompletableFuture<?> stream, String why) {
        stream.completeExceptionally(new NotAppliedException.Overloaded(why, Duration.ofSeconds(1)));
    }
}
