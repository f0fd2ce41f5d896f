package io.murmuration.projection;

import io.murmuration.Feed;
import io.murmuration.actor.feed.ClientFeed;
import io.murmuration.actor.feed.ProjectionAdmin;
import io.murmuration.actor.feed.ProjectionRunner;
import io.murmuration.actor.feed.ProjectionSpec;
import io.murmuration.actor.feed.Target;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.data.HoldChange;
import io.murmuration.machine.internal.FeedAccess;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A projection that was started on this node. Start it on every node: one of them runs each shard, and another takes
 * over if that one fails. It stops with its group or service. Thread-safe.
 */
public final class Projection implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Projection.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int THREADS_MAX = 8;

    /** Those of this process. A running one is reachable from its timers. */
    private static final Set<Projection> OPEN = Collections.newSetFromMap(new WeakHashMap<>());

    private final String name;
    private final ProjectionAdmin admin;
    private final List<? extends ProjectionRunner<?>> runners;

    /**
     * The progress in one shard, as it was last reported. A node that works reports every second.
     *
     * @param shard the shard
     * @param node the node that runs it or has run it last, or empty
     * @param lag how many published events it has not processed
     * @param loading whether it is still starting, being rebuilt, or loading the state
     * @param failure why it makes no progress, or empty
     */
    public record ShardStatus(int shard, String node, long lag, boolean loading, String failure) {
        /** {@return whether the target reflects all events that were published before this status was requested} */
        public boolean isCurrent() {
            return lag == 0 && !loading && failure.isEmpty();
        }
    }

    <E> Projection(
            String name,
            ClientFeed<E> feed,
            @Nullable FeedOffset start,
            boolean resets,
            IntFunction<Target<E>> targets) {
        ProjectionSpec<E> spec = new ProjectionSpec<>(
                name,
                feed,
                UUID.randomUUID().toString(),
                start,
                resets,
                targets,
                this::runsBeside,
                threads(name),
                HoldChange.TICK.toNanos(),
                LOG);
        this.name = name;
        this.admin = new ProjectionAdmin(feed.access(), TIMEOUT);
        synchronized (OPEN) {
            OPEN.add(this);
        }
        boolean held = feed.access().holdsProjections();
        if (held) {
            LOG.info(
                    "[{}/{} projection {}] does not run on this node ({} has projections)",
                    feed.access().group(),
                    feed.access().node(),
                    name,
                    HeldWork.KEY);
        }
        this.runners = IntStream.range(0, held ? 0 : feed.shards())
                .mapToObj(shard -> new ProjectionRunner<>(spec, shard))
                .toList();
        runners.forEach(ProjectionRunner::tick);
    }

    private boolean runsBeside(String other) {
        List<Projection> open;
        synchronized (OPEN) {
            open = List.copyOf(OPEN);
        }
        FeedAccess own = admin.access();
        return open.stream()
                .filter(each -> each.name.equals(other))
                .map(each -> each.admin.access())
                .anyMatch(its -> its.group().equals(own.group()) && its.node().equals(own.node()) && !its.isStopped());
    }

    /** Idle threads end, so nothing needs to shut them down. */
    private static Executor threads(String name) {
        ClassLoader application = Thread.currentThread().getContextClassLoader();
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                THREADS_MAX, THREADS_MAX, TIMEOUT.toSeconds(), TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> {
                    Thread thread = new Thread(task, "murmuration-projection-" + name);
                    thread.setDaemon(true);
                    thread.setContextClassLoader(application);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    static <E> ClientFeed<E> implementationOf(Feed<E> feed) {
        if (feed instanceof ClientFeed<E> own) {
            return own;
        }
        throw new IllegalArgumentException("A projection needs a feed from Feed.of.");
    }

    static FeedOffset startOf(String text) {
        if (!List.of(Feed.START, Feed.OLDEST, Feed.NEWEST).contains(text)) {
            throw new IllegalArgumentException("A projection starts at Feed.START, Feed.OLDEST or Feed.NEWEST.");
        }
        return FeedOffset.parse(text);
    }

    /** {@return the status of each shard, whichever node runs it; fails like a query} */
    public CompletionStage<List<ShardStatus>> status() {
        return admin.views(name)
                .thenApply(views -> IntStream.range(0, views.size())
                        .mapToObj(shard -> statusOf(shard, views.get(shard)))
                        .toList());
    }

    private ShardStatus statusOf(int shard, FeedView view) {
        boolean held = admin.access().holdsProjections();
        return view.projections().stream()
                .findFirst()
                .map(lag -> new ShardStatus(
                        shard,
                        lag.projection().node(),
                        lag.events(),
                        lag.projection().isLoading(),
                        lag.failure(held)))
                .orElseGet(() -> new ShardStatus(shard, "", view.end(), true, ""));
    }

    /**
     * Makes every shard discard what it has written, and begin like a new projection.
     *
     * @return a stage that completes when the request is logged. It fails with a
     *     {@link io.murmuration.DeclinedException} if the projection cannot be reset, or needs events that are gone
     */
    public CompletionStage<Void> rebuild() {
        return admin.change(Projections.Change.REBUILD, name, -1).thenRun(this::poll);
    }

    /**
     * Lets the shards continue that have stopped because their target has events of another history, as after a
     * restore, or of another name. The target keeps those, and gets exactly the events that it lacks. Other shards are
     * not affected.
     *
     * @return a stage that completes when the request is logged. It fails with a
     *     {@link io.murmuration.DeclinedException} if a shard has reported that it may miss events
     */
    public CompletionStage<Void> resume() {
        return admin.resume(name, -1, false).thenRun(this::poll);
    }

    /**
     * Like {@link #resume}, but also for shards whose events were dropped, or whose target has lost its offset. They
     * become current although the target may lack events.
     *
     * @return a stage that completes when the request is logged
     */
    public CompletionStage<Void> resumeAcceptingGap() {
        return admin.resume(name, -1, true).thenRun(this::poll);
    }

    private void poll() {
        runners.forEach(ProjectionRunner::poll);
    }

    /** Stops it on this node, and hands its shards to the others. Blocks for at most 10 s. */
    @Override
    public void close() {
        synchronized (OPEN) {
            OPEN.remove(this);
        }
        CompletableFuture.allOf(runners.stream()
                        .map(runner -> runner.close().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
