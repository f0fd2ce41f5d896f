package io.murmuration.http;

import com.fasterxml.classmate.ResolvedType;
import io.murmuration.http.json.RecordShape;
import io.murmuration.http.json.Shape;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import java.util.function.Consumer;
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

        /** Its 503 can follow an applied command, and clients and proxies repeat a request after that status. */
        boolean needsKey() {
            return this == COMMAND_THEN_AWAIT;
        }

        boolean hasCondition() {
            return this != COMMAND && this != QUERY;
        }
    }

    record Output(ResolvedType type, Shape shape) {}

    /** Passes on a decoded request, and each command or query inside it, which a fold could run. */
    void forEachRequest(Object decoded, Consumer<Object> action) {
        request.forEachRecord(decoded, part -> {
            if (part instanceof Command<?> || part instanceof Query<?>) {
                action.accept(part);
            }
        });
    }

    Operation named(String other) {
        return new Operation(other, kind, type, request, reply, rejection, call);
    }
}
