package io.murmuration.http;

import com.fasterxml.classmate.ResolvedType;
import io.murmuration.http.json.RecordShape;
import io.murmuration.http.json.Shape;
import org.jspecify.annotations.Nullable;

/**
 * An exposed command or query.
 *
 * @param reply null if the response has no content
 * @param rejection null unless the command declares one with {@code Rejects}
 */
record Operation(
        String name,
        Kind kind,
        Class<?> type,
        RecordShape request,
        @Nullable Output reply,
        @Nullable Output rejection,
        Calls.Call call) {

    /** Named after the methods of {@link HttpApi}. */
    enum Kind {
        COMMAND,
        COMMAND_WHEN,
        COMMAND_THEN_AWAIT,
        QUERY,
        QUERY_UNTIL;

        boolean isCommand() {
            return this != QUERY && this != QUERY_UNTIL;
        }

        boolean hasCondition() {
            return this != COMMAND && this != QUERY;
        }
    }

    record Output(ResolvedType type, Shape shape) {}

    Operation named(String other) {
        return new Operation(other, kind, type, request, reply, rejection, call);
    }
}
