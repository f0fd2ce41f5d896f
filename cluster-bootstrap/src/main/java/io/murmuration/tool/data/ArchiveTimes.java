package io.murmuration.tool.data;

import io.murmuration.tool.cli.CommandException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.DateTimeParseException;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoUnit;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQueries;
import java.util.Locale;

/** Reads and prints the times of the commands that use an archive. */
final class ArchiveTimes {
    private static final DateTimeFormatter INPUT = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .optionalStart()
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(ResolverStyle.STRICT);

    private static final DateTimeFormatter OUTPUT = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private static final int YEAR_MAX = 9999;

    private ArchiveTimes() {}

    /** Accepts ISO 8601, and the forms of {@code date --rfc-3339} and PostgreSQL. No time zone is assumed. */
    static Instant parse(String option, String text) {
        String example = " Write it like 2027-01-03T14:30:00Z or \"2027-01-03 15:30:00+01:00\".";
        TemporalAccessor parsed;
        try {
            parsed = INPUT.parse(text.strip()
                    .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d) ", "$1T")
                    .replaceFirst("(?i) ?(UTC|GMT)$", "Z")
                    .replaceFirst(" ([+-])", "$1"));
        } catch (DateTimeParseException malformed) {
            throw CommandException.unusable(
                    option + " is \"" + text + "\", which is not a date with a time and a UTC offset." + example);
        }
        if (parsed.query(TemporalQueries.offset()) == null) {
            throw CommandException.unusable(option + " is \"" + text
                    + "\", which has no UTC offset, so it could mean several times." + example);
        }
        OffsetDateTime time = OffsetDateTime.from(parsed);
        if (time.getYear() < 1 || time.getYear() > YEAR_MAX) {
            throw CommandException.unusable(option + " is \"" + text + "\", whose year is out of range." + example);
        }
        return time.toInstant().truncatedTo(ChronoUnit.MILLIS);
    }

    /** Always with milliseconds, so that times align and sort. */
    static String format(Instant time) {
        return OUTPUT.format(time);
    }

    static String format(long millis) {
        return format(Instant.ofEpochMilli(millis));
    }
}
