package io.murmuration.tool.backup;

import io.murmuration.data.archive.ArchiveSource;
import io.murmuration.data.archive.Archiver;
import io.murmuration.tool.cli.CommandException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of a continuous backup. */
final class FollowOptions {
    private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

    @Option(
            names = "--follow",
            description = "Keep running, and archive base backups and the log in the directory --out, so that restore"
                    + " --until can go back to any time. Only for entities. --timeout then limits each download.")
    private boolean follow;

    @Option(
            names = "--retention",
            paramLabel = "TIME",
            converter = PeriodConverter.class,
            description = "With --follow, how far back the archive can restore. Default: 7d.")
    private @Nullable Duration retention;

    @Option(
            names = "--base-every",
            paramLabel = "TIME",
            converter = PeriodConverter.class,
            description = "With --follow, the time between base backups. Default: 24h.")
    private @Nullable Duration baseEvery;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            converter = PeriodConverter.class,
            description =
                    "With --follow, how often the newest restorable time advances, from 100ms to 5m. Default: 10s.")
    private @Nullable Duration interval;

    /** Requires a unit, because a retention of 7 seconds would delete what 7 days were meant to keep. */
    static final class PeriodConverter implements ITypeConverter<Duration> {
        private static final Pattern TIME = Pattern.compile("([0-9]{1,6})(ms|s|m|h|d)");
        private static final Map<String, Long> MILLIS =
                Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

        @Override
        public Duration convert(String text) {
            Matcher time = TIME.matcher(text);
            long millis = time.matches() ? Long.parseLong(time.group(1)) * MILLIS.getOrDefault(time.group(2), 0L) : 0;
            if (millis < 1) {
                throw new TypeConversionException(
                        "'" + text + "' is not a positive time with a unit, such as 10s, 30m, 12h or 7d");
            }
            return Duration.ofMillis(millis);
        }
    }

    /** Checks the options, and returns whether the backup is continuous. */
    boolean follows() {
        if (!follow && (retention != null || baseEvery != null || interval != null)) {
            throw CommandException.unusable("--retention, --base-every and --interval apply only with --follow.");
        } else if (interval != null
                && (interval.compareTo(INTERVAL_MIN) < 0 || interval.compareTo(ArchiveSource.Pins.INTERVAL_MAX) > 0)) {
            throw CommandException.unusable(
                    "--interval is " + interval.toMillis() + "ms; it must be from 100ms to 5m.");
        }
        return follow;
    }

    /** A retention of 1m may be meant as a month. */
    @Nullable
    String warning() {
        Archiver.Settings settings = settings("");
        return settings.retention().compareTo(settings.baseEvery()) >= 0
                ? null
                : "--retention is " + words(settings.retention()) + ", which is shorter than --base-every ("
                        + words(settings.baseEvery())
                        + "). After each base backup, the archive deletes all earlier times"
                        + " within " + words(settings.retention())
                        + ". The unit m means minutes; write a month as 30d.";
    }

    private static String words(Duration time) {
        List<String> names = List.of("day", "hour", "minute", "second", "millisecond");
        List<Long> millis = List.of(86_400_000L, 3_600_000L, 60_000L, 1_000L, 1L);
        int unit = 0;
        while (time.toMillis() % millis.get(unit) != 0) {
            unit++;
        }
        long count = time.toMillis() / millis.get(unit);
        return count + " " + names.get(unit) + (count == 1 ? "" : "s");
    }

    Archiver.Settings settings(String name) {
        return new Archiver.Settings(
                name,
                Objects.requireNonNullElse(interval, Duration.ofSeconds(10)),
                Objects.requireNonNullElse(baseEvery, Duration.ofDays(1)),
                Objects.requireNonNullElse(retention, Duration.ofDays(7)),
                Archiver.Settings.SEGMENT_BYTES);
    }
}
