package io.murmuration.actor.metrics;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What each archiver has last reported to one replica. A report ages by the monotonic clock, so neither a wrong wall
 * clock nor another archiver hides one that has stopped. Thread-safe.
 */
public final class ArchiveReports {
    /** An archiver that has been silent for this long is forgotten when another one reports. */
    static final Duration MEMORY = Duration.ofDays(1);

    private static final int ARCHIVERS_MAX = 8;
    private static final long CLOCK_SLACK_MILLIS = 1_000;

    /**
     * One report.
     *
     * @param restorableMillis by the archiver's clock, or 0 if it vouches for no time
     * @param age how long ago that time was
     */
    public record Report(String archiver, long restorableMillis, Duration age) {}

    /**
     * The values of the metrics.
     *
     * @param restorableMillis a time that all archives have reached, and that is not in this node's future; or 0
     * @param ageSeconds by archiver; infinite for one without a restorable time
     */
    record Sample(long restorableMillis, Map<String, Double> ageSeconds) {}

    private record Heard(Report report, long atNanos) {
        Duration ageAt(long nanos) {
            return report.age().plusNanos(nanos - atNanos);
        }
    }

    /** In the order in which they were heard. */
    private final Map<String, Heard> heard = new LinkedHashMap<>();

    synchronized void add(Report report, long nanos) {
        heard.remove(report.archiver());
        heard.values().removeIf(other -> nanos - other.atNanos() > MEMORY.toNanos());
        if (heard.size() == ARCHIVERS_MAX) {
            heard.remove(heard.keySet().iterator().next());
        }
        heard.put(report.archiver(), new Heard(report, nanos));
    }

    /** Null unless an archiver has reported. */
    synchronized @Nullable Sample sample(long nanos, long millis) {
        long reached = Long.MAX_VALUE;
        Map<String, Double> ages = new HashMap<>();
        for (Heard each : heard.values()) {
            long reported = each.report().restorableMillis();
            long age = each.ageAt(nanos).toMillis();
            reached = Math.min(reached, reported <= millis - age + CLOCK_SLACK_MILLIS ? reported : millis - age);
            ages.put(each.report().archiver(), reported == 0 ? Double.POSITIVE_INFINITY : age / 1e3);
        }
        return heard.isEmpty() ? null : new Sample(Math.max(0, reached), ages);
    }
}
