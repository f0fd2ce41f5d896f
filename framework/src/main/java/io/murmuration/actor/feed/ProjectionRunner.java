package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.internal.FeedAccess;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node runs one shard of a projection, and reports its progress to that shard. Another node takes
 * over when the projection has work and its record is unchanged, so an idle projection logs nothing, and one that fails
 * is tried on other nodes too. Thread-safe.
 */
public final class ProjectionRunner<E> {
    private static final int TAKEOVER_TICKS = 8;

    /** The head start of the shard's leader, which reads fastest. Leaders are also spread over the nodes. */
    private static final int FOLLOWER_TICKS = 2;

    private static final int HEARTBEAT_TICKS = 3;

    /**
     * The leader takes over an idle shard, whose owner may be gone, so that some node compares the target with the
     * feed.
     */
    private static final int IDLE_TAKEOVER_TICKS = 30;

    /** A worker that hangs this long no longer keeps others from taking over. */
    private static final int HUNG_TICKS = 60;

    /** Longer than a takeover, which a text that changes with each attempt must not prevent. */
    private static final int REWORD_TICKS = 15;

    private static final int BACKOFF_DOUBLINGS = 3;

    private final ProjectionSpec<E> spec;
    private final FeedAccess access;
    private final int shard;
    private final String owner;
    private @Nullable ProjectionWorker<E> worker;
    private CompletableFuture<Boolean> workerEnded = CompletableFuture.completedFuture(true);
    private long workers;
    private long revision = -1;

    /** The ticks for which the record has had that revision, and work to do. */
    private int stillTicks;

    /** The ticks for which the record has had that revision, with or without work. */
    private long unchangedTicks;

    private boolean reportedFailure;
    private boolean polling;
    private boolean closed;
    private int refusals;

    public ProjectionRunner(ProjectionSpec<E> spec, int shard) {
        this.spec = spec;
        this.access = spec.feed().access();
        this.shard = shard;
        this.owner = spec.instance() + "/" + access.node();
    }

    /** Call it once to start. */
    public synchronized void tick() {
        if (closed || access.isStopped()) {
            stopWorker();
            return;
        }
        // While the shard does not answer, the owner cannot report either.
        stillTicks += polling ? 0 : 1;
        unchangedTicks += polling ? 0 : 1;
        if (worker != null) {
            worker.stillTicks++;
        }
        access.later(spec.tickNanos(), this::tick);
        poll();
    }

    synchronized void poll() {
        if (!polling && !closed) {
            polling = true;
            read().thenCompose(this::decide)
                    .whenComplete((claimed, failure) -> polled(failure == null && claimed, failure));
        }
    }

    private CompletionStage<FeedView> read() {
        return access.readFeed(shard, new FeedQuery.ReadProjections(spec.name()), FeedCursor.TIMEOUT);
    }

    private synchronized void polled(boolean claimed, @Nullable Throwable failure) {
        polling = false;
        refusals = failure == null ? 0 : refusals + 1;
        if (failure != null && refusals % HUNG_TICKS == TAKEOVER_TICKS) {
            spec.log()
                    .warn(
                            "[{}] cannot reach or change its record ({})",
                            spec.label(shard),
                            FeedCursor.causeOf(failure).getMessage());
        }
        if (claimed) {
            poll();
        }
    }

    private ProjectionRecord recordIn(FeedView view) {
        return view.projections().isEmpty()
                ? ProjectionRecord.absent(spec.name())
                : view.projections().get(0).projection();
    }

    /** Completes with whether this node has claimed the shard. */
    private synchronized CompletionStage<Boolean> decide(FeedView view) {
        if (closed || !view.active() || recordIn(view).isRetired()) {
            return CompletableFuture.completedFuture(false);
        }
        ProjectionRecord known = recordIn(view);
        boolean restarted = revision < 0 && known.node().equals(access.node());
        boolean free = known.owner().isEmpty();
        if (known.revision() != revision || !(free || known.isBehind(view.end()))) {
            stillTicks = 0;
        }
        unchangedTicks = known.revision() == revision ? unchangedTicks : 0;

        revision = known.revision();
        if (known.owner().equals(owner)) {
            return run(known);
        }
        stopWorker();
        boolean claims = restarted
                || (unchangedTicks >= IDLE_TAKEOVER_TICKS && access.leads(shard))
                || stillTicks >= (free ? 0 : TAKEOVER_TICKS) + (access.leads(shard) ? 0 : FOLLOWER_TICKS);
        // A handler that hangs would otherwise take one thread after another.
        return claims && workerEnded.isDone()
                ? report(known.ownedBy(owner)).thenApply(done -> true)
                : CompletableFuture.completedFuture(false);
    }

    /** Opening a target may fence another node, so it happens only after a read has named this one as the owner. */
    private CompletionStage<Boolean> run(ProjectionRecord known) {
        ProjectionWorker<E> current = worker;
        if (current == null || current.wanted != known.wanted()) {
            stopWorker();
            current = new ProjectionWorker<>(this, spec, shard, spec.instance() + "-" + ++workers, known);
            worker = current;
            reportedFailure = false;
            spec.log().info("[{}] runs on this node", spec.label(shard));
        }
        boolean holdsOn = current.failures == 0 || current.isStuckInState();
        if (current.paused
                && (current.failures < 2
                        || current.stillTicks >= 1 << Math.min(BACKOFF_DOUBLINGS, current.failures - 2))) {
            current.resume();
        }
        boolean hangs = current.stillTicks >= HUNG_TICKS && !current.paused;
        ProjectionRecord next = hangs
                ? current.report(known)
                        .failing("It makes no progress on " + access.node()
                                + ". Its handler or target hangs, or other consumers occupy the scans of the state.")
                : current.report(known);
        boolean rewords = reportedFailure
                && !next.failure().isEmpty()
                && !known.failure().isEmpty()
                && next.failing(known.failure()).equals(known);
        boolean due = (stillTicks >= HEARTBEAT_TICKS && holdsOn && !hangs)
                || (!next.equals(known) && (!rewords || stillTicks >= REWORD_TICKS));
        reportedFailure |= due && current.failures > 1;
        return due ? report(next).thenApply(done -> false) : CompletableFuture.completedFuture(false);
    }

    private CompletionStage<Void> report(ProjectionRecord next) {
        return access.changeProjection(shard, Projections.Change.REPORT.of(next), FeedCursor.TIMEOUT);
    }

    private void stopWorker() {
        ProjectionWorker<E> stopped = worker;
        worker = null;
        if (stopped != null) {
            workerEnded = stopped.stop();
        }
    }

    /** Stops, and lets another node take over at once if the shard can be reached. The stage never fails. */
    public synchronized CompletionStage<Boolean> close() {
        closed = true;
        ProjectionWorker<E> last = worker;
        stopWorker();
        return last == null
                ? workerEnded
                : workerEnded
                        .thenCompose(ended -> release(last))
                        .exceptionallyCompose(overtaken -> release(last))
                        .handle((done, failure) -> true);
    }

    private CompletionStage<Void> release(ProjectionWorker<E> last) {
        return read().thenApply(this::recordIn)
                .thenCompose(known -> known.owner().equals(owner)
                        ? report(last.report(known).ownedBy(""))
                        : CompletableFuture.allOf());
    }
}
