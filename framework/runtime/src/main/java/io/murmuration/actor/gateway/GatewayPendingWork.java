package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.actor.MachineMessage.Pending;
import io.murmuration.actor.gateway.PendingPages.Position;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.rows.RowPage;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.request.SystemCommand;
import io.murmuration.core.model.request.SystemCommand.Kind;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link PendingWork} on top of a {@link Gateway}. Thread-safe.
 *
 * @param copy asks this node's Machine for its tables, and completes on the callers' executor
 * @param catchUp completes when this node's replica has applied all that is committed
 * @param storedIndex resolves a table's alias in the id of an index, because the log holds only stored names
 */
record GatewayPendingWork(
        RequestSubmitter submitter,
        PendingPages pages,
        Function<Function<ManagedTables, RowPage<?>>, CompletionStage<Pending>> copy,
        Function<Duration, CompletionStage<?>> catchUp,
        UnaryOperator<String> storedIndex)
        implements PendingWork {
    /** How long a change waits for this node's replica, so that the next list shows it. */
    private static final Duration CATCH_UP = Duration.ofSeconds(1);

    @Override
    public CompletionStage<Page<Timer>> timers(@Nullable String after, int limit) {
        Position position = position(after, limit);
        return copy.apply(tables -> PendingPages.timerRows(tables, position, limit))
                .thenApply(pending -> pages.timers(pending, position, limit));
    }

    @Override
    public CompletionStage<Page<Effect>> effects(@Nullable String after, int limit) {
        Position position = position(after, limit);
        return copy.apply(tables -> PendingPages.effectRows(tables, position, limit))
                .thenApply(pending -> pages.effects(pending, position, limit));
    }

    private static @Nullable Position position(@Nullable String after, int limit) {
        RequestSubmitter.require(
                limit >= 1 && limit <= PAGE_MAX, "A page has 1 to " + PAGE_MAX + " items, not " + limit + ".");
        return Position.parse(after);
    }

    @Override
    public CompletionStage<Void> retryTimer(String id, Duration timeout) {
        return change(Kind.RETRY_TIMER, name(id), timeout);
    }

    @Override
    public CompletionStage<Void> retryTimers(Duration timeout) {
        return change(Kind.RETRY_TIMERS, "", timeout);
    }

    @Override
    public CompletionStage<Void> discardTimer(String id, Duration timeout) {
        return change(Kind.DISCARD_TIMER, name(id), timeout);
    }

    @Override
    public CompletionStage<Void> retryEffect(UUID id, Duration timeout) {
        return change(Kind.RETRY_EFFECT, id.toString(), timeout);
    }

    @Override
    public CompletionStage<Void> discardEffect(UUID id, Duration timeout) {
        return change(Kind.DISCARD_EFFECT, id.toString(), timeout);
    }

    @Override
    public CompletionStage<Void> rebuildIndex(String index, Duration timeout) {
        RequestSubmitter.require(index != null, "The index is null; pass its name, such as \"orders.status\".");
        return change(Kind.REBUILD_INDEX, storedIndex.apply(index), timeout);
    }

    /** Leaves an id as it is, and turns a long or odd key into its id. */
    private static String name(String id) {
        RequestSubmitter.require(id != null, "The timer's id is null; pass its key.");
        return ManagedState.nameOf(id);
    }

    private CompletionStage<Void> change(Kind kind, String target, Duration timeout) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        var _ = submitter.submit(new SystemCommand(kind, target), timeout).whenComplete((done, failure) -> {
            if (failure == null) {
                var ignored = catchUp.apply(CATCH_UP).whenComplete((read, late) -> result.complete(null));
            } else {
                result.completeExceptionally(
                        failure instanceof NotAppliedException.Rejected rejected
                                ? new DeclinedException(rejected.reason())
                                : failure);
            }
        });
        return result;
    }
}
