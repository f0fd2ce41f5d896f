package io.murmuration.data;

import io.murmuration.PurgeResult;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.admin.Holders;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Purges a group, or all shards of a service. First every replica deletes its old data, and then every node rewrites
 * its journal, once for all its shards. Thread-safe.
 */
public final class Purge {
    private static final int SHARDS_AT_ONCE = 8;

    /** The result of one phase in one group. */
    public record Phase(UUID id, List<Peer> members, Holders holders) {}

    private final DataAccess access;
    private final Consumer<String> progress;
    private final long deadline;
    private final Set<String> purged = new ConcurrentSkipListSet<>();
    private final Set<String> others = new ConcurrentSkipListSet<>();
    private final NavigableSet<Integer> running = new ConcurrentSkipListSet<>();
    private final CompletableFuture<PurgeResult> result = new CompletableFuture<>();
    private Holders holders = Holders.NONE;
    private volatile @Nullable UUID id;

    private Purge(DataAccess access, Duration timeout, Consumer<String> progress) {
        this.access = access;
        this.progress = progress;
        this.deadline = access.nanos() + Math.min(TimeUnit.NANOSECONDS.convert(timeout), Long.MAX_VALUE / 2);
    }

    /** Starts a purge. {@code progress} must not block. */
    public static CompletionStage<PurgeResult> start(DataAccess access, Duration timeout, Consumer<String> progress) {
        if (timeout == null || timeout.isNegative() || timeout.isZero()) {
            throw new IllegalArgumentException("A timeout must be positive.");
        }
        Purge purge = new Purge(access, timeout, progress);
        purge.others.addAll(access.hosts());
        var _ = purge.everyShard(null)
                .thenCompose(done -> access.awaitErased(purge.left()))
                .thenCompose(done -> purge.everyShard(purge.id))
                .thenRun(purge::finish)
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        purge.result.completeExceptionally(Objects.requireNonNullElse(failure.getCause(), failure));
                    }
                });
        return purge.result;
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(1, deadline - access.nanos()));
    }

    private CompletableFuture<Void> everyShard(@Nullable UUID scrub) {
        AtomicInteger next = new AtomicInteger();
        return CompletableFuture.allOf(IntStream.range(0, SHARDS_AT_ONCE)
                .mapToObj(lane -> {
                    CompletableFuture<Boolean> ended = new CompletableFuture<>();
                    run(next.getAndIncrement(), next, scrub, ended);
                    return ended;
                })
                .toArray(CompletableFuture[]::new));
    }

    private void run(int shard, AtomicInteger next, @Nullable UUID scrub, CompletableFuture<Boolean> lane) {
        if (shard >= access.shards()) {
            lane.complete(true);
            return;
        }
        running.add(shard);
        access.purge(
                        shard,
                        scrub,
                        left(),
                        text -> report(shard, Math.min(next.get(), access.shards()), scrub != null, text))
                .whenComplete((phase, failure) -> {
                    running.remove(shard);
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    } else if (!result.isDone()) {
                        add(phase, scrub == null ? others : purged);
                        run(next.getAndIncrement(), next, scrub, lane);
                    }
                });
    }

    /** Follows one shard at a time. */
    private void report(int shard, int begun, boolean journals, String text) {
        if (access.shards() == 1) {
            progress.accept(text);
        } else if (journals) {
            progress.accept("All shards are done, and the nodes rewrite their journals. " + text);
        } else if (running.lower(shard) == null) {
            progress.accept((begun - running.size()) + " of " + access.shards() + " shards are done. Shard " + shard
                    + ", " + text);
        }
    }

    private synchronized void add(Phase phase, Set<String> nodes) {
        id = phase.id();
        holders = holders.with(phase.holders(), Long::sum);
        phase.members().forEach(member -> nodes.add(member.node()));
    }

    private void finish() {
        others.removeAll(purged);
        result.complete(new PurgeResult(List.copyOf(purged), sentences()));
    }

    private synchronized Map<String, String> sentences() {
        Map<String, String> all = new LinkedHashMap<>();
        if (holders.events() > 0) {
            all.put(
                    "events",
                    "The feed retains " + count(holders.events(), "event") + oldest(holders.eventAgeMillis()));
        }
        if (holders.keys() > 0) {
            all.put(
                    "keys",
                    "Replies are cached for " + count(holders.keys(), "idempotency key")
                            + oldest(holders.keyAgeMillis()));
        }
        if (holders.replies() > 0) {
            all.put(
                    "replies",
                    "Replies are cached for " + count(holders.replies(), "recent command")
                            + ". Purge again in 30 s, or later if a caller still waits for its reply.");
        }
        if (holders.timers() + holders.effects() > 0) {
            all.put(
                    "pending",
                    "Pending work remains: " + count(holders.timers(), "timer") + " and "
                            + count(holders.effects(), "effect")
                            + ". Purge again when those that concern the data have ended, or discard them.");
        }
        if (holders.plugins()) {
            all.put(
                    "plugins",
                    "Another journal or snapshot plugin has deleted the records. Its database may keep"
                            + " them until you vacuum it.");
        }
        if (!others.isEmpty()) {
            all.put(
                    "nodes",
                    "These nodes have no replica, so their disks were not purged: " + String.join(", ", others) + ".");
        }
        all.put(
                "backups",
                "Backups, exports, the targets of projections and the disks of former members are not changed. Nor is"
                        + " the archive of murmuration backup --follow, from which a restore can revive the data until"
                        + " its retention has passed.");
        return all;
    }

    private static String count(long count, String noun) {
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, count == 1 ? "" : "s");
    }

    private static String oldest(long millis) {
        return String.format(
                Locale.ROOT,
                ", of which the oldest is %,d s old. Purge again when those from before the deletion have expired.",
                millis / 1_000);
    }
}
