package io.murmuration.actor.feed;

import io.murmuration.Feed;
import io.murmuration.FeedException;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.ProjectionRecord;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies one shard's feed into a {@link Target}, until a failure pauses it. Its batches then start again at one item,
 * which finds the item that a handler cannot process. Guarded by its {@link ProjectionRunner}.
 *
 * <p>A position is the generation, a space, and either an offset or {@code loading} with a text that never recurs.
 * Targets store it.
 */
final class ProjectionWorker<E> {
    private static final String LOADING = "loading";
    private static final int BATCH_MAX = 1_024;

    /** Each empty page has waited for {@link FeedCursor#TIMEOUT}. */
    private static final int EMPTY_PAGES_PER_CHECK = 3;

    private final ProjectionRunner<E> runner;
    private final ProjectionSpec<E> spec;
    private final int shard;
    private final Target<E> target;
    private final String id;
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
    final long wanted;
    private final ArrayDeque<Feed.Item<E>> pending = new ArrayDeque<>();
    private @Nullable FeedCursor<E> cursor;
    private String position = "";
    private long generation;
    private long count;
    private long loaded;
    private boolean resets;
    private long writes;

    /** The write whose outcome is not known, and how many items it has. */
    private @Nullable String attempted;

    private int attemptedItems;

    /** The position after which events were found to be dropped. */
    private @Nullable String expired;

    private int batch = 1;
    private long emptyPages;
    private boolean inTarget;
    private boolean reachesTarget;
    private boolean stopped;

    /** Whether a failure may recur before the state is loaded, so that progress does not disprove it. */
    private boolean suspect;

    private String failure;
    int failures;
    boolean paused = true;

    /** The ticks since its last progress or failure. */
    int stillTicks;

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
        this.failure = known.failure();
        if (count > 0 || loaded != 0) {
            target.expectEarlierWrites();
        }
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
                failure);
    }

    /**
     * Whether an item of the state is what fails. Another node would load all earlier ones again, and fail there too.
     */
    boolean isStuckInState() {
        return reachesTarget && loaded > 0 && !pending.isEmpty();
    }

    void resume() {
        paused = false;
        reachesTarget = false;
        call(target::open, "The target cannot be opened", this::opened);
    }

    private void opened(String stored) {
        reachesTarget = true;
        if (cursor != null && stored.equals(attempted)) {
            written(stored);
            return;
        }
        if (cursor == null || !stored.equals(position)) {
            begin(stored);
        }
        proceed();
    }

    private void begin(String stored) {
        dropCursor();
        adopt(stored);
        resets = loaded >= 0 || wanted > generation || stored.equals(expired);
        if (resets && !stored.isEmpty() && !spec.resets()) {
            throw new IllegalStateException("It must start again, but has no onReset function.");
        }
        FeedOffset after = resets ? spec.start() : FeedOffset.parse(stored.substring(stored.indexOf(' ') + 1));
        suspect = after == null && !failure.isEmpty();
        int bytes = spec.feed().pageBytes();
        cursor = after == null
                ? new FeedCursor<>(spec.feed(), shard, id + "-" + ++writes, bytes)
                : new FeedCursor<>(spec.feed(), shard, after, bytes);
    }

    private void adopt(String stored) {
        String[] words = (stored.isEmpty() ? "0 " + LOADING + " 0" : stored).split(" ", -1);
        position = stored;
        attempted = null;
        generation = Long.parseLong(words[0]);
        if (words[1].equals(LOADING)) {
            loaded = Long.parseLong(words[2]);
            count = cursor == null ? count : cursor.offset().count();
        } else {
            loaded = -1;
            count = FeedOffset.parse(words[1]).count();
        }
    }

    private void proceed() {
        // A failed reset may have no items. While it waited for some, another node would take over, and none report it.
        if (!pending.isEmpty() || attempted != null) {
            write();
            return;
        }
        var unused = Objects.requireNonNull(cursor)
                .next()
                .whenComplete((items, thrown) -> step(() -> {
                    if (thrown == null) {
                        read(items);
                    } else {
                        unread(FeedCursor.causeOf(thrown));
                    }
                }));
    }

    /** A reset waits for the first page, so that nothing is discarded which cannot be rebuilt. */
    private void read(List<Feed.Item<E>> items) {
        pending.addAll(items);
        if (resets || !items.isEmpty()) {
            write();
            return;
        }
        progressed();
        if (target.opensFreely() && ++emptyPages % EMPTY_PAGES_PER_CHECK == 0) {
            // The target may have lost writes, or have some from a node with another history of the group.
            resume();
        } else {
            proceed();
        }
    }

    private void unread(Throwable cause) {
        dropCursor();
        FeedException.Reason reason = cause instanceof FeedException gap ? gap.reason() : null;
        if (reason == FeedException.Reason.TRIMMED && spec.start() == null) {
            expired = position;
        }
        String why = reason == null ? "The feed cannot be read: " + cause : String.valueOf(cause.getMessage());
        if (reason == FeedException.Reason.LOST) {
            why += " The command 'projections rebuild' does that.";
        }
        failure = reason != null || loaded >= 0 ? why : failure;
        failed(why, cause);
    }

    private void write() {
        List<Feed.Item<E>> items = pending.stream().limit(batch).toList();
        String from = position;
        String to = Math.max(generation, wanted) + " " + after(items);
        boolean first = resets;
        attempted = to;
        attemptedItems = items.size();
        String problem = items.isEmpty()
                ? "The target cannot be reset"
                : (items.size() == 1 ? describe(items.get(0)) : "A batch") + " cannot be processed"
                        + (first && spec.resets() ? ", or the reset before it has failed" : "");
        call(
                () -> {
                    target.write(from, to, first, items);
                    return to;
                },
                problem,
                this::written);
    }

    private String after(List<Feed.Item<E>> items) {
        Feed.Item<E> last = items.isEmpty() ? null : items.get(items.size() - 1);
        if (last instanceof Feed.Event<E> event) {
            return event.offset();
        }
        if (last instanceof Feed.StateEnd<E> end) {
            return end.offset();
        }
        return spec.start() == null
                ? LOADING + " " + ((resets ? 0 : loaded) + items.size()) + " " + id + "-" + ++writes
                : Objects.requireNonNull(cursor).offset().toString();
    }

    private static String describe(Feed.Item<?> item) {
        if (item instanceof Feed.Event<?> event) {
            return "The event " + event.offset() + " ("
                    + event.value().getClass().getSimpleName() + ", key \"" + event.key() + "\")";
        }
        return item instanceof Feed.State<?> state
                ? "The " + state.value().getClass().getSimpleName() + " \"" + (state.key() + " " + state.row()).strip()
                        + "\""
                : "The end of the state";
    }

    private void written(String to) {
        for (int done = 0; done < attemptedItems; done++) {
            pending.remove();
        }
        // A batch should take about a tick, and grows only while it is used.
        batch = stillTicks > 1 && attemptedItems > 1
                ? attemptedItems / 2
                : Math.max(batch, Math.min(BATCH_MAX, 2 * attemptedItems));
        resets = false;
        adopt(to);
        progressed();
        proceed();
    }

    private void progressed() {
        stillTicks = 0;
        if (suspect && loaded >= 0) {
            return;
        }
        if (!failure.isEmpty()) {
            spec.log().info("[{}] continues", spec.label(shard));
        }
        failures = 0;
        failure = "";
    }

    /** One failure may be a conflict or a stale connection, so only a repeated or slow one is reported. */
    private void failed(String why, Throwable cause) {
        paused = true;
        batch = 1;
        failures += failures == 0 && stillTicks > 2 ? 2 : 1;
        stillTicks = 0;
        if (failures == 2 || (failures == 1 && cause instanceof FeedException)) {
            spec.log().warn("[{}] failed, and will retry ({})", spec.label(shard), why, cause);
        }
        failure = failures > 1 ? why : failure;
        if (failures == 1) {
            runner.poll();
        }
    }

    private void call(Callable<String> blocking, String problem, Consumer<String> then) {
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

    private Runnable outcome(Callable<String> blocking, String problem, Consumer<String> then) {
        try {
            String stored = blocking.call();
            return () -> then.accept(stored);
        } catch (Throwable thrown) {
            return () -> failed(problem + ": " + Causes.describe(thrown), thrown);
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
                failed("It cannot continue at the position \"" + position + "\": " + thrown.getMessage(), thrown);
            }
        }
    }

    private void dropCursor() {
        FeedCursor<E> dropped = cursor;
        cursor = null;
        pending.clear();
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
