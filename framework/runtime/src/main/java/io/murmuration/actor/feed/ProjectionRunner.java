package io.murmuration.actor.feed;

import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.apply.feed.FeedQuery;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.feed.ProjectionNotes;
import io.murmuration.core.apply.feed.ProjectionRecord;
import io.murmuration.core.apply.feed.Projections;
import io.murmuration.machine.internal.FeedAccess;
import java.time.Duration;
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

    /**
     * How often a node without a replica reads an idle record, which wakes the shard. All nodes count from its last
     * change, so their reads tend to coincide.
     */
    private static final int IDLE_POLL_TICKS = 10;

    /** How often a node with a replica does so, in case that replica no longer receives entries. */
    private static final int STALE_REPLICA_TICKS = 600;

    /** A worker that hangs this long no longer keeps others from taking over. */
    private static final int HUNG_TICKS = 60;

    /** Longer than a takeover, which a text that changes with each attempt must not prevent. */
    private static final int REWORD_TICKS = 15;

    private static final int BACKOFF_DOUBLINGS = 3;

    /** A write starts only this long after a read has named its owner, so one that is cut off cannot outlast a hold. */
    private static final int LEASE_TICKS = 5;

    private final ProjectionSpec<E> spec;
    private final FeedAccess access;
    private final int shard;
    private final String owner;
    private @Nullable ProjectionWorker<E> worker;
    private CompletableFuture<Boolean> workerEnded = CompletableFuture.completedFuture(true);
    private long workers;
    private long revision = -1;

    /** The ticks for which the record has had that revision, and work to do. */
    private int stalledTicks;

    /** The ticks for which the record has had that revision, with or without work. */
    private long unchangedTicks;

    /** The record, while it is unchanged and has no work. */
    private @Nullable ProjectionRecord idle;

    /** Whether the record names this instance, as far as it knows. A hold hides that. */
    private boolean claimed;

    /** The worker that a hold has stopped. */
    private @Nullable ProjectionWorker<E> halted;

    private long polledAt;
    private long leaseUntil;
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
        stalledTicks += polling || idle != null ? 0 : 1;
        unchangedTicks += polling ? 0 : 1;
        if (worker != null) {
            worker.stalledTicks++;
        }
        access.later(spec.tickNanos(), this::tick);
        if (idle == null || needsPoll(idle)) {
            poll();
        } else {
            watch(idle);
        }
    }

    private boolean needsPoll(ProjectionRecord known) {
        if (unchangedTicks % STALE_REPLICA_TICKS == 0) {
            return true;
        }
        return worker == null
                ? unchangedTicks % IDLE_TAKEOVER_TICKS == 0 && access.leads(shard)
                : worker.paused || worker.awaitsLease() || !worker.report(known).equals(known);
    }

    /** Looks for work without a linearizable read, so that the shard can become quiescent. */
    private void watch(ProjectionRecord known) {
        CompletionStage<FeedView> local =
                access.peekFeed(shard, new FeedQuery.ReadProjections(spec.name()), Duration.ofNanos(spec.tickNanos()));
        if (local != null) {
            local.whenComplete((view, failure) -> {
                if (failure != null || !recordIn(view).equals(known) || known.isBehind(view.end())) {
                    poll();
                }
            });
        } else if (unchangedTicks % IDLE_POLL_TICKS == 0) {
            poll();
        }
    }

    /** Reads the record now, and acts on it. */
    public synchronized void poll() {
        if (!polling && !closed) {
            idle = null;
            polling = true;
            polledAt = access.nanos();
            read().thenCompose(this::decide)
                    .whenComplete((again, failure) -> polled(failure == null && again, failure));
        }
    }

    private CompletionStage<FeedView> read() {
        return access.readFeed(shard, new FeedQuery.ReadProjections(spec.name()), FeedCursor.TIMEOUT);
    }

    private synchronized void polled(boolean again, @Nullable Throwable failure) {
        polling = false;
        refusals = failure == null ? 0 : refusals + 1;
        if (failure != null && refusals % HUNG_TICKS == TAKEOVER_TICKS) {
            spec.log()
                    .warn(
                            "[{}] cannot reach or change its record ({})",
                            spec.label(shard),
                            FeedCursor.causeOf(failure).getMessage());
        }
        if (again) {
            poll();
        }
    }

    ProjectionRecord recordIn(FeedView view) {
        return view.projections().isEmpty()
                ? ProjectionRecord.absent(spec.name())
                : view.projections().get(0).projection();
    }

    /** Completes with whether it has logged a change that the next step waits for. */
    private synchronized CompletionStage<Boolean> decide(FeedView view) {
        if (closed || !view.active() || recordIn(view).isRetired()) {
            return CompletableFuture.completedFuture(false);
        }
        ProjectionRecord known = recordIn(view);
        boolean restarted = revision < 0 && known.node().equals(access.node());
        boolean free = known.instance().isEmpty();
        if (known.revision() != revision || !(free || known.isBehind(view.end()))) {
            stalledTicks = 0;
        }
        unchangedTicks = known.revision() == revision ? unchangedTicks : 0;

        revision = known.revision();
        idle = unchangedTicks >= HEARTBEAT_TICKS && !free && !known.isBehind(view.end()) ? known : null;
        if (known.isHeld()) {
            return hold(known);
        }
        halted = null;
        claimed = owns(known);
        if (claimed) {
            leaseUntil = polledAt + LEASE_TICKS * spec.tickNanos();
            return lacksBeginning(known) ? claim(known, view) : run(known, view);
        }
        stopWorker();
        boolean claims = restarted
                || (free && lacksBeginning(known) && FeedOffset.NEWEST.equals(spec.start()))
                || (unchangedTicks >= IDLE_TAKEOVER_TICKS && access.leads(shard))
                || stalledTicks >= (free ? 0 : TAKEOVER_TICKS) + (access.leads(shard) ? 0 : FOLLOWER_TICKS);
        // A handler that hangs would otherwise take one thread after another.
        return claims && workerEnded.isDone() ? claim(known, view) : CompletableFuture.completedFuture(false);
    }

    /** Gives the shard up once the target is closed, and reports until then, so that an operator can wait for that. */
    private CompletionStage<Boolean> hold(ProjectionRecord known) {
        if (worker != null) {
            spec.log().info("[{}] stops (its group holds projections)", spec.label(shard));
            halted = worker;
            stopWorker();
            var _ = workerEnded.thenRun(this::poll);
        }
        claimed = owns(known);
        if (!claimed) {
            return CompletableFuture.completedFuture(false);
        }
        idle = null;
        ProjectionRecord last = halted == null ? known : halted.report(known);
        return report(last.ownedBy(workerEnded.isDone() ? "" : owner)).thenApply(done -> false);
    }

    private boolean owns(ProjectionRecord known) {
        return known.isHeld()
                ? claimed && known.node().equals(access.node())
                : known.instance().equals(spec.instance());
    }

    /** Whether its worker may start a write. */
    synchronized boolean hasLease() {
        return leaseUntil - access.nanos() > 0;
    }

    /** Whether it is about to begin at an end of the feed, which would move on while the target is down. */
    private boolean lacksBeginning(ProjectionRecord known) {
        ProjectionNotes notes = known.notes();
        return !spec.loadsState()
                && !FeedOffset.START.equals(spec.start())
                && (known.loaded() == 0 || known.wanted() > known.generation())
                && (notes.begun().equals(ProjectionNotes.UNKNOWN) || notes.begunFor() != known.wanted());
    }

    private CompletionStage<Boolean> claim(ProjectionRecord known, FeedView view) {
        claimed = true;
        ProjectionRecord own = (known.revision() == 0 ? known.with(known.notes()) : known).ownedBy(owner);
        if (!lacksBeginning(known)) {
            return report(own).thenApply(done -> true);
        }
        long oldest = known.loaded() == 0 ? view.first() : known.count();
        boolean skips = FeedOffset.NEWEST.equals(spec.start()) && known.loaded() == 0;
        return access.readFeed(shard, new FeedQuery.ReadEvents(FeedOffset.NEWEST, 0), FeedCursor.TIMEOUT)
                .thenCompose(newest -> report(own.with(own.notes().withBegun(newest.after(), own.wanted()))
                        .withProgress(own.generation(), skips ? newest.end() : oldest, own.loaded())))
                .thenApply(done -> true);
    }

    /** Opening a target may fence another node, so it happens only after a read has named this one as the owner. */
    private CompletionStage<Boolean> run(ProjectionRecord known, FeedView view) {
        ProjectionWorker<E> current = worker;
        if (current == null || current.wanted != known.wanted()) {
            stopWorker();
            current = new ProjectionWorker<>(this, spec, shard, spec.instance() + "-" + ++workers, known);
            worker = current;
            reportedFailure = false;
            spec.log().info("[{}] runs on this node", spec.label(shard));
        }
        current.recorded(known);
        boolean holdsOn = current.failures == 0 || current.isIrreplaceable(view.first());
        if (current.paused
                && (current.failures < 2
                        || current.stalledTicks >= 1 << Math.min(BACKOFF_DOUBLINGS, current.failures - 2))) {
            current.resume();
        }
        boolean hangs = current.stalledTicks >= HUNG_TICKS && !current.paused;
        ProjectionRecord next = hangs
                ? current.report(known)
                        .failing("It makes no progress on " + access.node()
                                + ". Its handler or target hangs, or other consumers occupy the scans of the state.")
                : current.report(known);
        boolean rewords = reportedFailure
                && !next.failure().isEmpty()
                && !known.failure().isEmpty()
                && next.failing(known.failure()).equals(known);
        boolean due = (stalledTicks >= HEARTBEAT_TICKS && holdsOn && !hangs)
                || (!next.equals(known) && (!rewords || stalledTicks >= REWORD_TICKS));
        reportedFailure |= due && current.failures > 1;
        boolean awaited = current.awaitsRecord;
        return due ? report(next).thenApply(done -> awaited) : CompletableFuture.completedFuture(false);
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
                .thenCompose(known -> owns(known) ? report(last.report(known).ownedBy("")) : CompletableFuture.allOf());
    }
}
