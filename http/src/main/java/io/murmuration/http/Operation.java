package io.murmuration.http;

import com.fasterxml.classmate.ResolvedType;
import io.murmuration.GroupClient;
import io.murmuration.http.json.RecordShape;
import io.murmuration.http.json.Shape;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.internal.ClientDetails;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An exposed command or query.
 *
 * @param answered the command or query whose reply is the response
 * @param reply null if the response has no content
 * @param rejection null unless the command declares one with {@code Rejects}
 */
record Operation(
        String name,
        Kind kind,
        Class<?> type,
        Class<?> answered,
        RecordShape request,
        @Nullable Output reply,
        @Nullable Output rejection,
        Calls.Call call)
        implements Failures.Source {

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

    /** Why this client could never serve the operation, or null. */
    @Nullable
    String whyUnserved(GroupClient client) {
        if (client.group() == null) {
            return null; // A test's mock has no name, and claims to support nothing.
        }
        for (Class<?> each : List.of(type, answered)) {
            String name = each.getSimpleName();
            if (Modifier.isAbstract(each.getModifiers())) {
                continue; // only a request shows which query is awaited
            }
            if (!client.supports(each)) {
                return "The state machine of " + client.group() + " has no function for " + name + ". Add "
                        + (each == type && kind.isCommand() ? ".on(" : ".answering(") + name
                        + ".class, ...), or do not expose it.";
            }
            String why = client instanceof ClientDetails details ? details.whyUnreachable(each) : null;
            if (why != null) {
                return name + " cannot be sent. " + why;
            }
        }
        return null;
    }

    Operation named(String other) {
        return new Operation(other, kind, type, answered, request, reply, rejection, call);
    }
}
