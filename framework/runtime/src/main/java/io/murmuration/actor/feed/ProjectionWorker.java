package io.murmuration.actor.feed;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedOrigin;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.ProjectionNotes;
import io.murmuration.core.apply.feed.ProjectionNotes.Standing;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.machine.internal.ApplicationErrors;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Copies one shard's feed into a {@link Target}, until a failure pauses it. A batch has whole log entries. After a
 * failure, batches start again at one entry, which finds the one that a handler cannot process. Guarded by its
 * {@link ProjectionRunner}.
 */
final class ProjectionWorker<E> {
    private static final int BATCH_MAX = 1_024;

    /** Each empty page has waited for {@link FeedCursor#TIMEOUT}. */
    private static final int EMPTY_PAGES_PER_CHECK = 3;

    private static final int PERMIT_POLLS_PER_TICK = 20;

    private static final String WAITS =
            "It waits for shard 0, which has stopped, because the target may hold the data of other shards.";

    private final ProjectionRunner<E> runner;
    private final ProjectionSpec<E> spec;
    private final int shard;
    private final Target<E> target;
    private final String id;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    final long wanted;
    private final PendingItems<E> pending = new PendingItems<>();

    /** Whether it has one of {@link ProjectionSpec#largeEntries}. */
    private boolean holdsLargeEntry;

    private @Nullable FeedCursor<E> cursor;
    private final ProjectionRecord initial;
    private final FailureText failure;
    private Position position = Position.NONE;

    /** For a {@link Position}. */
    private ShardLayout layout = ShardLayout.UNKNOWN;

    // The record's fields. They follow the target only once its position is known to belong to this feed.
    private ProjectionNotes notes;
    private long generation;
    private long count;
    private long loaded;

    private boolean resets;

    /** Whether no operator has asked for that reset, and the target may have data. */
    private boolean replaces;

    /** Whether the position must be written, even if there are no items. */
    private boolean moves;

    /** Whether it has planned for a {@linkplain Target#isSuperseded superseded} target, and not written it since. */
    private boolean superseded;

    private long writes;

    /** The write whose outcome is not known, and how many items it has. */
    private @Nullable Position attempted;

    private int attemptedItems;

    /** The writes that have failed at this position, each after the target was opened. */
    private int refusals;

    private int batch = 1;
    private long emptyPages;
    private boolean inTarget;
    private boolean reachesTarget;
    private boolean stopped;

    /** Whether a failure may recur before the state is loaded, so that progress does not disprove it. */
    private boolean suspect;

    /** Whether the group must first learn that the target was empty, or the next owner would distrust its offset. */
    boolean awaitsRecord;

    /** The write that waits until the runner has read the record again. */
    private @Nullable Runnable unleased;

    int failures;
    boolean paused = true;

    /** The ticks since its last progress or failure. */
    int stalledTicks;

    /** No other worker may have the same {@code id}. */
    ProjectionWorker(ProjectionRunner<E> runner, ProjectionSpec<E> spec, int shard, String id, ProjectionRecord known) {
        this.runner = runner;
        this.spec = spec;
        this.shard = shard;
        this.id = id;
        this.target = spec.targets().apply(shard);
        this.wanted = known.wanted();
        this.generation = known.generation();
        this.count = known.count();
        this.loaded = known.loaded();
        this.initial = known;
        this.notes = known.notes().withLoadsState(spec.loadsState());
        this.failure = new FailureText(known);
    }

    /** Returns the record with what this worker knows. */
    ProjectionRecord report(ProjectionRecord known) {
        return new ProjectionRecord(
                        known.name(),
                        known.revision(),
                        known.revisedMillis(),
                        known.owner(),
                        known.wanted(),
                        generation,
                        count,
                        loaded,
                        spec.rebuilds(),
                        failure.text())
                .with(notes);
    }

    /**
     * Whether another node could not retry the item that fails. It would load the earlier state again, or find that the
     * event was dropped.
     */
    boolean isIrreplaceable(long dropped) {
        return reachesTarget && pending.hasWhole() && (loaded > 0 || (notes.refused() && count < dropped));
    }

    boolean awaitsLease() {
        return unleased != null;
    }

    void recorded(ProjectionRecord known) {
        Runnable write = unleased;
        unleased = null;
        if (write != null) {
            step(write);
        }
        if (awaitsRecord && known.notes().standing() == Standing.STARTING) {
            awaitsRecord = false;
            step(this::proceed);
        }
    }

    void resume() {
        paused = false;
        reachesTarget = false;
        Standing standing = notes.standing();
        call(
                () -> TargetPositions.read(
                        target, shard, ShardLayout.of(spec.feed().access()), standing),
                thrown -> "The target cannot be opened",
                this::opened);
    }

    private void opened(TargetPositions found) {
        reachesTarget = true;
        Position stored = found.own();
        if (cursor != null && stored.equals(attempted) && !target.isPartial() && !found.superseded()) {
            written(stored);
        } else if (cursor != null && stored.equals(position) && found.superseded() == superseded) {
            proceed();
        } else {
            dropCursor();
            refusals = stored.equals(position) ? refusals : 0;
            position = stored;
            if (found.dependsOnFirstShard()) {
                awaitFirstShard(found);
            } else {
                compare(found);
            }
        }
    }

    private void awaitFirstShard(TargetPositions found) {
        whenRead(new ProjectionAdmin(spec.feed().access(), FeedCursor.TIMEOUT).view(0, spec.name()), view -> {
            ProjectionRecord first = runner.recordIn(view);
            if (first.notes().standing().isTrusted()) {
                compare(found);
                return;
            }
            if (first.needsOperator()) {
                failure.report(WAITS);
            }
            pause(1);
        });
    }

    private void compare(TargetPositions found) {
        FeedOffset offset = Objects.requireNonNullElse(position.offset(), FeedOffset.NEWEST);
        whenRead(
                FormerName.find(spec, found.otherNames()),
                former -> whenRead(
                        ask(new FeedQuery.ReadEvents(offset, 0)),
                        page -> whenRead(
                                ask(FeedOrigin.QUERY),
                                origin -> begin(found, page.presence(), FeedOrigin.of(origin), former.orElse(null)))));
    }

    private CompletionStage<FeedQuery.Events> ask(FeedQuery.ReadEvents query) {
        return spec.feed().access().readFeed(shard, query, FeedCursor.TIMEOUT);
    }

    private <T> void whenRead(CompletionStage<T> read, Consumer<T> then) {
        read.whenComplete((answer, thrown) -> step(() -> {
            if (thrown == null) {
                then.accept(answer);
            } else {
                unread(FeedCursor.causeOf(thrown));
            }
        }));
    }

    private void begin(
            TargetPositions found, FeedQuery.Presence presence, FeedOrigin origin, @Nullable String formerName) {
        if (presence == FeedQuery.Presence.LOST
                && notes.standing().isTrusted()
                && notes.reached().equals(position.offset())) {
            // This worker has outlived the return of old data directories, which have undone what it had reached.
            notes = notes.withReached(ProjectionNotes.UNKNOWN);
        }
        ProjectionPlanner.Plan plan =
                new ProjectionPlanner(spec, shard, report(initial), found, origin).plan(presence, formerName);
        superseded = found.superseded();
        layout = ShardLayout.of(spec.feed().access());
        attempted = null;
        resets = false;
        suspect = false;
        moves = true;
        if (plan instanceof ProjectionPlanner.Stop stop) {
            if ((position.exists() || stop.standing() == Standing.RESHARDED)
                    && !report(initial).hadPosition()) {
                notes = notes.withReached(origin.history().lastFork());
            }
            awaitOperator(stop);
            return;
        }
        if (notes.standing().needsOperator() || failure.text().startsWith(WAITS)) {
            failure.clear();
        }
        if (plan instanceof ProjectionPlanner.Reset reset) {
            reset(reset);
        } else {
            follow((ProjectionPlanner.Follow) plan);
        }
    }

    private void awaitOperator(ProjectionPlanner.Stop stop) {
        if (notes.standing() != stop.standing()) {
            spec.log().warn("[{}] has stopped ({})", spec.label(shard), stop.why());
        }
        notes = notes.with(stop.standing());
        // A rebuild must ask for a higher generation than the target has.
        generation = Math.max(generation, position.generation());
        failure.advise(stop.why());
        pause(2);
    }

    private void follow(ProjectionPlanner.Follow plan) {
        if (!position.exists() && loaded == 0 && spec.resets()) {
            spec.log()
                    .warn(
                            "[{}] starts without a reset, because the feed could not refill its target. To erase what"
                                    + " the target already holds, rebuild the projection.",
                            spec.label(shard));
        }
        cursor = new FeedCursor<>(spec.feed(), shard, plan.after(), spec.feed().pageBytes());
        Position to = Position.at(nextGeneration(), plan.after(), layout, plan.left());
        if (to.equals(position) && !target.isPartial() && !superseded) {
            notes = notes.withRefused(notes.refused() && plan.after().count() == count);
            adopt(to);
            proceed();
        } else if (plan.after().count() < 0) {
            proceed();
        } else {
            write(List.of(), to);
        }
    }

    private void reset(ProjectionPlanner.Reset plan) {
        resets = true;
        replaces = !plan.why().isEmpty();
        if (replaces) {
            spec.log().warn("[{}] resets its target ({})", spec.label(shard), plan.why());
            failure.report(plan.why() + " It is being refilled.");
        }
        // A rebuild also discards what the target has got under another name.
        if (report(initial).hadPosition() || wanted > generation) {
            target.expectEarlierWrites();
        }
        FeedOffset after = plan.after();
        suspect = after == null && !failure.text().isEmpty();
        int bytes = spec.feed().pageBytes();
        cursor = after == null
                ? new FeedCursor<>(spec.feed(), shard, id + "-" + ++writes, bytes)
                : new FeedCursor<>(spec.feed(), shard, after, bytes);
        if (position.offset() == null || notes.standing().isTrusted()) {
            awaitsRecord = after == null && !notes.standing().isTrusted();
            notes = notes.with(Standing.STARTING);
        }
        if (awaitsRecord) {
            runner.poll();
        } else {
            proceed();
        }
    }

    private void adopt(Position stored) {
        FeedOffset offset = stored.offset() != null
                ? stored.offset()
                : Objects.requireNonNull(cursor).offset();
        position = stored;
        attempted = null;
        moves = false;
        superseded = false;
        generation = stored.generation();
        loaded = stored.loaded();
        count = offset.count();
        notes = notes.with(Standing.FOLLOWING).withReached(offset);
    }

    private void proceed() {
        if (pending.hasWhole()) {
            write();
        } else if (attempted != null) {
            // While it waited for items, another node would take over, and none would report the failure.
            write(List.of(), attempted);
        } else if (mayRead()) {
            whenRead(Objects.requireNonNull(cursor).next(), this::read);
        } else {
            spec.feed().access().later(spec.tickNanos() / PERMIT_POLLS_PER_TICK, () -> step(this::proceed));
        }
    }

    private boolean mayRead() {
        // A small entry can be on two pages, and a page can be one large event.
        boolean large = pending.incompleteBytes() > 2L * Math.min(spec.feed().pageBytes(), FeedRows.PAGE_BYTES_MAX);
        holdsLargeEntry = holdsLargeEntry || (large && spec.largeEntries().tryAcquire());
        return holdsLargeEntry || !large;
    }

    private void releaseLargeEntry() {
        if (holdsLargeEntry) {
            holdsLargeEntry = false;
            spec.largeEntries().release();
        }
    }

    /** A reset waits for the first page, so that nothing is discarded which cannot be rebuilt. */
    private void read(List<Feed.Item<E>> items) {
        pending.add(items, Objects.requireNonNull(cursor).entries());
        if (!pending.hasWhole() && pending.incompleteBytes() > 0) {
            // The cursor's offset is inside an entry, so it must not be stored.
            stalledTicks = items.isEmpty() ? stalledTicks : 0;
            proceed();
            return;
        }
        boolean hasOffset = !(resets && spec.loadsState())
                && Objects.requireNonNull(cursor).offset().count() >= 0;
        if (!items.isEmpty() || (moves && hasOffset)) {
            write();
            return;
        }
        progressed();
        if (++emptyPages % EMPTY_PAGES_PER_CHECK == 0) {
            // The target may have lost writes, or have some from a node with another history of the group.
            resume();
        } else {
            proceed();
        }
    }

    /** The next attempt compares the target with the feed again, and names the remedy for any gap. */
    private void unread(Throwable cause) {
        dropCursor();
        FeedException.Reason reason = cause instanceof FeedException gap ? gap.reason() : null;
        String why = reason == null ? "The feed cannot be read: " + cause : String.valueOf(cause.getMessage());
        if (reason == FeedException.Reason.TRIMMED
                || reason == FeedException.Reason.LOST
                || spec.feed().access().isStopped()) {
            pause(1);
            return;
        }
        if (reason != null || loaded > 0) {
            failure.report(why);
        }
        failed(why, cause);
    }

    /** A target that refuses any item of the first page also rolls back an automatic reset. */
    private void write() {
        List<Feed.Item<E>> items = pending.batch(resets && replaces ? BATCH_MAX : batch);
        write(items, after(items));
    }

    private void write(List<Feed.Item<E>> items, Position to) {
        String from = position.text();
        boolean first = resets;
        attempted = to;
        attemptedItems = items.size();
        call(
                () -> {
                    // It may have waited long for a thread.
                    boolean leased = runner.hasLease();
                    if (leased) {
                        target.write(from, to.text(), first, items);
                    }
                    return leased;
                },
                thrown -> problemWith(items, first, thrown),
                wrote -> {
                    if (wrote) {
                        written(to);
                    } else {
                        unleased = () -> write(items, to);
                        runner.poll();
                    }
                });
    }

    private String problemWith(List<Feed.Item<E>> items, boolean first, Throwable thrown) {
        if (items.isEmpty()) {
            return first ? "The target cannot be reset" : "The target cannot store its offset";
        }
        return target.isTransient(thrown)
                ? WriteProblems.TRANSIENT
                : WriteProblems.of(items, pending.isIndivisible(items.size()), target.refusedItem())
                        + (first && spec.resets() ? ", or the reset before it has failed" : "");
    }

    private long nextGeneration() {
        return Math.max(position.generation(), wanted);
    }

    private Position after(List<Feed.Item<E>> items) {
        Feed.Item<E> last = items.isEmpty() ? null : items.get(items.size() - 1);
        if (last instanceof Feed.State<E>) {
            return Position.loading(
                    nextGeneration(), (resets ? 0 : loaded) + items.size(), id + "-" + ++writes, layout);
        }
        FeedOffset offset = last instanceof Feed.Event<E> event
                ? FeedOffset.parse(event.offset())
                : Objects.requireNonNull(cursor).offset();
        return Position.at(nextGeneration(), offset, layout, null);
    }

    private void written(Position to) {
        pending.remove(attemptedItems);
        releaseLargeEntry();
        // A batch should take about a tick, and grows only while it is used.
        batch = stalledTicks > 1 && attemptedItems > 1
                ? attemptedItems / 2
                : Math.max(batch, Math.min(BATCH_MAX, 2 * attemptedItems));
        resets = false;
        refusals = 0;
        notes = notes.withRefused(false);
        adopt(to);
        progressed();
        proceed();
    }

    private void progressed() {
        stalledTicks = 0;
        if (moves || (suspect && loaded >= 0)) {
            return;
        }
        if (!failure.text().isEmpty()) {
            spec.log().info("[{}] continues", spec.label(shard));
        }
        failures = 0;
        failure.clear();
    }

    /** One failure may be a conflict or a stale connection, so only a repeated or slow one is reported. */
    private void failed(String why, Throwable cause) {
        int weight = failures == 0 && stalledTicks > 2 ? 2 : 1;
        if (failures + weight == 2 || (failures == 0 && cause instanceof FeedException)) {
            spec.log().warn("[{}] failed, and will retry ({})", spec.label(shard), why, cause);
        }
        if (failures + weight > 1) {
            failure.report(why);
        }
        pause(weight);
    }

    private void pause(int weight) {
        paused = true;
        batch = 1;
        stalledTicks = 0;
        failures += weight;
        if (failures == weight) {
            runner.poll();
        }
    }

    private void targetFailed(String problem, Throwable thrown) {
        if (reachesTarget && !resets && pending.beginsWithEvent() && ++refusals > 1) {
            notes = notes.withRefused(true);
        }
        if (holdsLargeEntry) {
            // It reads the entry again, so that shards which fail neither fill the heap nor hold up the others.
            dropCursor();
        }
        String cause = Causes.describe(thrown);
        failure.note(cause);
        failed(problem + ": " + cause, thrown);
    }

    private <T> void call(Callable<T> blocking, Function<Throwable, String> problem, Consumer<T> then) {
        inTarget = true;
        spec.threads().execute(() -> {
            Runnable result = isStopped() ? () -> {} : outcome(blocking, problem, then);
            synchronized (runner) {
                inTarget = false;
                if (stopped) {
                    closeTarget();
                }
                step(result);
            }
        });
    }

    private <T> Runnable outcome(Callable<T> blocking, Function<Throwable, String> problem, Consumer<T> then) {
        try {
            T stored = blocking.call();
            return () -> then.accept(stored);
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.describable(any);
            return () -> targetFailed(problem.apply(thrown), thrown);
        }
    }

    private boolean isStopped() {
        synchronized (runner) {
            return stopped;
        }
    }

    private void step(Runnable work) {
        synchronized (runner) {
            try {
                if (!stopped) {
                    work.run();
                }
            } catch (RuntimeException thrown) {
                dropCursor();
                failed("It cannot continue. " + thrown.getMessage(), thrown);
            }
        }
    }

    private void dropCursor() {
        FeedCursor<E> dropped = cursor;
        cursor = null;
        pending.clear();
        releaseLargeEntry();
        if (dropped != null) {
            dropped.close();
        }
    }

    private void closeTarget() {
        spec.threads().execute(() -> {
            try {
                target.close();
            } finally {
                ended.complete(true);
            }
        });
    }

    /** Returns a stage that completes when the target is closed. A write that has begun may still succeed. */
    CompletableFuture<Boolean> stop() {
        stopped = true;
        dropCursor();
        if (!inTarget) {
            closeTarget();
        }
        return ended;
    }
}
