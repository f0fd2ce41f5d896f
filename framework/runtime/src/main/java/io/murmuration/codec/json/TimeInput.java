package io.murmuration.codec.json;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads timestamps in RFC 3339, and in the variants of it that languages, databases and browsers write. */
public final class TimeInput {
    /** A space stands for the offset's plus sign, because a URL turns that into one. */
    private static final Pattern TIMESTAMP = Pattern.compile(
            "(?<date>[+-]?\\d{4,10}-\\d\\d-\\d\\d)[T ](?<time>\\d\\d:\\d\\d)"
                    + "(?::(?<second>\\d\\d)(?:[.,](?<nanos>\\d{0,9}+)(?<finer>\\d*+))?)?"
                    + "(?<offset> ?(?:Z|UTC|(?<sign>[-+]| (?=\\d\\d:?\\d\\d))"
                    + "(?<hours>\\d\\d)(?::?(?<minutes>\\d\\d(?::\\d\\d)?))?))?"
                    + "(?<zone>\\[.*])?",
            Pattern.CASE_INSENSITIVE);

    private TimeInput() {}

    public static Instant instant(String text) {
        return Instant.parse(iso(text, true));
    }

    /** Reads a time without an offset as UTC. Empty if the text has another form. */
    public static Optional<Instant> assumingUtc(String text) {
        Matcher parts = TIMESTAMP.matcher(text);
        return parts.matches()
                ? Optional.of(instant(parts.group("offset") == null ? text + "Z" : text))
                : Optional.empty();
    }

    public static OffsetDateTime withOffset(String text) {
        return OffsetDateTime.parse(iso(text, true));
    }

    public static LocalDateTime local(String text) {
        return LocalDateTime.parse(iso(text, false));
    }

    /** ZonedDateTime.parse would replace an offset that the zone does not have at that time. */
    public static ZonedDateTime zoned(String text) {
        TemporalAccessor parsed = DateTimeFormatter.ISO_ZONED_DATE_TIME.parse(iso(text, true));
        ZonedDateTime time = ZonedDateTime.from(parsed);
        if (!time.getOffset().equals(ZoneOffset.from(parsed))) {
            throw new BadValue("has an offset that " + time.getZone() + " does not have at that time.");
        }
        return time;
    }

    /** Returns the form that java.time reads, or any other text unchanged. */
    private static String iso(String text, boolean needsOffset) {
        Matcher parts = TIMESTAMP.matcher(text);
        if (!parts.matches()) {
            return text;
        } else if (needsOffset != (parts.group("offset") != null)) {
            throw new BadValue(
                    needsOffset
                            ? "has no offset from UTC. Add Z, or one such as +01:00."
                            : "is a local time, which cannot keep an offset from UTC. Remove the offset.");
        } else if ("60".equals(parts.group("second"))) {
            throw new BadValue("is a leap second, which the service cannot store.");
        } else if (!part(parts, "finer", "").matches("0*")) {
            throw new BadValue("is more precise than a nanosecond. Round it to nine digits after the point.");
        }
        String local = parts.group("date") + "T" + parts.group("time") + ":" + part(parts, "second", "00") + "."
                + part(parts, "nanos", "0");
        String offset = part(parts, "sign", "+").replace(' ', '+') + part(parts, "hours", "00") + ":"
                + part(parts, "minutes", "00");
        return local + (needsOffset ? offset : "") + part(parts, "zone", "");
    }

    private static String part(Matcher parts, String name, String otherwise) {
        return Objects.requireNonNullElse(parts.group(name), otherwise);
    }
}
