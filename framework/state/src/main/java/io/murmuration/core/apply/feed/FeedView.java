package io.murmuration.core.apply.feed;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Describes the feed on one replica.
 *
 * @param active false until the group has activated the floor and this release's machine version, unless it has events
 *     or projections
 * @param first how many events this replica has dropped
 * @param end how many have been published
 * @param bytesMax the limit on this replica, which its heap may make lower than the declared one
 * @param ageMillis the age of the oldest event
 */
public record FeedView(
        boolean active,
        long first,
        long end,
        long bytes,
        long bytesMax,
        long declaredBytes,
        long ageMillis,
        List<Lag> projections) {
    /**
     * How far a projection is behind, as of its last report.
     *
     * @param millis the age of the oldest retained event that it has not processed
     * @param retentionUsed how close its next event is to being dropped, from 0 to 1
     * @param silentMillis the time since that report
     */
    public record Lag(ProjectionRecord projection, long events, long millis, double retentionUsed, long silentMillis) {
        /** Several takeovers would have happened in this time. */
        private static final long ABANDONED_MILLIS = 60_000;

        /** Its own failure, or else that events wait and no node reports; empty if there is neither. */
        public String failure() {
            return projection.failure().isEmpty()
                            && !projection.isHeld()
                            && Math.min(millis, silentMillis) > ABANDONED_MILLIS
                    ? "No node runs it. Start it, or if it was retired, run \"murmuration projections forget\"."
                    : projection.failure();
        }

        /** The same on a node that may hold projections, where it is no failure that none runs. */
        public String failure(boolean held) {
            return held ? projection.failure() : failure();
        }
    }

    /**
     * The view of a group that holds projections. One that is asked for by {@code name} is held even if it has never
     * run.
     */
    public FeedView held(String name) {
        List<Lag> known = projections.isEmpty() && !name.isEmpty()
                ? List.of(new Lag(ProjectionRecord.absent(name), end, 0, 0, 0))
                : projections;
        List<Lag> held = known.stream()
                .map(lag -> new Lag(
                        lag.projection().held(), lag.events(), lag.millis(), lag.retentionUsed(), lag.silentMillis()))
                .toList();
        return new FeedView(active, first, end, bytes, bytesMax, declaredBytes, ageMillis, held);
    }

    public boolean isCapped() {
        return bytesMax < declaredBytes;
    }

    public String capSentence() {
        return capSentence(bytesMax, declaredBytes);
    }

    public static String capSentence(long bytesMax, long declaredBytes) {
        return String.format(
                Locale.ROOT,
                "The heap limits the feed to %,d of the declared %,d bytes. To keep all, add murmuration-rocksdb"
                        + " and set murmuration.entities.storage = disk on every member.",
                bytesMax,
                declaredBytes);
    }

    /** Says why a projection cannot be rebuilt, or returns null. */
    public @Nullable String whyNoRebuild(ProjectionRecord projection) {
        if (projection.notes().standing() == ProjectionNotes.Standing.RESHARDED) {
            return ProjectionRecord.RESHARDED;
        }
        return switch (projection.rebuilds()) {
            case NEVER ->
                "The projection " + projection.name()
                        + " cannot delete what it has written. Give it an onReset function.";
            case FROM_START ->
                first == 0
                        ? null
                        : "The projection " + projection.name()
                                + " needs all events, but the oldest have been dropped. Let it start from"
                                + " the state, or resume it, which keeps its target.";
            case ALWAYS -> null;
        };
    }
}
