package io.murmuration.core.snapshot;

import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc.SnapshotWanted;
import io.murmuration.core.model.time.Deadline;
import java.util.List;

/**
 * The timing of a replica whose table is corrupt: when it asks the other members for a snapshot, and how long it
 * withholds its own. Not thread-safe.
 */
final class TableRepair {
    /** One request is sent per T, so this outlasts a member's pause between two snapshots for others. */
    static final int ASKS_IN_VAIN = Snapshots.TAKE_FOR_OTHERS_TIMEOUTS + 2;

    private static final int WITHHELD_TIMEOUTS_MAX = 7_200;

    private final SnapshotSettings settings;
    private final EffectBuffer out;
    private long asks;
    private long askAt;
    private int withheldTimeouts = ASKS_IN_VAIN;
    private long withheldUntil;

    TableRepair(SnapshotSettings settings, EffectBuffer out, long now) {
        this.settings = settings;
        this.out = out;
        this.askAt = now;
        this.withheldUntil = now;
    }

    /** A read error may pass, so the snapshot is offered again after a pause, which doubles. */
    void readFailed(long now) {
        if (!withholds(now)) {
            withheldTimeouts = Math.min(2 * withheldTimeouts, WITHHELD_TIMEOUTS_MAX);
            withheldUntil = Deadline.after(now, settings.timeouts(withheldTimeouts));
        }
    }

    boolean withholds(long now) {
        return now - withheldUntil < 0;
    }

    long askAt() {
        return askAt;
    }

    /** Asks the next member for a snapshot that reaches an index, unless a download is in progress. */
    void wake(List<Peer> others, long index, boolean busy, long now) {
        if (!Deadline.due(askAt, now)) {
            return;
        }
        askAt = Deadline.after(now, settings.timeouts(1));
        if (busy) {
            return;
        }
        if (!others.isEmpty()) {
            out.emit(new Effect.Send(others.get((int) (asks % others.size())).node(), new SnapshotWanted(index)));
        }
        asks++;
    }

    boolean hasAskedInVain() {
        return asks > ASKS_IN_VAIN;
    }
}
