package io.murmuration.actor.metrics;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What each archiver has last reported to one replica. A report ages by the monotonic clock, so neither a wrong wall
 * clock nor another archiver hides one that has stopped. Thread-safe.
 */
public final class ArchiveReports {
    /** Stands for the archivers of 0.5.0, which send only their timeline. */
    static final String UNNAMED = "unnamed";

    /** An archiver that has been silent for this long is forgotten when another one reports. */
    static final Duration MEMORY = Duration.ofDays(1);

    private static final int ARCHIVERS_MAX = 8;
    private static final long CLOCK_SLACK_MILLIS = 1_000;

    /**
     * One report.
     *
     * @param archiver null from 0.5.0
     * @param restorableMillis by the archiver's clock, or 0 if it vouches for no time
     * @param age how long ago that time was; null from 0.5.0
     * @param released whether it needs none of the log
     */
    public record Report(
            @Nullable String archiver,
            String timeline,
            long restorableMillis,
            @Nullable Duration age,
            boolean released) {}

    /**
     * The values of the metrics.
     *
     * @param restorableMillis a time that all archives have reached, and that is not in this node's future; or 0
     * @param ageSeconds by archiver; infinite for one without a restorable time
     */
    record Sample(long restorableMillis, Map<String, Double> ageSeconds) {}

    private record Heard(Report report, Duration age, long atNanos) {
        Duration ageAt(long nanos) {
            return age.plusNanos(nanos - atNanos);
        }
    }

    /** In the order in which they were heard. */
    private final Map<String, Heard> heard = new LinkedHashMap<>();

    synchronized void add(Report report, long nanos, long millis) {
        String key = Objects.requireNonNullElse(report.archiver(), report.timeline());
        Heard last = heard.remove(key);
        Duration age = report.age();
        if (age == null) {
            age = last != null && last.report().restorableMillis() == report.restorableMillis()
                    ? last.ageAt(nanos)
                    : Duration.ofMillis(Math.max(0, millis - report.restorableMillis()));
        }
        heard.values()
                .removeIf(other -> nanos - other.atNanos() > MEMORY.toNanos() || succeeds(report, other.report()));
        if (heard.size() == ARCHIVERS_MAX) {
            heard.remove(heard.keySet().iterator().next());
        }
        heard.put(key, new Heard(report, age, nanos));
    }

    /** An archiver of 0.5.0 gets another key with its next timeline, and when it is upgraded. */
    private static boolean succeeds(Report report, Report earlier) {
        return earlier.archiver() == null
                && (earlier.released() || earlier.timeline().equals(report.timeline()));
    }

    /** Null unless an archiver has reported. */
    synchronized @Nullable Sample sample(long nanos, long millis) {
        long reached = Long.MAX_VALUE;
        Map<String, Double> ages = new HashMap<>();
        for (Heard each : heard.values()) {
            long reported = each.report().restorableMillis();
            long age = each.ageAt(nanos).toMillis();
            reached = Math.min(reached, reported <= millis - age + CLOCK_SLACK_MILLIS ? reported : millis - age);
            ages.merge(
                    Objects.requireNonNullElse(each.report().archiver(), UNNAMED),
                    reported == 0 ? Double.POSITIVE_INFINITY : age / 1e3,
                    Math::max);
        }
        return heard.isEmpty() ? null : new Sample(Math.max(0, reached), ages);
    }
}
