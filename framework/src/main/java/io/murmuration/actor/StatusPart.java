package io.murmuration.actor;

import io.murmuration.core.election.View;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.Notice;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.List;

/** One actor's part of a replica's {@link io.murmuration.Status}. */
public sealed interface StatusPart {
    /**
     * What Election knows.
     *
     * @param view as its core sees it
     */
    record OfElection(View view) implements StatusPart {}

    /**
     * What Log knows.
     *
     * @param view as its core sees it
     * @param otherGroups the nodes that belong to another group of this name
     */
    record OfLog(LogView view, List<Notice> otherGroups) implements StatusPart {}

    /**
     * What Machine knows.
     *
     * @param applied the last applied index
     * @param sessions how many sessions are open
     * @param hasState false while it waits for the state of another member
     * @param paused whether folding waits for a snapshot of a mutable state
     */
    record OfMachine(long applied, int sessions, boolean hasState, boolean paused) implements StatusPart {}

    /**
     * What Snapshots knows.
     *
     * @param view as its core sees it
     */
    record OfSnapshots(SnapshotsView view) implements StatusPart {}
}
