package io.murmuration.tool.data;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.exc.ValueInstantiationException;
import io.murmuration.tool.cli.CommandException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** A line of an input file cannot be used. Its reader adds the file and the line to the message. */
final class BadField extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int CHARS_MAX = 800;
    private final String field;

    /** {@code field} is empty if the whole line is at fault. */
    BadField(String field, String sentence) {
        super(shortened(sentence), null, false, false);
        this.field = shortened(field);
    }

    /** Adds an expression that gives a usable value. {@code %s} stands for the column, or for a part of it. */
    static BadField withSql(String field, String sentence, String sql) {
        boolean isPart = field.contains(".") || field.contains("[");
        String value = isPart ? "x" : field.matches("[a-z_][a-z0-9_]*") ? field : '"' + field + '"';
        return new BadField(
                field,
                sentence + " In PostgreSQL, select " + sql.replace("%s", value)
                        + (isPart ? " for each such part x." : " as " + value + "."));
    }

    private static String shortened(String text) {
        return text.length() > CHARS_MAX ? text.substring(0, CHARS_MAX) + "..." : text;
    }

    /** Translates Jackson's failure. {@code names} gives a value's field the name that it has in the file. */
    static BadField of(IOException failure, UnaryOperator<String> names) {
        if (!(failure instanceof JsonMappingException mapping)) {
            return new BadField(
                    "",
                    "It is not valid JSON: "
                            + (failure instanceof JacksonException json
                                    ? json.getOriginalMessage()
                                    : failure.getMessage())
                            + ".");
        }
        StringBuilder path = new StringBuilder();
        for (JsonMappingException.Reference step : mapping.getPath()) {
            String name = step.getFieldName();
            path.append(name == null ? "[" + step.getIndex() + "]" : path.isEmpty() ? names.apply(name) : "." + name);
        }
        String why = mapping instanceof ValueInstantiationException && mapping.getCause() != null
                ? "The constructor has refused it: " + mapping.getCause()
                : mapping.getOriginalMessage();
        return new BadField(path.isEmpty() ? names.apply("") : path.toString(), why.endsWith(".") ? why : why + ".");
    }

    static String place(Path file, long line, String field) {
        return file + ", line " + line + (field.isEmpty() ? "" : ", field " + field);
    }

    /** The error for any failure at a line. */
    static CommandException at(Path file, long line, RuntimeException failure) {
        return CommandException.unusable(
                place(file, line, failure instanceof BadField bad ? bad.field : "") + ": " + failure.getMessage());
    }
}
