package io.murmuration.core.snapshot;

import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;

/**
 * The small message with which a download asks whether its requests are lost. Its answer follows the chunks that were
 * requested before it.
 *
 * <p>Every release must answer it, so it is a pull of a snapshot that cannot exist: the index is negative, and the
 * checksum is the probe's number. A holder before 0.4.0 answers that it is gone. A later one sends an empty chunk with
 * its chunk size as the offset, which also shows that it reads {@link SnapshotPull#length}.
 */
final class DownloadProbe {
    private DownloadProbe() {}

    static SnapshotPull of(SnapshotId snapshot, long number) {
        return new SnapshotPull(new SnapshotId(snapshot.holder(), -snapshot.index(), number), snapshot.checksum());
    }

    static boolean isProbe(SnapshotId id) {
        return id.index() < 0;
    }

    static boolean isAbout(SnapshotId probe, SnapshotId snapshot) {
        return probe.index() == -snapshot.index();
    }

    static long number(SnapshotId probe) {
        return probe.checksum();
    }

    /** The snapshot that is being downloaded. */
    static SnapshotId snapshot(SnapshotPull probe) {
        return new SnapshotId(probe.id().holder(), -probe.id().index(), probe.offset());
    }
}
