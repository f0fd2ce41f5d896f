package io.murmuration.tool.data;

import io.murmuration.tool.cli.CommandException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The column options as they apply to one file. A value with a prefix applies only to the files that it names. One
 * without applies to all, but never changes the data of several files silently. Not thread-safe.
 */
final class FileOptions {
    final InputFile file;

    // Each is null unless it was given.
    final ColumnOptions.@Nullable Format format;
    final @Nullable String nullMarker;

    private final ColumnOptions options;
    private final List<InputFile> files;
    private final int position;
    private final Notes notes;
    private @Nullable String escapesWarning;

    /** What the files of one import have shown. Its size depends only on the options and on the fields. */
    static final class Notes {
        final Set<String> warnings = new LinkedHashSet<>();

        /** For each column that is ignored in all files, a file that has a use for it, and one that has none. */
        private final Map<String, InputFile> used = new HashMap<>();

        private final Map<String, InputFile> unused = new HashMap<>();
    }

    FileOptions(ColumnOptions options, List<InputFile> files, int position, Notes notes) {
        this.options = options;
        this.files = files;
        this.position = position;
        this.notes = notes;
        this.file = files.get(position);
        this.nullMarker = single("--null", options.nulls);
        String name = single("--format", options.formats);
        this.format = name == null
                ? null
                : Stream.of(ColumnOptions.Format.values())
                        .filter(each -> each.name().equalsIgnoreCase(name))
                        .findFirst()
                        .orElseThrow(() ->
                                CommandException.unusable("--format must be csv, json or text, but is " + name + "."));
        if (nullMarker != null && appliesToAll(options.nulls)) {
            warnOfShared("--null", nullMarker, "marks missing values");
        }
        if (format == ColumnOptions.Format.TEXT && appliesToAll(options.formats)) {
            warnOfShared("--format", "text", "decides what quotes and backslashes mean");
        }
    }

    private boolean appliesToAll(List<String> values) {
        return files.size() > 1 && own(values).isEmpty() && common(values).size() == 1;
    }

    private List<String> own(List<String> values) {
        return values.stream().map(file::addressedBy).filter(Objects::nonNull).toList();
    }

    private List<String> common(List<String> values) {
        return values.stream()
                .filter(value -> files.stream().allMatch(each -> each.addressedBy(value) == null))
                .toList();
    }

    private boolean lists(List<String> values, String name) {
        return !values.isEmpty()
                && (ColumnOptions.lists(own(values), name) || ColumnOptions.lists(common(values), name));
    }

    /** Whether a listed name may have been meant for another file. */
    private boolean isShared(List<String> values, String name) {
        return files.size() > 1 && !ColumnOptions.lists(own(values), name);
    }

    private @Nullable String single(String option, List<String> values) {
        List<String> own = own(values);
        List<String> common = common(values);
        if (own.size() > 1 || (common.size() > 1 && common.size() != files.size())) {
            throw CommandException.unusable(option + " takes one value for all files, or one for each, as in " + option
                    + " " + file.prefix() + "VALUE. To use several columns, combine them in your query.");
        }
        return !own.isEmpty() ? own.get(0) : common.isEmpty() ? null : common.get(position % common.size());
    }

    @Nullable
    String key() {
        return single("--key", options.keys);
    }

    @Nullable
    String owner() {
        return single("--owner", options.owners);
    }

    /** Notes that a key comes from one column although the file has the usual one. */
    void overridden(String option, String chosen, String usual) {
        if (appliesToAll(option.equals("--key") ? options.keys : options.owners)) {
            warnOfShared(option, chosen, "is used instead of the column " + usual);
        }
    }

    /** {@code hasUse} says whether the column would fill a field or be a key. */
    boolean ignores(String column, boolean hasUse) {
        if (!lists(options.ignored, column)) {
            return false;
        } else if (isShared(options.ignored, column)) {
            String name = ColumnOptions.normal(column);
            (hasUse ? notes.used : notes.unused).put(name, file);
            InputFile used = notes.used.get(name);
            InputFile unused = notes.unused.get(name);
            if (used != null && unused != null && !used.equals(unused)) {
                throw new BadField(
                        column,
                        "--ignore would also drop this column of " + used.path()
                                + ", which has a use for it. Pass --ignore " + unused.prefix() + column + " instead.");
            } else if (hasUse) {
                warnOfShared("--ignore", column, "drops a column that would be imported");
            }
        }
        return true;
    }

    boolean isInitial(String field) {
        return lists(options.initial, field);
    }

    boolean isNullable(String field) {
        return lists(options.nullable, field);
    }

    /** The remedy for a file that may be in the text format or in another. */
    String whichFormat(String other) {
        return "If \\copy has written it without (format csv), pass " + advice("--format", "text") + ", and otherwise "
                + advice("--format", other) + ".";
    }

    /** Warns of the first line that would have other values in the text format. */
    void warnOfEscapes(long line, String readAs, String command) {
        if (escapesWarning == null) {
            escapesWarning = "It was read as " + readAs + ", but the backslashes in line " + line
                    + " may be escapes of \\copy. " + whichFormat(readAs) + " " + command;
            warn(escapesWarning);
        }
    }

    /** A failed import prints no warnings, but the escapes may be why it has failed. */
    CommandException explained(CommandException failure) {
        return escapesWarning == null
                ? failure
                : CommandException.unusable(failure.getMessage() + " " + escapesWarning);
    }

    /** Notes that an option has supplied a missing value. */
    void filled(String field) {
        if (isInitial(field) && isShared(options.initial, field)) {
            warnOfShared("--initial", field, "fills missing values");
        } else if (isNullable(field) && isShared(options.nullable, field)) {
            warnOfShared("--nullable", field, "allows missing values");
        }
    }

    private void warnOfShared(String option, String name, String effect) {
        warn(option + " " + name + " applies to all files, and in this one " + effect + ". If you intend that, pass "
                + advice(option, name) + ".");
    }

    /** An option that affects only this file. */
    String advice(String option, String value) {
        String argument = (files.size() > 1 ? file.prefix() : "") + value;
        return option + " " + (argument.matches("[\\w./:-]+") ? argument : "'" + argument + "'");
    }

    /** The text must not depend on a line, because each different one is kept. */
    void warn(String text) {
        notes.warnings.add(file.path() + ": " + text);
    }
}
