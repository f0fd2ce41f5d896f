package io.murmuration.actor;

import io.murmuration.core.apply.ManagedView;
import io.murmuration.core.election.View;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.Notice;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.List;

/** One actor's part of a replica's {@link io.murmuration.Status}. */
public sealed interface StatusPart {
    /**
     * Election's part.
     *
     * @param view the core's view
     */
    record OfElection(View view) implements StatusPart {}

    /**
     * Log's part.
     *
     * @param view the core's view
     * @param otherGroups the nodes that belong to another group of the same name
     */
    record OfLog(LogView view, List<Notice> otherGroups) implements StatusPart {}

    /**
     * Machine's part.
     *
     * @param applied the last applied index
     * @param sessions the number of open sessions
     * @param hasState false while it waits for another member's state
     * @param paused whether folding is paused for a snapshot, hash or copy of the state
     * @param managed its timers, effects and idempotency keys
     */
    record OfMachine(long applied, int sessions, boolean hasState, boolean paused, ManagedView managed)
            implements StatusPart {
        public OfMachine(long applied, int sessions, boolean hasState, boolean paused) {
            this(applied, sessions, hasState, paused, ManagedView.EMPTY);
        }
    }

    /**
     * The part of Snapshots.
     *
     * @param view the core's view
     */
    record OfSnapshots(SnapshotsView view) implements StatusPart {}
}
