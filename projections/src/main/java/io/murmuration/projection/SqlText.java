package io.murmuration.projection;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the statements that end a transaction in a text of SQL, by PostgreSQL's rules for quotes and comments. */
final class SqlText {
    private static final Pattern ENDING = Pattern.compile(
            "(COMMIT|ROLLBACK|ABORT|END)( WORK| TRANSACTION)?( AND( NO)? CHAIN)?|PREPARE TRANSACTION '");
    private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$([\\p{L}_][\\p{L}\\d_]*)?\\$");

    /** Longer than any statement that ends a transaction. */
    private static final int HEAD_CHARS = 40;

    private final String sql;
    private int at;

    private SqlText(String sql) {
        this.sql = sql;
    }

    /**
     * Returns the first such statement, or null.
     *
     * @param postgres whether {@code END} commits; in other databases it only closes a block
     */
    static @Nullable String endOfTransaction(String sql, boolean postgres) {
        SqlText text = new SqlText(sql);
        boolean inFunction = false;
        while (text.at < sql.length()) {
            StringBuilder head = new StringBuilder();
            String previous = "";
            for (String token = text.next(); !token.equals(";"); token = text.next()) {
                inFunction |= previous.equalsIgnoreCase("BEGIN") && token.equalsIgnoreCase("ATOMIC");
                previous = token;
                if (head.length() < HEAD_CHARS) {
                    head.append(token).append(' ');
                }
            }
            String statement = head.toString().strip().toUpperCase(Locale.ROOT);
            if (statement.equals("END") && (inFunction || !postgres)) {
                inFunction = false;
            } else if (ENDING.matcher(statement).matches()) {
                return statement.replace(" '", "");
            }
        }
        return null;
    }

    /** Returns a word or a symbol. Anything quoted is one apostrophe, and the end is a semicolon. */
    private String next() {
        while (at < sql.length()) {
            if (Character.isWhitespace(sql.charAt(at))) {
                at++;
            } else if (sql.startsWith("--", at)) {
                skipPast("\n");
            } else if (sql.startsWith("/*", at)) {
                skipComment();
            } else {
                return skipQuoted() ? "'" : word();
            }
        }
        return ";";
    }

    private String word() {
        int start = at++;
        while (isInWord(start) && isInWord(at)) {
            at++;
        }
        return sql.substring(start, at);
    }

    private boolean isInWord(int index) {
        return index < sql.length() && Character.isJavaIdentifierPart(sql.charAt(index));
    }

    private boolean skipQuoted() {
        char first = sql.charAt(at);
        if (first == '\'' || first == '"') {
            at++;
            skipPast(String.valueOf(first));
            return true;
        }
        if (sql.regionMatches(true, at, "E'", 0, 2)) {
            at += 2;
            while (at < sql.length() && (sql.charAt(at) != '\'' || sql.startsWith("''", at))) {
                at += sql.charAt(at) == '\\' || sql.charAt(at) == '\'' ? 2 : 1;
            }
            at++;
            return true;
        }
        Matcher tag = first == '$' ? DOLLAR_QUOTE.matcher(sql).region(at, sql.length()) : null;
        if (tag == null || !tag.lookingAt()) {
            return false;
        }
        at = tag.end();
        skipPast(tag.group());
        return true;
    }

    /** Comments nest. */
    private void skipComment() {
        int depth = 0;
        do {
            int change = sql.startsWith("/*", at) ? 1 : sql.startsWith("*/", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        } while (depth > 0 && at < sql.length());
    }

    private void skipPast(String end) {
        int found = sql.indexOf(end, at);
        at = found < 0 ? sql.length() : found + end.length();
    }
}
