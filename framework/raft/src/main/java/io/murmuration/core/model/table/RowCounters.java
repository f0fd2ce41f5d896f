package io.murmuration.core.model.table;

import java.util.List;

/** What a snapshot holds of timers, effects and idempotency keys that are rows. */
public record RowCounters(OfTimers timers, OfEffects effects, OfKeys keys) {
    public static final RowCounters INITIAL = new RowCounters(
            new OfTimers(0, List.of(new TimerList(0, 0), new TimerList(1, 0), new TimerList(2, 0))),
            new OfEffects(0, 0, 0),
            new OfKeys(0, 0, 0, 0, 0, 0, 0));

    /**
     * The timers.
     *
     * @param sequence that of the next timer
     * @param lists the parked timers, the scheduled ones, any that were retried together, those that are set aside, and
     *     the list {@link TimerList#ON_CLOCK} unless it is empty
     */
    public record OfTimers(long sequence, List<TimerList> lists) {
        public OfTimers {
            lists = List.copyOf(lists);
            if (lists.size() < 3) {
                throw new IllegalArgumentException("Timers have at least 3 lists, not " + lists.size() + ".");
            }
        }

        public long setAsideList() {
            long last = lists.get(lists.size() - 1).id();
            return last == TimerList.ON_CLOCK ? lists.get(lists.size() - 2).id() : last;
        }
    }

    public record TimerList(long id, int count) {
        /** The id of the list of timers with a wall-clock time. */
        public static final long ON_CLOCK = Long.MAX_VALUE;
    }

    /**
     * The effects.
     *
     * @param sequence that of the next effect
     */
    public record OfEffects(long sequence, int count, long bytes) {}

    /**
     * The idempotency keys. A key's position is the counted size of all keys that were used before it.
     *
     * @param first the position of the oldest key that has not been deleted
     * @param end the position of the next key
     * @param retainedFrom keys at lower positions have been dropped for room
     * @param retainedSinceMillis keys that were used earlier have expired
     * @param repliesFrom keys at lower positions have lost their replies; can differ between replicas
     * @param replyBytes the size of the other replies; can differ between replicas
     */
    public record OfKeys(
            long first,
            long end,
            long retainedFrom,
            long retainedSinceMillis,
            int count,
            long repliesFrom,
            long replyBytes,
            OfPartitions partitions) {
        /** Keys that have no partitions. */
        public OfKeys(
                long first,
                long end,
                long retainedFrom,
                long retainedSinceMillis,
                int count,
                long repliesFrom,
                long replyBytes) {
            this(first, end, retainedFrom, retainedSinceMillis, count, repliesFrom, replyBytes, OfPartitions.NONE);
        }
    }

    /**
     * How partitions share the room for idempotency keys.
     *
     * @param active whether the largest partition pays. It stays so if the machine gives up its partitions
     * @param separator that of the rule which the leader has logged last, or 0
     * @param refuses whether that leader refuses keys, so that small partitions may use a reserve
     * @param listedUntil keys from this position on are not listed by partition yet
     * @param gapBytes the counted size of the keys after the oldest that have been evicted
     */
    public record OfPartitions(boolean active, char separator, boolean refuses, long listedUntil, long gapBytes) {
        public static final OfPartitions NONE = new OfPartitions(false, '\0', false, 0, 0);
    }
}
