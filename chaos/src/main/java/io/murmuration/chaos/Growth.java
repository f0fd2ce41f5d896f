package io.murmuration.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The trend of one resource in one process: the medians of the first, middle and last third of its samples. The
 * resource leaks if it has risen by more than a tolerance and is still rising, which a pool that has filled is not.
 */
record Growth(String process, Kind kind, int samples, long spanMillis, long early, long middle, long late) {
    /** A new process loads classes, starts pools and fills bounded buffers. Its samples do not count. */
    static final Duration WARM_UP = Duration.ofMinutes(1);

    static final Duration INTERVAL = Duration.ofSeconds(20);
    static final int SAMPLES_MIN = 15;

    enum Kind {
        /** Idle pool threads come and go, which moves single samples by about five either way. */
        THREADS("threads", 6),
        DESCRIPTORS("descriptors", 4),
        HEAP("live heap", 3 << 20);

        final String label;
        final long tolerance;

        Kind(String label, long tolerance) {
            this.label = label;
            this.tolerance = tolerance;
        }

        long of(Resources sample) {
            return switch (this) {
                case THREADS -> sample.threads();
                case DESCRIPTORS -> sample.descriptors();
                case HEAP -> sample.heapBytes();
            };
        }

        String format(long value) {
            return this == HEAP ? String.format(Locale.ROOT, "%.1f MiB", value / 1048576.0) : Long.toString(value);
        }
    }

    /** The trends of all processes that lived long enough to be judged. */
    static List<Growth> of(List<Resources> samples) {
        Map<String, List<Resources>> processes = new LinkedHashMap<>();
        for (Resources sample : samples) {
            if (sample.ageMillis() >= WARM_UP.toMillis()) {
                processes
                        .computeIfAbsent(sample.process(), first -> new ArrayList<>())
                        .add(sample);
            }
        }
        List<Growth> trends = new ArrayList<>();
        for (List<Resources> own : processes.values()) {
            if (own.size() >= SAMPLES_MIN) {
                for (Kind kind : Kind.values()) {
                    trends.add(of(own, kind));
                }
            }
        }
        return trends;
    }

    private static Growth of(List<Resources> samples, Kind kind) {
        int count = samples.size();
        int third = count / 3;
        return new Growth(
                samples.get(0).process(),
                kind,
                count,
                samples.get(count - 1).atMillis() - samples.get(0).atMillis(),
                median(samples.subList(0, third), kind::of),
                median(samples.subList(third, count - third), kind::of),
                median(samples.subList(count - third, count), kind::of));
    }

    private static long median(List<Resources> samples, ToLongFunction<Resources> value) {
        return samples.stream().mapToLong(value).sorted().toArray()[samples.size() / 2];
    }

    boolean leaks() {
        return late - early > kind.tolerance && late - middle > kind.tolerance / 4;
    }

    /** For example {@code threads 31, 31, 32}. */
    String trend() {
        return kind.label + " " + kind.format(early) + ", " + kind.format(middle) + ", " + kind.format(late);
    }
}
