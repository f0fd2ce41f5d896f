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
