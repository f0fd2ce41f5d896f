package io.murmuration.tool.sql;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A DuckDB file with a copy of a service's data. A query cannot change it, or reach any other file or the network. */
public record Database(Driver driver, Path file, Path scratch, String memory) {
    private static final int THREADS_MAX = 4;
    private static final ObjectMapper JSON = TableFile.JSON;

    /** A remark on the whole copy, or on a table. */
    public record Note(String table, String text) {}

    /** What the copy is of. */
    public record Origin(String description, Instant taken, List<Note> notes) {}

    /** Whether a file begins like a database. */
    public static boolean isOne(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(12), StandardCharsets.ISO_8859_1).startsWith("DUCK", 8);
        }
    }

    static String name(String name) {
        return '"' + name.replace("\"", "\"\"") + '"';
    }

    static String text(String text) {
        return "'" + text.replace("'", "''") + "'";
    }

    /** Appends underscores until a name differs from all that are used, in more than case. */
    public static String unused(String wanted, Set<String> used) {
        String name = wanted;
        while (!used.add(name.toLowerCase(Locale.ROOT))) {
            name += "_";
        }
        return name;
    }

    /**
     * Parses a query before its data is copied, and throws if it has a mistake.
     *
     * @return false if it is known not to read {@code _value}, which doubles the size of a copy
     */
    public static boolean mayReadValues(Driver driver, String query) throws SQLException, IOException {
        try (java.sql.Connection connection = driver.connect("jdbc:duckdb:", new Properties())) {
            JsonNode parsed = parse(connection, query);
            if (parsed.path("error_type").asText().equals("parser")) {
                int position = parsed.path("position").asInt(-1);
                throw new SQLException(
                        "Parser Error: " + parsed.path("error_message").asText()
                                + (position < 0 ? "" : ", at character " + (position + 1) + " of the query"));
            }
            return parsed.path("error").asBoolean()
                    || query.toLowerCase(Locale.ROOT).contains("_value")
                    || parsed.findValuesAsText("class").contains("STAR");
        }
    }

    /** Returns the syntax tree. For statements other than queries, it has only an error. */
    private static JsonNode parse(java.sql.Connection connection, String query) throws SQLException, IOException {
        try (PreparedStatement parse = connection.prepareStatement("SELECT json_serialize_sql(?::VARCHAR)")) {
            parse.setString(1, query);
            try (ResultSet row = parse.executeQuery()) {
                row.next();
                return JSON.readTree(row.getString(1));
            }
        }
    }

    private java.sql.Connection open(boolean readOnly) throws SQLException {
        // Results are not streamed, because the driver ends a stream that fails like a complete one.
        Properties options = new Properties();
        options.putAll(Map.of(
                "duckdb.read_only",
                Boolean.toString(readOnly),
                "autoinstall_known_extensions",
                "false",
                "autoload_known_extensions",
                "false",
                "memory_limit",
                memory,
                "threads",
                Integer.toString(Math.min(THREADS_MAX, Runtime.getRuntime().availableProcessors())),
                "temp_directory",
                scratch.resolve("spilled").toString()));
        if (file.toString().contains(";")) {
            throw CommandException.unusable("DuckDB cannot open a path with a semicolon, such as " + file + ".");
        }
        return driver.connect("jdbc:duckdb:" + file.toAbsolutePath(), options);
    }

    /**
     * Creates the file from closed tables.
     *
     * @param loads true to load and delete their files. Otherwise they must be in {@link #scratch}, where a query reads
     *     the columns that it needs
     */
    public void create(
            String description, Instant taken, List<String> notes, Collection<TableFile> tables, boolean loads)
            throws SQLException, IOException {
        try (java.sql.Connection connection = open(false);
                Statement sql = connection.createStatement()) {
            sql.execute("SET TimeZone = 'UTC'");
            sql.execute("CREATE SCHEMA murmuration");
            sql.execute("CREATE TABLE murmuration.origin AS SELECT " + text(description) + " AS description, "
                    + text(taken.toString()) + " AS taken");
            List<ConstantCheck.Field> fields =
                    tables.stream().flatMap(table -> table.fields().stream()).toList();
            sql.execute("CREATE TABLE murmuration.fields AS SELECT " + text(JSON.writeValueAsString(fields)));
            sql.execute("CREATE TABLE murmuration.notes (subject VARCHAR, note VARCHAR)");
            try (PreparedStatement insert =
                    connection.prepareStatement("INSERT INTO murmuration.notes VALUES (?, ?)")) {
                for (Note note : Stream.concat(
                                notes.stream().map(text -> new Note("", text)),
                                tables.stream()
                                        .flatMap(table -> table.notes.stream().map(text -> new Note(table.name, text))))
                        .toList()) {
                    insert.setString(1, note.table());
                    insert.setString(2, note.text());
                    insert.execute();
                }
            }
            for (TableFile table : tables) {
                sql.execute("CREATE " + (loads ? "TABLE " : "VIEW ") + name(table.name) + " AS " + table.select());
                if (loads) {
                    Files.delete(table.file);
                }
            }
        }
    }

    /** Passes on what the copy is of, and then prints the result of a query. */
    public void query(String query, Consumer<Origin> origin, ResultPrinter printer) throws SQLException, IOException {
        try (java.sql.Connection connection = open(true);
                Statement sql = connection.createStatement();
                Stream<Path> files = Files.list(scratch)) {
            sql.execute(files.map(Path::toString)
                    .filter(path -> path.endsWith(TableFile.SUFFIX))
                    .map(Database::text)
                    .collect(Collectors.joining(", ", "SET allowed_paths = [", "]")));
            sql.execute("SET TimeZone = 'UTC'; SET enable_external_access = false; SET lock_configuration = true");
            origin.accept(originIn(sql));
            try (ResultSet row = sql.executeQuery("FROM murmuration.fields")) {
                row.next();
                ConstantCheck.check(
                        parse(connection, query),
                        List.of(JSON.readValue(row.getString(1), ConstantCheck.Field[].class)));
            }
            if (!sql.execute(query)) {
                throw CommandException.unusable("The last statement has no result. End with a query.");
            }
            try (ResultSet rows = sql.getResultSet()) {
                printer.print(rows);
            }
        }
    }

    /** Throws unless the file is a copy that this class has created. */
    public void requireOwn() throws SQLException {
        try (java.sql.Connection connection = open(true);
                Statement sql = connection.createStatement()) {
            var _ = originIn(sql);
        }
    }

    private Origin originIn(Statement sql) throws SQLException {
        List<Note> notes = new ArrayList<>();
        try (ResultSet rows = sql.executeQuery("FROM murmuration.notes")) {
            while (rows.next()) {
                notes.add(new Note(rows.getString(1), rows.getString(2)));
            }
        } catch (SQLException foreign) {
            throw CommandException.unusable(file + " was not written by murmuration sql --save.");
        }
        try (ResultSet row = sql.executeQuery("FROM murmuration.origin")) {
            row.next();
            return new Origin(row.getString(1), Instant.parse(row.getString(2)), notes);
        }
    }
}
