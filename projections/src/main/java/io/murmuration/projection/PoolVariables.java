package io.murmuration.projection;

import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;

/**
 * Refuses a pool that sets a variable such as {@code app.tenant} once for each connection. {@link PostgresSession}
 * would erase it, also for the pool's other users.
 */
final class PoolVariables {
    /** Those of HikariCP, Commons DBCP and Tomcat. JDBC itself has no such property. */
    private static final List<String> GETTERS = List.of("getConnectionInitSql", "getConnectionInitSqls", "getInitSQL");

    private static final Pattern SETS_VARIABLE = Pattern.compile(
            "\\b(SET\\s+(SESSION\\s+)?|set_config\\s*\\(\\s*')[\\p{L}\\w$\"]+\\.", Pattern.CASE_INSENSITIVE);

    private PoolVariables() {}

    static void requireNone(String projection, DataSource pool) {
        if (GETTERS.stream()
                .anyMatch(getter -> SETS_VARIABLE.matcher(read(pool, getter)).find())) {
            throw new IllegalArgumentException("The projection " + projection + " resets all variables before each"
                    + " event, which would erase one that its pool's initial SQL sets. Remove that statement, and"
                    + " give the value in the JDBC URL, as in options=-c%20app.tenant=acme.");
        }
    }

    private static String read(DataSource pool, String getter) {
        try {
            return String.valueOf(pool.getClass().getMethod(getter).invoke(pool));
        } catch (ReflectiveOperationException anotherPool) {
            return "";
        }
    }
}
