package io.murmuration.tool.data;

import java.util.TimeZone;

/**
 * Jackson reads a {@code java.sql.Date} as midnight UTC, but writes its day in the default time zone. West of Greenwich
 * that is the day before, so no node there can have stored one, and the tool must leave that zone to copy it.
 */
final class SqlDates {
    private SqlDates() {}

    static void chooseTimeZone(Application application) {
        if (TimeZone.getDefault().getRawOffset() < 0 && application.json.mayContain("java.sql.Date")) {
            System.err.println("The tool uses the time zone UTC, because a java.sql.Date would lose a day in "
                    + TimeZone.getDefault().getID()
                    + ". If a fold or migration uses the default zone, set TZ to that of the nodes.");
            TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        }
    }
}
