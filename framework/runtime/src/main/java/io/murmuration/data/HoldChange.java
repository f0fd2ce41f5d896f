package io.murmuration.data;

import io.murmuration.DeclinedException;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.core.model.Payload;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Holds or releases work in one shard, and waits until the work that was running has ended. Each step starts when the
 * previous one has completed.
 */
public final class HoldChange {
    /** The interval at which projections read their records, from which all delays follow. */
    public static final Duration TICK = Duration.ofSeconds(1);

    /** The request is logged again in each tick, which makes the leader report again. */
    private static final int POLLS_PER_TICK = 10;

    /** Longer than the lease of a projection's owner, which may have been replaced without knowing it. */
    private static final long LEASE_TICKS = 6;

    /** Longer than the interval at which an idle client reads its projection's record. */
    private static final long SILENT_OWNER_TICKS = 12;

    /** Leaves the last call time for its answer. */
    private static final long CALL_NANOS_MIN = 2_000_000_000;

    /**
     * How far a shard has come.
     *
     * @param status null if it has not answered
     * @param running the work that has not ended, as clauses
     * @param failure why it has stopped early, or null
     */
    public record Result(
            int shard,
            HoldAccess.@Nullable Reading status,
            List<String> running,
            @Nullable Throwable failure) {
        /** Whether the change is in force, whichever node leads. */
        public boolean isComplete() {
            return running.isEmpty() && failure == null;
        }
    }

    /** A projection's record has had a revision since a time. */
    private record Seen(long revision, long since) {}

    private final HoldAccess access;
    private final int shard;
    private final boolean holds;
    private final Set<HeldWork> work;
    private final long deadline;
    private final long tickNanos;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final Map<String, Seen> owners = new HashMap<>();
    private volatile HoldAccess.@Nullable Reading status;
    private volatile List<String> running = List.of("the answer of its leader");
    private long loggedAt;
    private int polls;

    /** Starts the change in every shard. A shard that fails does not stop the others. */
    public static List<HoldChange> start(
            HoldAccess access, boolean holds, Set<HeldWork> work, Duration timeout, Duration tick) {
        List<HoldChange> all = IntStream.range(0, access.shards())
                .mapToObj(shard -> new HoldChange(access, shard, holds, work, timeout, tick))
                .toList();
        all.forEach(each -> each.then(each.request(work), logged -> {
            each.loggedAt = access.nanos();
            each.read();
        }));
        return all;
    }

    private HoldChange(
            HoldAccess access, int shard, boolean holds, Set<HeldWork> work, Duration timeout, Duration tick) {
        this.tickNanos = tick.toNanos();
        this.access = access;
        this.shard = shard;
        this.holds = holds;
        this.work = work;
        this.deadline = access.nanos() + timeout.toNanos();
    }

    /** It never fails. */
    public CompletableFuture<Result> result() {
        return result;
    }

    /** The state so far. */
    public Result progress() {
        return result.getNow(new Result(shard, status, running, null));
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(CALL_NANOS_MIN, deadline - access.nanos()));
    }

    private CompletionStage<Void> request(Set<HeldWork> kinds) {
        polls = 0;

        return access.changeHold(shard, holds, kinds, left());
    }

    private void read() {
        then(access.readHold(shard, left()), this::check);
    }

    private void check(HoldAccess.Reading found) {
        status = found;
        if (holds ? !found.held().containsAll(work) : !Collections.disjoint(found.held(), work)) {
            throw new DeclinedException(
                    "Another request has " + (holds ? "released" : "held") + " the work meanwhile.");
        }
        Payload.HoldReport report = found.report();
        boolean awaitsEffects = holds && work.contains(HeldWork.EFFECTS);
        if (report == null || (awaitsEffects && !report.running().isEmpty())) {
            running = report == null
                    ? running
                    : report.running().stream().map(id -> "the effect " + id).toList();
            // A second release of timers would also release those that are implausibly late.
            Set<HeldWork> again = holds ? work : Set.of();
            pause(++polls < POLLS_PER_TICK ? this::read : () -> then(request(again), logged -> read()));
            return;
        }
        // A leader that was replaced before the hold may deliver until it steps down.
        long wait = Math.max(
                awaitsEffects ? 2 * found.electionTimeout().toNanos() : 0,
                awaitsProjections() ? LEASE_TICKS * tickNanos : 0);
        running = List.of("any node that has not learned of the hold");
        later(Math.max(0, loggedAt + wait - access.nanos()), this::readProjections);
    }

    private boolean awaitsProjections() {
        return holds
                && work.contains(HeldWork.PROJECTIONS)
                && Objects.requireNonNull(access.options()).publishing() != null;
    }

    private void readProjections() {
        if (awaitsProjections()) {
            then(access.readFeed(shard, new FeedQuery.ReadProjections(""), left()), this::checkProjections);
        } else {
            result.complete(new Result(shard, status, List.of(), null));
        }
    }

    private void checkProjections(FeedView view) {
        List<ProjectionRecord> owned = view.projections().stream()
                .map(FeedView.Lag::projection)
                .filter(each -> !each.node().isEmpty())
                .toList();
        running = owned.stream()
                .map(each -> "the projection " + each.name() + " on " + each.node())
                .toList();
        if (owned.isEmpty()) {
            end(null);
            return;
        }
        CompletableFuture<?>[] dismissals =
                owned.stream().filter(this::isSilent).map(this::dismiss).toArray(CompletableFuture[]::new);
        then(CompletableFuture.allOf(dismissals), done -> pause(this::readProjections));
    }

    private boolean isSilent(ProjectionRecord projection) {
        Seen seen = owners.merge(
                projection.name(),
                new Seen(projection.revision(), access.nanos()),
                (former, now) -> former.revision() == now.revision() ? former : now);
        return access.nanos() - seen.since() > SILENT_OWNER_TICKS * tickNanos;
    }

    /** The owner is gone or cut off, and can start no write. If it has reported meanwhile, this is declined. */
    private CompletableFuture<Boolean> dismiss(ProjectionRecord projection) {
        return access.changeProjection(shard, Projections.Change.REPORT.of(projection.ownedBy("")), left())
                .handle((done, declined) -> true)
                .toCompletableFuture();
    }

    private void pause(Runnable next) {
        if (deadline - access.nanos() > 0) {
            later(tickNanos / POLLS_PER_TICK, next);
        } else {
            end(null);
        }
    }

    private void later(long delayNanos, Runnable next) {
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        then(due, waited -> next.run());
        access.later(delayNanos, () -> due.complete(true));
    }

    private <T> void then(CompletionStage<T> stage, Consumer<T> next) {
        var _ = stage.thenAccept(next).exceptionally(failure -> {
            end(
                    failure instanceof CompletionException
                            ? Objects.requireNonNullElse(failure.getCause(), failure)
                            : failure);
            return null;
        });
    }

    private void end(@Nullable Throwable failure) {
        result.complete(new Result(shard, status, failure == null ? running : List.of(), failure));
    }
}
