package io.murmuration.http;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.ClientDetails;
import io.murmuration.machine.internal.Partitions;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Confines callers to the partitions that the application's rule allows. It refuses any request whose partition it
 * cannot name. It reads no state, so a refusal does not show what another partition contains.
 *
 * @param machine null if the client has none, so that no request has a partition
 */
record Scope(BiPredicate<String, String> rule, @Nullable StateMachine<?> machine) {
    /** Stands for the partition to which a caller has narrowed a feed. Only a scope decides on it. */
    record OnePartition(String name) {}

    static Partitions partitionsOf(GroupClient client) {
        StateMachine<?> machine = client instanceof ClientDetails details ? details.machine() : null;
        return machine == null ? Partitions.NONE : Partitions.of(machine);
    }

    private Partitions partitions() {
        return machine == null ? Partitions.NONE : Partitions.of(machine);
    }

    /** Throws if the API exposes something that no caller could use. */
    void verify(String group, Catalog catalog) {
        if (!partitions().isDeclared()) {
            throw new IllegalArgumentException("HttpApi.scoping needs partitions, and " + group + " has none. Declare"
                    + " its entities with .partitionedAt(...). For a plain state, or a service with its own key"
                    + " function, use authorizing instead.");
        }
        for (ExposedFeed feed : catalog.feeds()) {
            if (feed.withState()) {
                throw new IllegalArgumentException("HttpApi.scoping cannot confine the state in the feed /"
                        + feed.name() + ". Use feed instead of feedWithState, or expose it in another HttpApi for"
                        + " callers that may see all partitions.");
            }
        }
    }

    /** Throws unless the request stays in one of the caller's partitions. */
    void check(String caller, Object request) {
        if (request instanceof HttpApi.FeedRequest feed && !feed.state()) {
            return; // Its stream must also pass as OnePartition.
        }
        String partition = request instanceof OnePartition one ? one.name() : partitionOf(request);
        if (partition == null) {
            throw new Refusal(
                    Problem.Code.FORBIDDEN,
                    "This request is not confined to one partition. Name one that this caller may use, and continue"
                            + " a listing only from one of its own positions.");
        }
        if (!allows(caller, partition)) {
            throw new Refusal(Problem.Code.FORBIDDEN, "This caller may not use the partition of this request.");
        }
    }

    private @Nullable String partitionOf(Object request) {
        try {
            return machine == null ? null : Partitions.ofRequest(machine, request);
        } catch (RuntimeException thrown) {
            // In the form that the group would report, so that an invalid limit or position keeps its status.
            NotAppliedException failure = request instanceof Query<?>
                    ? new NotAppliedException.QueryFailed(thrown.toString())
                    : new NotAppliedException.Unsupported("The command's key function threw " + thrown);
            failure.addSuppressed(thrown);
            throw failure;
        }
    }

    private boolean allows(String caller, String partition) {
        try {
            return rule.test(caller, partition);
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            // Unwrapped, it could pass for a timeout, or for a rejection whose text the caller gets.
            throw new IllegalStateException("The rule of HttpApi.scoping threw. It must return true or false.", thrown);
        }
    }
}
