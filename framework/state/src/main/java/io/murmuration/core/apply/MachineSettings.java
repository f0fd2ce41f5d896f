package io.murmuration.core.apply;

/**
 * The limits of a {@link Machine}.
 *
 * @param snapshotBytes the bytes of entries that are applied between two snapshots
 * @param hashEvery the number of entries between two comparisons of outcome hashes; the same on all nodes of a group
 * @param sessions the limits of the session table; the same on all nodes of a group
 * @param watchBytes the maximum size of the history for watchers; 0 for none
 */
public record MachineSettings(long snapshotBytes, long hashEvery, Sessions.Bounds sessions, long watchBytes) {
    /** A snapshot every 32 MiB of log, a hash every 4,096 entries, and no history for watchers. */
    public static final MachineSettings DEFAULT = new MachineSettings(32L << 20, 4_096, Sessions.Bounds.DEFAULT, 0);

    /** The number of comparisons in an epoch, after which the hash chain restarts. */
    private static final long EPOCH_HASHES = 64;

    /** Checks that the snapshot and hash intervals are in range. */
    public MachineSettings {
        if (snapshotBytes < 1 || hashEvery < 1 || hashEvery > Long.MAX_VALUE / EPOCH_HASHES) {
            throw new IllegalArgumentException(
                    "The snapshot and hash intervals must be at least 1 and must not overflow, but are " + snapshotBytes
                            + " bytes and " + hashEvery + " entries.");
        }
    }

    /**
     * The length of a hash epoch. The outcome hash restarts after each index that is a multiple of it.
     *
     * @return the number of entries; the same on all nodes of a group
     */
    public long epochEntries() {
        return EPOCH_HASHES * hashEvery;
    }

    /**
     * Sets the snapshot interval.
     *
     * @param bytes the bytes of entries between two snapshots
     */
    public MachineSettings withSnapshotBytes(long bytes) {
        return new MachineSettings(bytes, hashEvery, sessions, watchBytes);
    }

    /**
     * Sets the hash interval.
     *
     * @param entries the entries between two hashes
     */
    public MachineSettings withHashEvery(long entries) {
        return new MachineSettings(snapshotBytes, entries, sessions, watchBytes);
    }

    /** Sets the limits of the session table. */
    public MachineSettings withSessions(Sessions.Bounds bounds) {
        return new MachineSettings(snapshotBytes, hashEvery, bounds, watchBytes);
    }

    /**
     * Sets the maximum size of the history for watchers.
     *
     * @param bytes the limit; 0 for no history
     */
    public MachineSettings withWatchBytes(long bytes) {
        return new MachineSettings(snapshotBytes, hashEvery, sessions, bytes);
    }
}
