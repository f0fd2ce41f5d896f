package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** The options that say how the columns of a plain file become entities and rows. See {@link FileOptions}. */
final class ColumnOptions {
    /** How a file escapes its values. Text is the default format of PostgreSQL's COPY. */
    enum Format {
        CSV,
        TEXT,
        JSON
    }

    @Option(
            names = "--key",
            split = ",",
            paramLabel = "[NAME:]COLUMN",
            description = "The column with the key, or one for each file. Default: key, id, or the name that"
                    + " commands give it. NAME limits an option to one kind, table or file.")
    List<String> keys = new ArrayList<>();

    @Option(
            names = "--owner",
            split = ",",
            paramLabel = "[NAME:]COLUMN",
            description = "The column with the key of a row's entity. Default: one like customer_id.")
    List<String> owners = new ArrayList<>();

    @Option(
            names = "--ignore",
            split = ",",
            paramLabel = "[NAME:]COLUMN",
            description = "Columns that are not imported.")
    List<String> ignored = new ArrayList<>();

    @Option(
            names = "--initial",
            split = ",",
            paramLabel = "[NAME:]FIELD",
            description = "Fields that have the initial entity's value where the file has none.")
    List<String> initial = new ArrayList<>();

    @Option(
            names = "--nullable",
            split = ",",
            paramLabel = "[NAME:]FIELD",
            description = "Fields that are null where the file has no value.")
    List<String> nullable = new ArrayList<>();

    @Option(
            names = "--format",
            split = ",",
            paramLabel = "[NAME:]FORMAT",
            description = "One of csv, json, and text for the default format of PostgreSQL's COPY."
                    + " The first two are usually detected.")
    List<String> formats = new ArrayList<>();

    @Option(
            names = "--null",
            paramLabel = "[NAME:]TEXT",
            description = "The cell that stands for a missing value. Default: that of PostgreSQL's COPY.")
    List<String> nulls = new ArrayList<>();

    @Option(
            names = "--encoding",
            paramLabel = "CHARSET",
            description = "That of a file without a byte order mark. Default: UTF-8.")
    Charset encoding = UTF_8;

    private static final Pattern SEPARATORS = Pattern.compile("[\\s\\h_-]");

    /** Makes {@code Created At}, {@code created_at} and {@code createdAt} equal. */
    static String normal(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    static boolean lists(Collection<String> names, String name) {
        return names.stream().map(ColumnOptions::normal).anyMatch(normal(name)::equals);
    }
}
