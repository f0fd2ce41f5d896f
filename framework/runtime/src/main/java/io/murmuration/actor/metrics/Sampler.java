package io.murmuration.actor.metrics;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Takes one sample of all groups and the storage, without waiting long for any. Used by the sampling thread only. */
final class Sampler {
    /** Requests are sent in batches, so that commands and heartbeats do not queue behind a thousand of them. */
    private static final int BATCH_GROUPS = 32;

    private static final long BATCH_WAIT_MILLIS = 10;
    private static final long FINAL_WAIT_MILLIS = 300;

    private final Collection<GroupProbe> probes;
    private final @Nullable StorageProbe storage;
    private final int groupsMax;
    private final CacheCounters cache = new CacheCounters();

    /** {@code probes} is a live view that other threads modify. */
    Sampler(Collection<GroupProbe> probes, @Nullable StorageProbe storage, int groupsMax) {
        this.probes = probes;
        this.storage = storage;
        this.groupsMax = groupsMax;
    }

    GaugeValues sample() throws InterruptedException {
        List<GroupProbe> groups = List.copyOf(probes);
        List<CompletableFuture<?>> replies = new ArrayList<>();
        if (storage != null) {
            replies.add(storage.ask());
        }
        for (int from = 0; from < groups.size(); from += BATCH_GROUPS) {
            List<CompletableFuture<?>> batch = new ArrayList<>();
            groups.subList(from, Math.min(groups.size(), from + BATCH_GROUPS)).forEach(probe -> batch.add(probe.ask()));
            await(batch, BATCH_WAIT_MILLIS);
            replies.addAll(batch);
        }
        await(replies, FINAL_WAIT_MILLIS);
        List<GroupSample> samples = groups.stream().map(GroupProbe::sample).toList();
        samples.stream()
                .map(GroupSample::table)
                .flatMap(Stream::ofNullable)
                .forEach(table -> cache.advanceTo(table.cache()));
        GaugeValues gauges = GroupGauges.of(samples, groupsMax);
        if (storage != null) {
            storage.addTo(gauges);
        }
        return gauges;
    }

    CacheCounters cache() {
        return cache;
    }

    /** Not {@code allOf}, which would add a dependent to a hung request's future at every sample. */
    private static void await(List<CompletableFuture<?>> replies, long millis) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        try {
            for (CompletableFuture<?> reply : replies) {
                reply.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException | ExecutionException late) {
            // The probe reports its previous reply.
        }
    }
}
