package io.murmuration.testkit.history;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An operation as its client observed it: the request, the answer and their times. Immutable. Values are copied and
 * numbers are normalized, so a 5 read from a file equals a 5 of any Java type. Decimals keep all their digits.
 *
 * <p>All times are nanoseconds on one clock, with any origin. Record an operation and its retries (those with the same
 * sequence number or request id) as one operation, from the first call to the final answer.
 *
 * @param client the caller's name, used only in reports
 * @param op an operation name that the model knows, such as {@code read} or {@code transfer}
 * @param key the target object, for models with one object per key; may be empty
 * @param input the request's values; JSON null if there are none
 * @param output the answer's values; JSON null if there are none or the answer is unknown
 * @param callNanos the time of the call
 * @param returnNanos the time of the answer, not before the call; always set to {@code Long.MAX_VALUE} if the outcome
 *     is unknown
 * @param status the outcome as known to the client
 * @param index the log index at which it took effect or read the state; 0 if unknown
 */
public record Operation(
        String client,
        String op,
        String key,
        JsonNode input,
        JsonNode output,
        long callNanos,
        long returnNanos,
        Status status,
        long index) {

    private static final int VALUE_CHARACTERS_MAX = 120;

    /** An operation's outcome as known to its client. */
    public enum Status {
        /** The operation took effect and was answered. A rejection by the state machine is also an answer. */
        OK,
        /** The operation had no effect and never will. */
        FAIL,
        /** The operation may take effect at any time after its call, or never. */
        UNKNOWN
    }

    /** Validates the times and the index, and copies the values. */
    public Operation {
        Objects.requireNonNull(client, "client");
        Objects.requireNonNull(op, "op");
        Objects.requireNonNull(key, "key");
        input = Json.canonical(input);
        output = Json.canonical(output);
        if (status == Status.UNKNOWN) {
            returnNanos = Long.MAX_VALUE;
        }
        if (returnNanos < callNanos) {
            throw new IllegalArgumentException("The " + op + " of client " + client + " returned at " + returnNanos
                    + " ns, before it was called at " + callNanos + " ns; take both times from one monotonic clock.");
        }
        if (index < 0) {
            throw new IllegalArgumentException("The " + op + " of client " + client + " has the index " + index
                    + "; log indices begin at 1, and 0 means unknown.");
        }
    }

    /**
     * Creates an operation that was answered.
     *
     * @param client the caller's name
     * @param op the operation's name
     * @param key the target object; may be empty
     * @param input the request's values, in a form that {@link #json} accepts
     * @param output the answer's values, in a form that {@link #json} accepts
     * @param callNanos the time of the call
     * @param returnNanos the time of the answer
     * @param index the log index at which it took effect or read the state; 0 if unknown
     * @return the operation
     */
    public static Operation ok(
            String client,
            String op,
            String key,
            @Nullable Object input,
            @Nullable Object output,
            long callNanos,
            long returnNanos,
            long index) {
        return new Operation(client, op, key, json(input), json(output), callNanos, returnNanos, Status.OK, index);
    }

    /**
     * Creates an operation that certainly had no effect.
     *
     * @param client the caller's name
     * @param op the operation's name
     * @param key the target object; may be empty
     * @param input the request's values, in a form that {@link #json} accepts
     * @param callNanos the time of the call
     * @param returnNanos the time at which the failure was known
     * @return the operation
     */
    public static Operation fail(
            String client, String op, String key, @Nullable Object input, long callNanos, long returnNanos) {
        return new Operation(client, op, key, json(input), json(null), callNanos, returnNanos, Status.FAIL, 0);
    }

    /**
     * Creates an operation with an unknown outcome, because it timed out or the run ended before its answer.
     *
     * @param client the caller's name
     * @param op the operation's name
     * @param key the target object; may be empty
     * @param input the request's values, in a form that {@link #json} accepts
     * @param callNanos the time of the call
     * @return the operation
     */
    public static Operation unknown(String client, String op, String key, @Nullable Object input, long callNanos) {
        return new Operation(client, op, key, json(input), json(null), callNanos, Long.MAX_VALUE, Status.UNKNOWN, 0);
    }

    /**
     * Converts a value to JSON.
     *
     * @param value a string, number, boolean, list, map, record or JSON tree; null becomes JSON null
     * @return the value as a tree
     * @throws IllegalArgumentException if the value has no JSON representation
     */
    public static JsonNode json(@Nullable Object value) {
        return Json.tree(value);
    }

    /**
     * Returns whether this operation returned before the other was called, so that every valid order puts it first.
     * Operations that meet at the same nanosecond are concurrent.
     *
     * @param other another operation
     * @return true if this one must come first
     */
    public boolean precedes(Operation other) {
        return returnNanos < other.callNanos;
    }

    /**
     * Parses an operation from a JSON line.
     *
     * @param line a JSON object in the format of {@link #toJson}
     * @return the operation
     * @throws IllegalArgumentException if the line is not a valid operation; the message gives the problem and the
     *     expected format
     */
    public static Operation ofJson(String line) {
        return Json.operation(line);
    }

    /**
     * Formats the operation as a JSON line.
     *
     * @return a JSON object without line breaks
     */
    public String toJson() {
        return Json.line(this);
    }

    /** Formats the operation for reports. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(client).append(": ").append(op);
        if (!key.isEmpty()) {
            text.append(' ').append(key);
        }
        if (!input.isNull()) {
            text.append(' ').append(shortened(input));
        }
        switch (status) {
            case OK -> text.append(" -> ").append(output.isNull() && !input.isNull() ? "ok" : shortened(output));
            case FAIL -> text.append(" -> failed");
            case UNKNOWN -> text.append(" -> unknown");
        }
        text.append(" [")
                .append(callNanos)
                .append(status == Status.UNKNOWN ? ".." : ".." + returnNanos)
                .append(" ns");
        return text.append(index == 0 ? "]" : ", index " + index + "]").toString();
    }

    private static String shortened(JsonNode value) {
        String text = value.toString();
        return text.length() <= VALUE_CHARACTERS_MAX ? text : text.substring(0, VALUE_CHARACTERS_MAX) + "...";
    }
}
