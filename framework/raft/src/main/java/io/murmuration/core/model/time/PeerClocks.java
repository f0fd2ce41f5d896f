package io.murmuration.core.model.time;

import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The wall clocks of other nodes, from which a replica finds a time that one wrong clock cannot move. Each reading
 * advances with this node's monotonic clock, so it does not follow a jump of this node's wall clock. Thread-safe.
 */
public final class PeerClocks {
    /** A node uses its own clock while that is this close to the agreed time, because readings lag by their transit. */
    public static final long TOLERANCE_MILLIS = 1_000;

    /** A node that is down keeps its say for this long, so that a failed leader settles a tie after the election. */
    private static final long KEPT_NANOS = 600_000_000_000L;

    /** A late message looks like a clock that was set back, so that is believed only once it has lasted this long. */
    private static final long SETBACK_NANOS = 1_000_000_000;

    /** Holds the nodes that this one has heard recently. */
    private final Map<String, Reading> readings = new HashMap<>();

    /** The time of the last applied entry of each group that runs on this node, which advances likewise. */
    private final Map<String, Reading> logged = new HashMap<>();

    /** @param doubtedAt when the messages began to show an earlier time, or {@link Deadline#NEVER} */
    private record Reading(long millis, long readAt, long doubtedAt) {
        long millisAt(long now) {
            return millis + (now - readAt) / 1_000_000;
        }

        boolean hasExpired(long now) {
            return now - readAt > KEPT_NANOS;
        }

        Reading followedBy(Reading next) {
            long now = next.readAt;
            if (hasExpired(now) || next.millis >= millisAt(now) - TOLERANCE_MILLIS / 2) {
                return next;
            }
            if (doubtedAt == Deadline.NEVER) {
                return new Reading(millis, readAt, now);
            }
            return now - doubtedAt < SETBACK_NANOS ? this : next;
        }
    }

    /** Takes the wall clock that a message of another node has carried. */
    public synchronized void heard(String node, long millis, long now) {
        if (!readings.containsKey(node)) {
            readings.values().removeIf(each -> each.hasExpired(now));
        }
        readings.merge(node, new Reading(millis, now, Deadline.NEVER), Reading::followedBy);
    }

    /** Takes the time of a group's last applied entry. */
    public synchronized void applied(String group, long millis, long now) {
        logged.put(group, new Reading(millis, now, Deadline.NEVER));
    }

    public synchronized void stopped(String group) {
        logged.remove(group);
    }

    /**
     * Returns the median of this node's clock and those of the other voters, as far as it has heard them. Of two clocks
     * in the middle, the one that is nearer to the group's last entry, plus the time since it was applied, counts.
     *
     * @param own this node's wall clock
     */
    public synchronized long agreed(String group, Members members, String self, long own, long now) {
        List<Peer> voters = members.voters();
        long[] clocks = new long[voters.size() + 1];
        int count = 0;
        clocks[count++] = own;
        for (Peer voter : voters) {
            Reading reading = voter.node().equals(self) ? null : readings.get(voter.node());
            if (reading != null && !reading.hasExpired(now)) {
                clocks[count++] = reading.millisAt(now);
            }
        }
        Arrays.sort(clocks, 0, count);
        long earlier = clocks[(count - 1) / 2];
        long later = clocks[count / 2];
        Reading entry = earlier == later ? null : logged.get(group);
        long last = entry == null ? 0 : entry.millisAt(now);
        long median = later - last < last - earlier ? later : earlier;
        return Math.abs(median - own) <= TOLERANCE_MILLIS ? own : median;
    }
}
