package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.data.archive.StoredTimeline.NamedBase;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a base is due, and which one replaces the older files. Bases age by the monotonic clock. Wall clocks
 * only give the age of a base that an earlier process has left, and one wrong clock cannot make that too high for
 * pruning. Only the archiver's thread may call it.
 */
final class Retention {
    /** The nodes' clocks date a base's files, and it may become usable this much later. */
    private static final Duration USABLE_DELAY = Duration.ofHours(1);

    /** The range of a base's age at a monotonic time. */
    private record Age(Duration least, Duration most, long atNanos) {}

    private final Archiver.Settings settings;
    private final Archiver.Host host;
    private final ArchiveDirectory directory;
    private final Map<NamedBase, Age> ages = new HashMap<>();

    /** The base whose files are read before it replaces others, and whether they are intact. */
    private @Nullable NamedBase checked;

    private CompletableFuture<Boolean> intact = CompletableFuture.completedFuture(false);
    private boolean started;

    Retention(Archiver.Settings settings, Archiver.Host host, ArchiveDirectory directory) {
        this.settings = settings;
        this.host = host;
        this.directory = directory;
    }

    /** A base has just become usable. */
    void added(NamedBase base) {
        ages.put(base, new Age(Duration.ZERO, Duration.ZERO, host.nanos().getAsLong()));
    }

    /** Whether the next base is due. The monotonic clock stops while a machine is suspended, so both clocks count. */
    boolean isSuccessorDue(NamedBase base, Instant now) {
        Age age = ages.get(base);
        return age == null
                || since(age).plus(age.most()).compareTo(settings.baseEvery()) >= 0
                || !now.isBefore(base.usableFrom().plus(settings.baseEvery()));
    }

    /** Keeps the newest intact base that is as old as the retention, and everything later. */
    void prune(Instant now, Instant nodesNow) throws IOException {
        if (!started) {
            directory.bases().forEach(base -> ages.put(base, estimate(base, now, nodesNow)));
        }
        // On a full disk, the process would end before a check in the background does.
        Executor checks = started ? host.checks() : Runnable::run;
        started = true;
        ArchiveDirectory.Kept kept;
        while ((kept = directory.newestThatReplacesFiles(this::isOldEnough)) != null) {
            if (!kept.base().equals(checked)) {
                checked = kept.base();
                Interval.Base files = kept.timeline().filesOf(checked);
                intact = CompletableFuture.supplyAsync(() -> isIntact(files), checks);
            }
            if (!intact.isDone()) {
                return;
            } else if (!intact.join() || !kept.timeline().hasFiles(kept.base())) {
                kept.timeline().forget(kept.base());
                host.listener()
                        .event("Base " + kept.base().base().id() + " is damaged, so the one before it stays. Run"
                                + " murmuration check-backup to see what can be restored.");
            } else if (directory.deleteBefore(kept)) {
                host.listener().event("Deleted the bases and entries that are older than the retention needs.");
            }
            ages.keySet().retainAll(directory.bases());
        }
    }

    private Age estimate(NamedBase base, Instant now, Instant nodesNow) {
        Instant taken = Collections.max(
                base.base().groups().stream().map(BackupInfo::taken).toList());
        Duration own = Duration.between(base.usableFrom(), now);
        Duration nodes = Duration.between(taken, nodesNow);
        Duration least = own.compareTo(nodes) <= 0 ? own : nodes.minus(USABLE_DELAY);
        return new Age(
                Collections.max(List.of(least, Duration.ZERO)),
                Collections.max(List.of(own, nodes, Duration.ZERO)),
                host.nanos().getAsLong());
    }

    private boolean isOldEnough(NamedBase base) {
        Age age = ages.get(base);
        return age != null && since(age).plus(age.least()).compareTo(settings.retention()) >= 0;
    }

    private Duration since(Age age) {
        return Duration.ofNanos(host.nanos().getAsLong() - age.atNanos());
    }

    private static boolean isIntact(Interval.Base base) {
        try {
            for (int group = 0; group < base.groups().size(); group++) {
                LogReplay.check(base, group);
            }
            return true;
        } catch (IOException unusable) {
            return false;
        }
    }
}
