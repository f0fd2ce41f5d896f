package io.murmuration.tool.data;

import java.time.Duration;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An interval of PostgreSQL, whose three parts have their own signs. */
record PostgresInterval(long months, long days, Duration time) {
    private static final String CLOCK = "(?<sign>[+-])?(?<h>\\d+):(?<m>[0-5]\\d):(?<s>[0-5]\\d(?:\\.\\d{1,9})?) ";
    private static final String CALENDAR =
            "(?:(?<y>[+-]?\\d+) years? )?(?:(?<mon>[+-]?\\d+) mons? )?(?:(?<d>[+-]?\\d+) days? )?";
    private static final String SECONDS = "(?<s>-?\\d+(?:\\.\\d{1,9})?)";

    // One for each IntervalStyle. They match the text with a space after it.
    private static final Pattern POSTGRES = Pattern.compile(CALENDAR + "(?:" + CLOCK + ")?");
    private static final Pattern VERBOSE = Pattern.compile("@ (?:0 |" + CALENDAR
            + "(?:(?<h>-?\\d+) hours? )?(?:(?<m>-?\\d+) mins? )?(?:" + SECONDS + " secs? )?(?<ago>ago )?)");
    private static final Pattern STANDARD =
            Pattern.compile("0 |(?:(?<first>[+-])?(?<y>\\d+)-(?<mon>\\d+) )?(?:(?<d>[+-]?\\d+) " + CLOCK + ")?");
    private static final Pattern ISO =
            Pattern.compile("P(?=T?-?\\d)(?:(?<y>-?\\d+)Y)?(?:(?<mon>-?\\d+)M)?(?:(?<d>-?\\d+)D)?"
                    + "(?:T(?:(?<h>-?\\d+)H)?(?:(?<m>-?\\d+)M)?(?:" + SECONDS + "S)?)? ");

    /** Returns null for any other text. */
    static @Nullable PostgresInterval parse(String text) {
        Matcher parts = POSTGRES.matcher(text + " ");
        if (parts.matches()) {
            return of(parts, 1, 1, signOf(parts.group("sign")));
        } else if (parts.usePattern(VERBOSE).matches()) {
            int sign = parts.group("ago") == null ? 1 : -1;
            return of(parts, sign, sign, sign);
        } else if (parts.usePattern(STANDARD).matches()) {
            // The sign of the days also applies to a time without its own.
            return of(
                    parts,
                    signOf(parts.group("first")),
                    1,
                    signOf(parts.group(parts.group("sign") == null ? "d" : "sign")));
        }
        return parts.usePattern(ISO).matches() ? of(parts, 1, 1, 1) : null;
    }

    private static PostgresInterval of(Matcher parts, int monthSign, int daySign, int timeSign) {
        Duration time = Duration.parse("PT" + part(parts, "s") + "S")
                .plusHours(Long.parseLong(part(parts, "h")))
                .plusMinutes(Long.parseLong(part(parts, "m")));
        return new PostgresInterval(
                monthSign * (12L * Integer.parseInt(part(parts, "y")) + Integer.parseInt(part(parts, "mon"))),
                daySign * Long.parseLong(part(parts, "d")),
                time.multipliedBy(timeSign));
    }

    private static String part(Matcher parts, String name) {
        return Objects.requireNonNullElse(parts.group(name), "0");
    }

    private static int signOf(@Nullable String text) {
        return text != null && text.startsWith("-") ? -1 : 1;
    }
}
