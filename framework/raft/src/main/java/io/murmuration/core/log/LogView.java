package io.murmuration.core.log;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Notice;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A point-in-time view of a {@link ReplicatedLog}.
 *
 * @param durable the last index that is durable here
 * @param snapshot the last index that the newest snapshot includes, or 0
 * @param room its memory use and limit
 * @param oldestWrite how long writes have waited without one completing, in nanoseconds; 0 if there is none
 * @param outside why this node is not a member, or null if it is one
 * @param apart why this member does not count toward the quorum or has not caught up yet; otherwise null
 * @param leading the leader's view, or null if this node is not the leader
 */
public record LogView(
        EntryId last,
        long durable,
        long commit,
        long snapshot,
        Room room,
        long oldestWrite,
        Members members,
        @Nullable String outside,
        @Nullable String apart,
        @Nullable Leading leading) {
    /**
     * The log's memory use.
     *
     * @param queued the size of the queued proposals
     * @param usage the limit that the log is closest to
     * @param retained the size of all entries, in the heap or not
     */
    public record Room(long bytes, long queued, Usage usage, long retained) {}

    /** A limit of the log's size. */
    public enum Limit {
        HEAP("murmuration.log-bytes-max"),
        NODE_HEAP("its share of murmuration.heap-bytes-max or all-groups-bytes-max"),
        DISK("its share of murmuration.log-disk-bytes-max");

        private final String setting;

        Limit(String setting) {
            this.setting = setting;
        }

        public String setting() {
            return setting;
        }
    }

    /** How much counts against a limit at which a leader refuses commands. */
    public record Usage(long bytes, long bytesMax, Limit limit) {
        public double ratio() {
            return (double) bytes / Math.max(1, bytesMax);
        }

        boolean isExceeded() {
            return bytes > bytesMax;
        }

        Usage orFuller(Usage other) {
            return other.ratio() > ratio() ? other : this;
        }
    }

    /**
     * The part of the view that only a leader has.
     *
     * @param waits the first entry that must reach a majority for the commit index to advance, or null
     * @param change the membership change in progress and what it waits for, or null
     * @param transfer the progress of a leadership transfer, or null
     * @param refused the time since the last overload refusal, in nanoseconds; negative if there was none
     * @param refusedAsLate the same for a command that would have been answered too late
     * @param heldBy why the queued commands wait, or null
     * @param queuedNanos how long the first of them has waited, or 0
     * @param holdingBack the members that do not allow the next feature level, or have not announced it
     * @param holdingVersionBack the members that do not allow a machine version that another member implements
     * @param compares whether the next feature level waits for a comparison of the members' states
     * @param unverified why the last such comparison holds that level back, or null
     * @param settingsDiffer the members whose timing settings differ from the leader's
     */
    public record Leading(
            @Nullable EntryId waits,
            @Nullable String change,
            @Nullable String transfer,
            long refused,
            long refusedAsLate,
            @Nullable HoldReason heldBy,
            long queuedNanos,
            List<FollowerView> followers,
            List<String> holdingBack,
            List<String> holdingVersionBack,
            boolean compares,
            @Nullable String unverified,
            List<Notice> settingsDiffer) {

        /** Copies the lists. */
        public Leading {
            followers = List.copyOf(followers);
            holdingBack = List.copyOf(holdingBack);
            holdingVersionBack = List.copyOf(holdingVersionBack);
            settingsDiffer = List.copyOf(settingsDiffer);
        }
    }

    /** {@return the match index of each other member, by node; empty unless this Log leads} */
    public Map<String, Long> matched() {
        Map<String, Long> matched = new TreeMap<>();
        if (leading != null) {
            leading.followers().forEach(follower -> matched.put(follower.peer().node(), follower.counted()));
        }
        return matched;
    }

    /** {@return a description of the membership change in progress, or null} */
    public @Nullable String change() {
        return leading == null ? null : leading.change();
    }

    static LogView of(
            LogState state,
            MembersDesk members,
            Follower follower,
            Proposals proposals,
            @Nullable Leader leader,
            long now) {
        return new LogView(
                state.tail().last(),
                state.durability().durable(),
                state.commit(),
                state.prefix().index(),
                new Room(
                        state.tail().bytes() - state.tail().evictedBytes() + state.evictedHeapBytes(),
                        proposals.queueBytes(),
                        state.limits().usage(0),
                        state.tail().bytes()),
                state.durability().oldest(now),
                members.inForce(),
                members.whyOutside(),
                follower.whyApart(),
                leader == null ? null : leader.view(now));
    }

    static List<FollowerView> followers(Replication replication, long now) {
        List<FollowerView> followers = new ArrayList<>();
        replication.each(
                progress -> followers.add(FollowerView.of(progress, replication.silence(progress.peer(), now), now)));
        return followers;
    }
}
