package io.murmuration.projection;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the variables, such as {@code app.tenant}, that one shard's handlers may set. PostgreSQL cannot list
 * them, and {@code RESET ALL} would also erase those of the pool. They are therefore collected from the handlers' SQL
 * and from the policies of row-level security. A name that is no variable does no harm. Not thread-safe.
 */
final class PostgresVariables {
    private static final int NAMES_MAX = 64;

    private static final Pattern NAME = Pattern.compile(
            "\\b(?:SET\\s+(?:LOCAL\\s+|SESSION\\s+)?|(?:set_config|current_setting)\\s*\\(\\s*'+)"
                    + "([\\p{L}\\w$\"]{1,65}\\.[\\p{L}\\w$\".]{1,190})",
            Pattern.CASE_INSENSITIVE);

    /** To print a policy locks its table, so the equal policies of many tenants are printed once. */
    private static final String POLICIES = """
            SELECT concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid))
              FROM (SELECT DISTINCT ON (polqual::text, polwithcheck::text) * FROM pg_policy) AS policies
            UNION SELECT pg_get_functiondef(oid) FROM pg_proc WHERE prokind = 'f' AND oid IN (
              SELECT refobjid FROM pg_depend
                WHERE classid = 'pg_policy'::regclass AND refclassid = 'pg_proc'::regclass)""";

    private final Set<String> names = new LinkedHashSet<>();

    List<String> names() {
        return List.copyOf(names);
    }

    void addFrom(String sql) {
        Matcher found = NAME.matcher(sql);
        while (found.find()) {
            add(found.group(1).replace("\"", ""));
        }
    }

    /** Also reads the functions that the policies call. It needs a transaction of its own. */
    void addFromPolicies(Connection connection) throws SQLException {
        PostgresVariables found = new PostgresVariables();
        try (Statement statement = connection.createStatement()) {
            statement.execute("SET LOCAL lock_timeout = '1s'; SET LOCAL statement_timeout = '10s'");
            try (ResultSet rows = statement.executeQuery(POLICIES)) {
                while (rows.next()) {
                    found.addFrom(String.valueOf(rows.getString(1)));
                }
            }
        }
        // If this role may not read one of them, that must fail here instead of in each batch.
        var _ = PostgresSession.of(connection, found.names());
        found.names.forEach(this::add);
    }

    private void add(String name) {
        if (names.size() < NAMES_MAX) {
            names.add(name);
        }
    }
}
