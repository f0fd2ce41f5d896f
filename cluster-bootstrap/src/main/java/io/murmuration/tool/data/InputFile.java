package io.murmuration.tool.data;

import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An argument of the import: a file, and the name of its kind or table, which is empty for the first kind. */
record InputFile(String name, Path path) {
    /** Tells a table from a kind of the same name. */
    static final String TABLE = "table:";

    static InputFile parse(String argument) {
        int end = argument.matches("(" + TABLE + ")?[\\w-]+=.+") && !new File(argument).exists()
                ? argument.indexOf('=')
                : -1;
        return new InputFile(argument.substring(0, Math.max(0, end)), Path.of(argument.substring(end + 1)));
    }

    /** The rest of an option's value if that begins with one of this file's names and a colon, or else null. */
    @Nullable
    String addressedBy(String value) {
        return Stream.of(name, path.toString(), String.valueOf(path.getFileName()))
                .filter(prefix -> !prefix.isEmpty() && value.startsWith(prefix + ":"))
                .map(prefix -> value.substring(prefix.length() + 1))
                .findFirst()
                .orElse(null);
    }

    String prefix() {
        return (name.isEmpty() ? path.toString() : name) + ":";
    }
}
