package io.murmuration.sharding.shard;

import io.murmuration.machine.Command;
import io.murmuration.sharding.shard.Pauses.Phase;
import io.murmuration.sharding.shard.Pauses.Report;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the commands between all shards of a service. Backups that are taken while all are paused form a consistent
 * cut: a command that one of them shows as applied was sent before any of them was taken, and one that is missing from
 * its sender's backlog was applied before its target paused. Thread-safe.
 */
public final class DeliveryPause {
    private static final Duration LEASE_MAX = Duration.ofDays(1);

    private final int shards;
    private final ShardClients clients;
    private final LongSupplier millis;
    private final AtomicLong rounds = new AtomicLong();

    /**
     * The first reports of the most recent pauses. A shard that was recovered without its pause would take an extension
     * for the start, and could not know that it was interrupted. Guarded by itself.
     */
    private final Map<UUID, List<Report>> started = new LinkedHashMap<>();

    /**
     * Creates the coordinator.
     *
     * @param clients the way to them
     * @param millis the wall clock
     */
    public DeliveryPause(int shards, ShardClients clients, LongSupplier millis) {
        this.millis = millis;
        this.shards = shards;
        this.clients = clients;
    }

    /**
     * Starts or extends a pause.
     *
     * @param lease the time after which each shard resumes by itself, 1 ms to 1 day
     * @param timeout how long to keep trying
     * @return a stage that completes when all shards have paused. It fails with an {@link IllegalStateException} if the
     *     pause has ended on a shard, because an id pauses only once
     */
    public CompletionStage<Void> pause(UUID id, Duration lease, Duration timeout) {
        Objects.requireNonNull(id);
        if (lease.compareTo(Duration.ofMillis(1)) < 0 || lease.compareTo(LEASE_MAX) > 0) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException("The lease of a pause is " + lease + "; it must be 1 ms to 1 day."));
        }
        // From the clock, so that another node can extend the pause too.
        long round = rounds.accumulateAndGet(millis.getAsLong(), (last, now) -> Math.max(last + 1, now));
        return askAll(new Pauses.Pause(id, round, lease.toMillis()), timeout).thenAccept(reports -> {
            whyBroken(reports, Phase.PAUSED, remember(id, reports)).ifPresent(why -> {
                throw new IllegalStateException(why);
            });
        });
    }

    /**
     * Ends a pause. Repeating it gives the same answer.
     *
     * @param timeout how long to keep trying
     * @return empty if every shard was paused without interruption; otherwise why not
     */
    public CompletionStage<Optional<String>> resume(UUID id, Duration timeout) {
        return askAll(new Pauses.Resume(Objects.requireNonNull(id)), timeout).thenApply(reports -> {
            synchronized (started) {
                return whyBroken(reports, Phase.RESUMED, started.getOrDefault(id, reports));
            }
        });
    }

    private List<Report> remember(UUID id, List<Report> reports) {
        synchronized (started) {
            List<Report> first = started.computeIfAbsent(id, _ -> reports);
            if (started.size() > Pauses.KEPT) {
                started.remove(started.keySet().iterator().next());
            }
            return first;
        }
    }

    private CompletionStage<List<Report>> askAll(Command<Report> command, Duration timeout) {
        List<CompletableFuture<Report>> asked = IntStream.range(0, shards)
                .mapToObj(shard -> clients.ask(shard, command, timeout).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                .thenApply(all -> asked.stream().map(CompletableFuture::join).toList());
    }

    private static Optional<String> whyBroken(List<Report> reports, Phase expected, List<Report> first) {
        for (int shard = 0; shard < reports.size(); shard++) {
            String why = whyBroken(reports.get(shard), expected, first.get(shard));
            if (why != null) {
                return Optional.of("Shard " + shard + " was not paused throughout, because " + why
                        + ". Start again with a new pause.");
            }
        }
        return Optional.empty();
    }

    private static @Nullable String whyBroken(Report report, Phase expected, Report first) {
        if (report.phase() == expected) {
            return report.start().equals(first.start()) ? null : "it lost the pause and paused again later";
        }
        return switch (report.phase()) {
            case EXPIRED -> "the lease expired; use a longer one, or extend it sooner";
            case MISSED -> "it has no record of the pause";
            case RESTORED -> "it was restored or recovered meanwhile";
            case RESUMED -> "it has been resumed";
            case PAUSED -> throw new IllegalStateException("A shard is still paused after it was resumed.");
        };
    }
}
