package io.murmuration.actor.disk;

import io.murmuration.actor.StatusPart;
import io.murmuration.core.model.DiskLevel;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * Compares the free space of a node's volumes with the reserve that its replicas need to delete, take snapshots and
 * compact. It goes by what the file system reports, so the files of other programs count too. Thread-safe.
 */
public final class DiskSpace {

    /** A margin holds a small log with its spare segments, or what is written until a leader learns of a shortage. */
    private static final long MARGIN_BYTES_MAX = 256 << 20;

    private static final int MARGINS_PER_VOLUME = 16;

    /** A small table is compacted as a whole, and a large one a few files at a time. */
    private static final long TABLE_REWRITE_BYTES_MAX = 1L << 30;

    private static final long NODE_REWRITE_BYTES_MAX = 4L << 30;
    private static final long SNAPSHOT_NANOS_PER_BYTE = 100;
    private static final long SNAPSHOT_NANOS_PER_REPLICA = 20_000_000;

    /** The previous snapshot is deleted a moment after a save has ended. A node measures ten times a second. */
    private static final int DELETION_MEASUREMENTS = 5;

    private static final int DOWNLOAD_PAUSE_MEASUREMENTS = 36_000;

    /** No state in the heap brings this much free space near the reserve, because a snapshot has at most 2 GiB. */
    private static final long ANY_STATE_BYTES = 8L << 30;

    private static final long STRETCH_MAX = 32;

    /** A state needs room for a few snapshots, and for growth until it is measured again. */
    private static final long FREE_STATES_PER_STRETCH = 8;

    /** The parts of a data directory, each of which may have a volume of its own. */
    public enum Use {
        JOURNAL,
        SNAPSHOTS,
        TABLES
    }

    /** A file system. Its size is 0 if it is unknown. */
    public record Volume(long totalBytes, long freeBytes) {
        long marginBytes() {
            return Math.min(MARGIN_BYTES_MAX, totalBytes / MARGINS_PER_VOLUME);
        }
    }

    /** A download that did not fit, and the free space or the measurement at which it is tried again. */
    private record Postponed(long downloadedBytes, long freeBytes, long measurement) {}

    /** By group. It is kept here because the replica restarts. */
    private final Map<String, Postponed> postponed = new TreeMap<>();

    /** The groups whose last snapshot could not be saved. */
    private final Set<String> unsaved = new TreeSet<>();

    /** What the journal may still write. Half a margin stays free for reclaiming segments, and for a start. */
    private long overdraftBytes;

    private long measurements;
    private volatile Volume snapshots = new Volume(0, 0);
    private final long fixedReserveBytes;
    private final Set<Claim> claims = new LinkedHashSet<>();
    private volatile StatusPart.Disk status = StatusPart.Disk.AMPLE;
    private volatile Volume tables = new Volume(0, 0);
    private volatile long logBytesMax = Long.MAX_VALUE;
    private volatile long exemptBytes;
    private volatile long tablesReserveBytes;
    private volatile long snapshotNanos;

    /** @param fixedReserveBytes the reserve, or 0 to derive it from the data */
    public DiskSpace(long fixedReserveBytes) {
        this.fixedReserveBytes = fixedReserveBytes;
    }

    /** What one replica may have to write before it can free anything. */
    public final class Claim {
        private final Use use;
        private final Runnable levelChanged;
        private volatile long bytes;
        private long savingBytes;
        private long savingUntil;

        /** The space that the snapshot being saved has taken so far. */
        private long takenBytes;

        private Claim(Use use, Runnable levelChanged) {
            this.use = use;
            this.levelChanged = levelChanged;
        }

        public void set(long needed) {
            bytes = needed;
        }

        public void beginSave(long size) {
            synchronized (DiskSpace.this) {
                savingBytes = size;
                savingUntil = Long.MAX_VALUE;
                takenBytes = 0;
            }
        }

        public void endSave() {
            synchronized (DiskSpace.this) {
                bytes = savingBytes;
                savingUntil = measurements + DELETION_MEASUREMENTS;
            }
        }

        public DiskSpace space() {
            return DiskSpace.this;
        }

        public void release() {
            synchronized (DiskSpace.this) {
                claims.remove(this);
            }
        }
    }

    public synchronized Claim claim(Use use, Runnable levelChanged) {
        Claim claim = new Claim(use, levelChanged);
        claims.add(claim);
        return claim;
    }

    /** Takes a new measurement of all volumes. */
    public synchronized void measured(Map<Use, Volume> volumes) {
        measurements++;
        tables = volumes.getOrDefault(Use.TABLES, tables);
        postponed
                .values()
                .removeIf(until -> tables.freeBytes() >= until.freeBytes() || measurements >= until.measurement());
        long taken = takenBySaves(volumes.getOrDefault(Use.SNAPSHOTS, snapshots));
        StatusPart.Disk worst = StatusPart.Disk.AMPLE;
        Map<Use, Long> needs = new EnumMap<>(Use.class);
        volumes.keySet().forEach(use -> needs.put(use, neededFor(use)));
        long replicas = Math.max(1, claimed(Use.JOURNAL).count());
        for (Map.Entry<Use, Volume> each : volumes.entrySet()) {
            Volume volume = each.getValue();
            if (volume.totalBytes() == 0) {
                continue;
            }
            // Volumes of equal size count as one, which errs on the safe side.
            long needed = volumes.entrySet().stream()
                    .filter(other -> fixedReserveBytes == 0 && other.getValue().totalBytes() == volume.totalBytes())
                    .mapToLong(other -> needs.getOrDefault(other.getKey(), 0L))
                    .sum();
            long refill = 0;
            switch (each.getKey()) {
                case JOURNAL -> {
                    logBytesMax = Math.max(volume.marginBytes(), (volume.freeBytes() - needed) / 2);
                    overdraftBytes = volume.freeBytes() - volume.marginBytes() / 2;
                }
                case SNAPSHOTS -> exemptBytes = volume.marginBytes() / 4 / replicas;
                case TABLES -> {
                    refill = fixedReserveBytes == 0 ? claimed(Use.TABLES).max().orElse(0) : 0;
                    tablesReserveBytes = 2 * marginOf(volume) + needed;
                }
            }
            StatusPart.Disk own =
                    judge(volume, needed, refill, volume.totalBytes() == snapshots.totalBytes() ? taken : 0);
            worst = worst.level().reaches(own.level()) ? worst : own;
        }
        snapshotNanos = SNAPSHOT_NANOS_PER_BYTE * claimed(Use.SNAPSHOTS).sum() + SNAPSHOT_NANOS_PER_REPLICA * replicas;
        boolean changed = worst.level() != status.level();
        status = worst;
        if (changed) {
            claims.forEach(claim -> claim.levelChanged.run());
        }
    }

    /** Attributes the change of the free space to the snapshots that are being saved, up to their sizes. */
    private long takenBySaves(Volume volume) {
        long lost = snapshots.freeBytes() - volume.freeBytes();
        snapshots = volume;
        long sum = 0;
        for (Claim claim : claims) {
            if (measurements <= claim.savingUntil) {
                long taken = Math.max(0, Math.min(claim.savingBytes, claim.takenBytes + lost));
                lost -= taken - claim.takenBytes;
                claim.takenBytes = taken;
                sum += taken;
            }
        }
        return sum;
    }

    private LongStream claimed(Use use) {
        return claims.stream().filter(claim -> claim.use == use).mapToLong(claim -> claim.bytes);
    }

    private long neededFor(Use use) {
        return switch (use) {
            // A log claims what its entries will add to the snapshots.
            case JOURNAL -> 0;
            case SNAPSHOTS -> claimed(use).sum() + claimed(Use.JOURNAL).sum();
            case TABLES ->
                Math.min(
                        NODE_REWRITE_BYTES_MAX,
                        claimed(use)
                                .map(bytes -> Math.min(bytes, TABLE_REWRITE_BYTES_MAX))
                                .sum());
        };
    }

    private long marginOf(Volume volume) {
        return fixedReserveBytes == 0 ? volume.marginBytes() : fixedReserveBytes / 2;
    }

    private StatusPart.Disk judge(Volume volume, long needed, long refillBytes, long takenBySaves) {
        long margin = marginOf(volume);
        long reserve = needed + 2 * margin;
        // Snapshots use the reserve as intended, unless they take the last margin.
        long free = volume.freeBytes() + (volume.freeBytes() < margin ? 0 : takenBySaves);
        if (isBelow(DiskLevel.FULL, free, reserve, margin)) {
            return describe(
                    isBelow(DiskLevel.EXHAUSTED, free, reserve - margin, margin) ? DiskLevel.EXHAUSTED : DiskLevel.FULL,
                    free,
                    reserve,
                    "Unless a quorum of other members has room, commands that add data are refused.");
        } else if (!postponed.isEmpty() && volume.equals(tables)) {
            return describe(DiskLevel.LOW, free, reserve, "The refill of " + postponed.keySet() + " waits for space.");
        } else if (isBelow(DiskLevel.LOW, free, reserve + reserve / 2, margin)) {
            return describe(DiskLevel.LOW, free, reserve, "It will soon have no room for more data.");
        } else if (isBelow(DiskLevel.LOW, free, refillBytes + margin, margin)) {
            return describe(
                    DiskLevel.LOW,
                    free,
                    reserve,
                    "A refill would find no room for a second copy of its largest entity store.");
        }
        return StatusPart.Disk.AMPLE;
    }

    /** A level ends somewhat above its threshold, so that it does not change with every write. */
    private boolean isBelow(DiskLevel level, long free, long threshold, long margin) {
        return free < threshold + (status.level().reaches(level) ? margin / 4 : 0);
    }

    private static StatusPart.Disk describe(DiskLevel level, long free, long reserve, String consequence) {
        return new StatusPart.Disk(
                level,
                String.format(
                        Locale.ROOT,
                        "This node's data volume has %,d MiB free, and reserves %,d MiB for deleting, snapshots and"
                                + " compaction. %s Delete data, or free or enlarge the volume.",
                        free >> 20,
                        reserve >> 20,
                        consequence));
    }

    public StatusPart.Disk status() {
        return status;
    }

    /** The room for all logs. Refused commands are logged too, so the logs must shrink with the free space. */
    public long logBytesMax() {
        return logBytesMax;
    }

    /** Whether a plain state is so small that all such states together fit into a margin. */
    public boolean isExempt(long snapshotBytes) {
        return snapshotBytes <= exemptBytes;
    }

    /** A change in the size of a state that is too small to report. */
    public long negligibleBytes() {
        return Math.max(1, exemptBytes / 16);
    }

    /** Whether the size of a state cannot matter, so that it need not be measured. */
    public boolean fitsAnyState() {
        Volume volume = snapshots;
        return status.level() == DiskLevel.AMPLE && (volume.totalBytes() == 0 || volume.freeBytes() > ANY_STATE_BYTES);
    }

    /** The factor by which a state of this size may be measured less often. */
    public long measuringStretch(long stateBytes) {
        long stretch = snapshots.freeBytes() / Math.max(1, stateBytes) / FREE_STATES_PER_STRETCH;
        return status.level() == DiskLevel.AMPLE ? Math.max(1, Math.min(STRETCH_MAX, stretch)) : 1;
    }

    public synchronized void snapshotFails(String group, boolean fails) {
        if (fails) {
            unsaved.add(group);
        } else {
            unsaved.remove(group);
        }
    }

    /**
     * Counts what a log has appended, and returns what it may still append regardless of its limit. That is nothing
     * unless its snapshot does not fit, which only logged deletions can change.
     */
    public long overdraftAfter(String group, long appendedBytes) {
        if (!status.level().reaches(DiskLevel.FULL)) {
            return 0;
        }
        synchronized (this) {
            overdraftBytes -= appendedBytes;
            return unsaved.contains(group) ? Math.max(0, overdraftBytes) : 0;
        }
    }

    public long snapshotNanos() {
        return snapshotNanos;
    }

    /** A save that ran out of space could stall the journal meanwhile. */
    public synchronized boolean fitsSnapshot(long bytes) {
        return snapshots.totalBytes() == 0
                || snapshots.freeBytes() > bytes + Math.min(bytes, snapshots.marginBytes()) / 4;
    }

    public long freeForTables() {
        return tables.freeBytes();
    }

    /** Records that a download did not fit into the space that was free when it began. */
    public synchronized void postponeDownload(String group, long downloadedBytes, long freeBefore) {
        long wanted = Math.min(freeBefore, tables.freeBytes() + downloadedBytes + tables.marginBytes())
                + tables.marginBytes() / 2;
        postponed.put(group, new Postponed(downloadedBytes, wanted, measurements + DOWNLOAD_PAUSE_MEASUREMENTS));
    }

    /** Each futile download would exhaust this node's disk again. */
    public synchronized boolean mayDownload(String group, long bytes) {
        return postponed.computeIfPresent(group, (name, last) -> bytes < last.downloadedBytes() ? null : last) == null;
    }

    /** Whether a further table is about to take the reserve, which that table will also raise. */
    public boolean losesReserveTo(long downloadedBytes, long freeBefore) {
        Volume volume = tables;
        long stored = Math.max(0, Math.min(downloadedBytes, freeBefore - volume.freeBytes()));
        long raise = fixedReserveBytes == 0 ? Math.min(stored, TABLE_REWRITE_BYTES_MAX) : 0;
        return volume.totalBytes() > 0
                && !isExempt(downloadedBytes)
                && volume.freeBytes() < tablesReserveBytes + raise + marginOf(volume) / 2;
    }

    /** Whether the download of a table is about to take the journal's last space. */
    public boolean isFilledBy(long downloadedBytes) {
        Volume volume = tables;
        return volume.freeBytes() < Math.min(volume.marginBytes() / 2, downloadedBytes);
    }
}
