package io.murmuration.actor;

import io.murmuration.actor.memory.MemoryView;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.election.View;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.DiskLevel;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.snapshot.SnapshotsView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One actor's part of a replica's {@link io.murmuration.Status}. */
public sealed interface StatusPart {
    /**
     * Election's part.
     *
     * @param contacts whom it hears
     */
    record OfElection(View view, Contacts contacts) implements StatusPart {}

    /**
     * Whom Election hears.
     *
     * @param quiescent whether the group is quiescent, so that silence is normal
     * @param silenceNanos the time since the last message of each node that has sent one
     * @param starvation the cause and the remedy if this node is starved of CPU, and so hears everything late
     * @param noRedundancy a message if the group's service has shards without other members
     */
    record Contacts(
            boolean quiescent,
            Map<String, Long> silenceNanos,
            @Nullable String starvation,
            @Nullable String noRedundancy) {
        public static final Contacts NONE = new Contacts(false, Map.of());

        public Contacts(boolean quiescent, Map<String, Long> silenceNanos) {
            this(quiescent, silenceNanos, null, null);
        }
    }

    /**
     * Log's part.
     *
     * @param notices what is known of other nodes
     * @param termStarts the first retained entry of each of the newest terms, oldest first
     */
    record OfLog(LogView view, PeerNotices notices, List<EntryId> termStarts) implements StatusPart {
        /** The maximum size of {@link #termStarts}. */
        public static final int TERMS_MAX = 64;
    }

    /**
     * Machine's part.
     *
     * @param applied the last applied index
     * @param hasState false while it waits for another member's state
     * @param paused whether folding is paused for a snapshot, hash or copy of the state
     * @param managed its timers, effects and idempotency keys
     * @param table its entities; null if the machine has none, or there is no state
     * @param unreadable why its table could not be loaded at the start, or empty
     */
    record OfMachine(
            long applied,
            int sessions,
            boolean hasState,
            boolean paused,
            ManagedView managed,
            @Nullable TableView table,
            String unreadable,
            MemoryView memory,
            @Nullable FeedView feed,
            Folds folds,
            Disk disk)
            implements StatusPart {

        public OfMachine(long applied, int sessions, boolean hasState, boolean paused, ManagedView managed) {
            this(applied, sessions, hasState, paused, managed, null, "", MemoryView.NONE, null, Folds.FINE, Disk.AMPLE);
        }
    }

    /**
     * What the checks of the folds have found.
     *
     * @param suspended whether nothing is applied because of another replica's replay mismatch
     * @param unchecked what the replay check has skipped since the last snapshot, or empty
     */
    record Folds(boolean suspended, String unchecked) {
        public static final Folds FINE = new Folds(false, "");
    }

    /**
     * The node's disk space.
     *
     * @param sentence the problem and its remedy, or empty
     */
    record Disk(DiskLevel level, String sentence) {
        public static final Disk AMPLE = new Disk(DiskLevel.AMPLE, "");
    }

    /** The part of Snapshots. */
    record OfSnapshots(SnapshotsView view) implements StatusPart {}
}
