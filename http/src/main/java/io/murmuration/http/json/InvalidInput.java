package io.murmuration.http.json;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Objects;

/** A caller's input does not have the declared form. The message is meant for that caller. */
public final class InvalidInput extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int QUOTED_MAX = 80;

    private final String pointer;
    private final String problem;

    /** {@code problem} continues a sentence whose subject is the value. */
    InvalidInput(String problem) {
        this("", problem);
    }

    InvalidInput(String pointer, String problem) {
        super((pointer.isEmpty() ? "The request " : "The field " + pointer + " ") + problem, null, false, false);
        this.pointer = pointer;
        this.problem = problem;
    }

    static InvalidInput expected(String expected, JsonNode found) {
        String shown = found.isObject() ? "an object" : found.isArray() ? "an array" : shorten(found.toString());
        return new InvalidInput("must be " + expected + ", but is " + shown + ".");
    }

    /**
     * For what a constructor or a check has thrown. Only an IllegalArgumentException's message is meant for callers.
     */
    public static InvalidInput refusedBy(Throwable thrown) {
        String reason = thrown instanceof IllegalArgumentException ? thrown.getMessage() : null;
        return new InvalidInput(
                "is not valid: " + Objects.requireNonNullElse(reason, "the service refused its values."));
    }

    /** The same problem, seen from the object or array that has the value under this name. */
    InvalidInput inside(String name) {
        return new InvalidInput("/" + shorten(name).replace("~", "~0").replace("/", "~1") + pointer, problem);
    }

    /** The JSON pointer (RFC 6901) of the value; empty for the whole request. */
    public String pointer() {
        return pointer;
    }

    /** Cuts a caller's text to a length that suits a message. */
    public static String shorten(String text) {
        return text.codePointCount(0, text.length()) <= QUOTED_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, QUOTED_MAX)) + "...";
    }
}
