package io.murmuration.actor.status;

import io.murmuration.core.election.Heard;
import io.murmuration.core.log.FollowerView;
import io.murmuration.core.log.FollowerView.ReplicationState;
import io.murmuration.core.log.Lag;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.core.snapshot.SnapshotsView.Served;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Explains why a member lags behind the leader's log, from what the leader's Election and Log actors know about it.
 *
 * @param follower the member's replication progress
 * @param heard the member's heartbeat status, or null if Election does not know the member yet
 * @param served the progress of its snapshot download from this node, or null if there is none
 * @param timeout T in nanoseconds
 */
record FollowerExplainer(
        FollowerView follower,
        @Nullable Heard heard,
        LogView log,
        @Nullable Served served,
        long timeout) {
    /** A live member answers a heartbeat every T/10, and an unresponsive one is sent one every T/2. */
    static final long SILENT_TIMEOUTS = 3;
    /** An idle Log actor is contacted every 2 T; a busy one responds when its disk write completes. */
    static final long LOG_SILENT_TIMEOUTS = 5;
    /** The number of election timeouts without progress that counts as a stall. */
    static final long STILL_TIMEOUTS = 4;
    /** A member that is advancing and lags by fewer entries counts as caught up, unless it lags steadily. */
    static final long BEHIND_ENTRIES = 1_000;

    /** Returns the problem, beginning with the member's name, or null if there is none. */
    @Nullable
    String reason() {
        String name = follower.peer().node();
        long end = log.last().index();
        if (follower.replicationState() == ReplicationState.DAMAGED) {
            return name + " has lost entries that it had acknowledged, so the leader neither replicates to it nor"
                    + " counts it toward a quorum in this term";
        }
        if (silence() >= SILENT_TIMEOUTS * timeout) {
            return follower.answered()
                    ? String.format(
                            Locale.ROOT,
                            "%s has not responded for %s and is known to have the log up to index %,d of %,d",
                            name,
                            seconds(silence()),
                            follower.match(),
                            end)
                    : name + " has not responded since this node began contacting it " + seconds(silence()) + " ago";
        }
        if (follower.silence() >= LOG_SILENT_TIMEOUTS * timeout) {
            return name + " responds to heartbeats, but its Log actor has not responded for "
                    + seconds(follower.silence());
        }
        if (heard != null && !heard.well()) {
            return name + " responds, but reports that it is shutting down or that its disk, Log actor or fold is"
                    + " stalled";
        }
        if (unapplied() > 0) {
            return String.format(Locale.ROOT, "%s has stored %,d entries that it has not applied", name, unapplied());
        }
        return follower.match() >= end ? null : lagging(name, end);
    }

    private @Nullable String lagging(String name, long end) {
        return switch (follower.replicationState()) {
            case LACKS -> name + " needs entries that this node no longer has, and there is no snapshot to offer";
            case OFFERED ->
                String.format(
                        Locale.ROOT,
                        "%s was offered the snapshot at index %,d, but has not started to download it",
                        name,
                        log.snapshot());
            case PULLS -> downloading(name, end);
            default -> slow(name, end);
        };
    }

    private String downloading(String name, long end) {
        if (served == null) {
            return String.format(
                    Locale.ROOT,
                    "%s is downloading or installing a snapshot; this node's snapshot is at index %,d of %,d",
                    name,
                    log.snapshot(),
                    end);
        }
        return served.received() == served.size()
                ? String.format(
                        Locale.ROOT,
                        "%s has received all %,d bytes of the snapshot at index %,d of %,d and is installing it",
                        name,
                        served.size(),
                        served.index(),
                        end)
                : String.format(
                        Locale.ROOT,
                        "%s is downloading the snapshot at index %,d of %,d and was sent %s",
                        name,
                        served.index(),
                        end,
                        partOf(served.received(), served.size()));
    }

    private @Nullable String slow(String name, long end) {
        long match = follower.match();
        if (follower.stillness() >= STILL_TIMEOUTS * timeout) {
            return String.format(
                    Locale.ROOT,
                    "%s responds, but has been stuck at index %,d of %,d for %s",
                    name,
                    match,
                    end,
                    seconds(follower.stillness()));
        }
        if (end - match < BEHIND_ENTRIES && follower.lag() == null) {
            return null;
        }
        return String.format(Locale.ROOT, "%s has the log up to index %,d of %,d", name, match, end)
                + (advice() == null ? " and is catching up" : "");
    }

    /**
     * Returns the problem and its remedy, or null if there is no problem.
     *
     * @param intactQuorum whether the voters that have lost no entries are a quorum
     */
    @Nullable
    String sentence(boolean intactQuorum) {
        String reason = reason();
        return reason == null ? null : reason + remedy(intactQuorum);
    }

    private String remedy(boolean intactQuorum) {
        if (follower.replicationState() == ReplicationState.DAMAGED) {
            String node = follower.peer().node();
            return intactQuorum
                    ? ". To replace that replica, " + Remedy.forceErase(node) + "." + Remedy.thenReplace(node)
                    : ". The other voters are no quorum, so erase nothing: this node may hold the only copy of"
                            + " acknowledged commands. Stop the members that have lost entries, because they can elect"
                            + " a leader without it, and put their newest disks back.";
        }
        if (silence() >= SILENT_TIMEOUTS * timeout) {
            return ". Check that it is running, has started this group and is reachable from this node.";
        }
        if (follower.silence() >= LOG_SILENT_TIMEOUTS * timeout || (heard != null && !heard.well())) {
            return ". Check its disk, and run explain on it.";
        }
        if (advice() != null) {
            return ". It cannot catch up at this load.";
        }
        return switch (follower.replicationState()) {
            case LACKS ->
                ". It cannot catch up until this node has a snapshot; run " + Remedy.command("snapshot") + " or"
                        + " call admin().requestSnapshot() on this node.";
            case OFFERED -> ". Check that node's log output for the reason.";
            case PULLS -> ". Wait; if it takes too long, check the network and its disk.";
            default ->
                follower.stillness() >= STILL_TIMEOUTS * timeout
                        ? ". Check its disk, and run explain on it."
                        : ". Wait; if the gap grows, reduce the load or give it a faster disk.";
        };
    }

    /** Why the member stays behind although it makes progress, and the remedy; null if that is not the case. */
    @Nullable
    String advice() {
        if (unapplied() > 0 && silence() < SILENT_TIMEOUTS * timeout) {
            return follower.peer().node()
                    + " cannot keep up, because it applies the entries more slowly than the leader."
                    + " Check what its folds wait for, give it more CPU time, replace it, or reduce the load.";
        }
        Lag lag = follower.lag();
        boolean advances = switch (follower.replicationState()) {
            case LACKS, DAMAGED -> false;
            case PULLS -> true;
            default -> follower.stillness() < STILL_TIMEOUTS * timeout;
        };
        return lag != null && lag.persists() && advances && silence() < SILENT_TIMEOUTS * timeout
                ? lag.advice(follower.peer().node())
                : null;
    }

    private long unapplied() {
        return heard == null ? 0 : heard.unapplied();
    }

    /** The time since any actor of the member last responded. */
    private long silence() {
        return heard == null ? follower.silence() : Math.min(follower.silence(), heard.silence());
    }

    static String partOf(long received, long size) {
        return String.format(
                Locale.ROOT, "%,d of %,d bytes (%d %%)", received, size, received * 100 / Math.max(1, size));
    }

    static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }
}
