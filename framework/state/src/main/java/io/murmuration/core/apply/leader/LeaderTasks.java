package io.murmuration.core.apply.leader;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.HeapQuota;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.ManagedTables;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.request.Source;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.machine.MachineOptions;
import io.murmuration.machine.internal.HeldWork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Machine} does only while its node leads: dry runs, ticks for timers, the delivery of effects, changes
 * of the schema, and logging its retention of idempotency keys. It changes replicated state only by asking Log to
 * append entries. Not thread-safe.
 *
 * <p>All but dry runs wait until the leader's first entry is applied, because until then the state may lack the firings
 * and completions of earlier leaders. Nothing is evaluated or delivered below {@link FeatureLevel#FLOOR}. A Machine
 * that uses none of this exchanges no message with Log about it.
 */
public final class LeaderTasks {
    /** The pause before entries that Log has refused are requested again. */
    static final long RETRY_NANOS = 1_000_000_000;

    private static final Payload TICK = new Payload.Tick();

    private final Machine<?> machine;
    private final AppliedState<?> state;
    private final MachineOptions options;
    private final KeyRetention retention;
    private final @Nullable VoterRetentions voters;
    private final KeyPressure pressure;
    private final LeaderPort port;
    private final Set<HeldWork> setting;
    private final DryRuns dryRuns;
    private final PartitionShares shares;
    private final Deliveries deliveries;
    private final ManagedObserver observer;
    private final @Nullable SchemaReports reports;
    private final @Nullable RelationSupport relations;
    /** Bounded by the outstanding firings and the backlog's keys. */
    private final List<Payload> unsent = new ArrayList<>(0);

    private final List<Payload> refused = new ArrayList<>(0);
    private long retryAt = Deadline.NEVER;
    private HeapQuota room = HeapQuota.UNLIMITED;
    private long steppedAt;
    private boolean followsLeadership;
    /** The term that this node leads, or 0. */
    private long term;
    /** Not null while the tasks run. */
    private @Nullable TickSchedule ticks;

    private @Nullable ClockSchedule clock;
    private @Nullable ResumeSchedule resumes;
    private @Nullable SchemaPlanner planner;
    private ManagedState.@Nullable Retention requestedRetention;
    private ManagedView view = ManagedView.EMPTY;

    /** The last hold or release that this leader has answered. */
    private long answered;

    /** Whether a tick that parks its timer may be outstanding. */
    private boolean parks;

    /** It stops the replica at its next step, and not while that reports its status. */
    private @Nullable TableFailed viewFailure;

    /** Creates the tasks of a Machine, which must be used on the same thread. */
    public LeaderTasks(Machine<?> machine, DeliveryLimits limits, LeaderPort port) {
        this.machine = machine;
        this.state = machine.appliedState();
        this.options = machine.blueprint().machine().options();
        this.retention = new KeyRetention(machine.blueprint(), state, port);
        this.voters = state.schema() == null ? new VoterRetentions(state, port) : null;
        this.shares = new PartitionShares(state, () -> room);
        this.pressure = new KeyPressure(state, options);
        this.port = port;
        this.setting = limits.held();
        this.deliveries = new Deliveries(machine.blueprint(), state, limits, port, unsent::add);
        this.relations = state.schema() == null ? null : new RelationSupport(state, state.schema(), port);
        this.dryRuns = new DryRuns(
                machine.blueprint(),
                state,
                limits.sent(),
                deliveries::unavailable,
                new RowTable.Guard(relations == null ? any -> {} : relations::require, port::warn),
                relations == null ? (node, name) -> true : relations::isDeclaredOn,
                port,
                (completed, refusal) -> deliveries.resultRefused(completed, refusal, steppedAt));
        this.reports = state.schema() == null ? null : new SchemaReports(state, state.schema(), port);
        this.observer = new ManagedObserver(state, options, shares, limits);
    }

    /** {@return whether {@link #step} has anything to do; cheap, and false for a state machine that uses no task} */
    public boolean isNeeded() {
        ManagedTables tables = state.managed();
        return followsLeadership
                || options.needsDryRun()
                || dryRuns.isRequested()
                || tables.timers.count() > 0
                || tables.effects.count() > 0
                || tables.hold.unanswered() != 0
                || state.feed() != null
                || state.expiry().needsTime()
                || pressure.applies()
                || !retention.wanted().equals(tables.keys.retention());
    }

    /** Log reports the term that this node leads, or 0. */
    public void leads(long leading) {
        if (leading != term) {
            if (term != 0) {
                dryRuns.end();
            }
            stop();
            term = leading;
        }
    }

    /** Ends all tasks, because leadership has ended, a snapshot has replaced the state, or the replica stops. */
    public void stop() {
        deliveries.end();
        pressure.end();
        ticks = null;
        clock = null;
        planner = null;
        requestedRetention = null;
        answered = 0;
        parks = false;
        if (resumes != null) {
            resumes.end();
            resumes = null;
        }
        unsent.clear();
        refused.clear();
        retryAt = Deadline.NEVER;
    }

    /** Another node reports a dry run that has not ended. */
    public void stillFolding(Peer from, MachineRpc.StillFolding report, long now) {
        dryRuns.unfinished.reported(from.node(), report, now);
    }

    /** Another node reports its declarations and stale indices. */
    public void schemaReport(Peer from, MachineRpc.SchemaReport report, long now) {
        if (reports != null) {
            reports.receive(from, report, now);
        }
        if (planner != null) {
            planner.reconsider();
        }
    }

    /** Another node announces its tables and kinds. */
    public void declares(Peer from, MachineRpc.Declares message, long now) {
        if (relations != null) {
            relations.receive(from, message, now);
        }
    }

    /** This shard's service permits or forbids its drops. Returns whether this replica is ready for them. */
    public boolean permitDrops(boolean permitted) {
        if (reports != null) {
            reports.permitDrops(permitted);
        }
        return reports != null && machine.hasState() && !reports.dropLosesRequests();
    }

    /** Another node reports its disk space for idempotency keys. */
    public void keySpace(Peer from, long bytes) {
        retention.reported(from, bytes);
    }

    /** Another node reports what its release retains. */
    public void retains(Peer from, MachineRpc.Retains report) {
        if (voters != null) {
            voters.receive(from, report);
        }
    }

    /** Makes dry runs refuse commands for whose data the node has no room, and idempotency keys give way. */
    public void limitData(HeapQuota room) {
        this.room = room;
        dryRuns.limitData(room);
        pressure.limitData(room);
        deliveries.limitData(room);
    }

    /** {@return the state after the last dry run, or else the applied one} */
    public AppliedState<?> latest() {
        return dryRuns.latest();
    }

    /** Log requests a dry run. */
    public void dryRun(DryRun request) {
        if (relations != null) {
            relations.ignore(request.voters().silent());
        }
        dryRuns.requested(request);
    }

    /** Log appends entries without dry runs again, so their copy of the state is dropped. */
    public void endDryRuns() {
        dryRuns.end();
    }

    /** The job of {@link LeaderPort#copy} has ended. Returns the Machine's effects, because folding resumes. */
    public List<Effect> copied(DryRunCopy copy) {
        dryRuns.copied(copy);
        return machine.pauseForCopy(false);
    }

    /** An attempt has succeeded. The result is the handler's command, or null. */
    public void delivered(long attempt, @Nullable Encoded result) {
        delivered(attempt, result, null, false);
    }

    /** The same, with the entry that has received a sent command, or for an effect that is given up. */
    public void delivered(
            long attempt, @Nullable Encoded result, Source.@Nullable Dependency receiver, boolean givenUp) {
        Payload completed = deliveries.succeeded(attempt, result, receiver, givenUp);
        if (completed != null) {
            unsent.add(completed);
        }
    }

    /** An attempt has failed. The error is a clause. */
    public void notDelivered(long attempt, String error, @Nullable Throwable cause, long now) {
        deliveries.failed(attempt, error, cause, now);
    }

    /** Log has not appended these entries of {@link LeaderPort#append}. The reason is a clause. */
    public void refused(long requestedIn, List<Payload> payloads, String why, long now) {
        if (requestedIn != term || ticks == null) {
            return;
        }
        retryAt = refused.isEmpty() ? Deadline.after(now, RETRY_NANOS) : retryAt;
        refused.addAll(payloads);
        for (Payload payload : payloads) {
            if (payload instanceof Payload.EffectCompleted completed) {
                deliveries.notLogged(completed, why);
            }
        }
    }

    /**
     * Does what is due. Called after every message of the Machine, and at {@link #wakeAt}.
     *
     * @param millis the wall clock, from which Log takes its timestamps
     */
    public void step(long now, long millis) {
        if (viewFailure != null) {
            throw viewFailure;
        }
        if (!followsLeadership) {
            followsLeadership = true;
            port.followLeadership();
        }
        if (!machine.hasState()) {
            return;
        }
        steppedAt = now;
        state.distrustAs(state);
        FoldFailed unobserved = state.evaluator().takeObserverFailure();
        if (unobserved != null) {
            port.report(
                    "an observer or its fold threw (the logged result is applied) index=" + unobserved.index(),
                    unobserved.getCause());
        }
        dryRuns.unfinished.expire(now);
        if (voters != null && !machine.isReplaying()) {
            voters.step(now);
        }
        retention.step(now, voters != null && voters.keepsKeys());
        if (reports != null) {
            reports.step(now);
        }
        if (relations != null && !machine.isReplaying()) {
            relations.step(term != 0 && term == state.applied().term(), now);
        }
        dryRuns.step(options.refusesKeys() ? retention.refusedAtBytes() : 0);
        if (dryRuns.isCopying()) {
            machine.pauseForCopy(true);
        }
        if (ticks == null
                && term != 0
                && state.applied().term() == term
                && state.members().featureLevel() >= FeatureLevel.FLOOR) {
            ticks = new TickSchedule(state);
            clock = new ClockSchedule(state);
            resumes = new ResumeSchedule(state, shares);
            planner = reports == null
                    ? null
                    : new SchemaPlanner(state, Objects.requireNonNull(state.schema()), reports, room, port);
            deliveries.begin(holds(HeldWork.EFFECTS), now);
        }
        if (ticks != null && clock != null && resumes != null) {
            Payload change = planner == null ? null : planner.step(now, dryRuns.latest());
            if (change != null) {
                unsent.add(change);
            }
            unsent.addAll(pressure.step(now));
            logRetention(now);
            fireTimers(ticks, clock, resumes, now, millis);
            deliveries.hold(holds(HeldWork.EFFECTS), now);
            deliveries.step(now);
            reportHold();
            send(now);
        }
        observer.step(ticks != null, dryRuns.isCopying(), deliveries.view(), now);
    }

    /** Whether the group's stored hold or this node's setting names a kind of work. */
    private boolean holds(HeldWork kind) {
        return setting.contains(kind) || state.managed().hold.kinds().contains(kind);
    }

    private void reportHold() {
        long request = state.managed().hold.unanswered();
        if (request != 0 && request != answered) {
            answered = request;
            unsent.add(new Payload.HoldReport(
                    request, state.blueprint().self().node(), HeldWork.bits(setting), deliveries.unsettled()));
        }
    }

    private void fireTimers(TickSchedule ticks, ClockSchedule clock, ResumeSchedule resumes, long now, long millis) {
        boolean holdsTimers = holds(HeldWork.TIMERS);
        parks = holdsTimers || (parks && (ticks.isOutstanding() || clock.isOutstanding()));
        unsent.addAll(resumes.step(holdsTimers));
        if (holdsTimers || !(parks || resumes.hasHeld())) {
            unsent.addAll(Collections.nCopies(ticks.step(now, millis, resumes.needsTime()), TICK));
        }
        // A parked timer would lose its time, so a wrong clock during a hold would fire it early at the release.
        int due = clock.step(now, millis, holdsTimers || parks || resumes.hasHeld());
        if (due > 0) {
            unsent.addAll(Collections.nCopies(due, Payload.Resume.onClock()));
        }
    }

    /** Requests one change at a time. A machine that refuses keys gets a lower limit only once its keys fit. */
    private void logRetention(long now) {
        ManagedState.Retention logged = state.managed().keys.retention();
        if (requestedRetention != null && !requestedRetention.equals(logged)) {
            return;
        }
        ManagedState.Retention wanted = pressure.limit(retention.wanted(), now);
        if (options.refusesKeys()
                && wanted.bytes() < logged.bytes()
                && !dryRuns.latest().managed().keys.hasRoom(0, wanted.bytes())) {
            wanted = new ManagedState.Retention(wanted.millis(), logged.bytes());
        }
        requestedRetention = wanted.equals(logged) ? null : wanted;
        if (requestedRetention != null) {
            unsent.add(new Payload.RetentionSet(wanted));
        }
    }

    private void send(long now) {
        if (Deadline.due(retryAt, now)) {
            retryAt = Deadline.NEVER;
            unsent.addAll(refused);
            refused.clear();
        }
        if (!unsent.isEmpty()) {
            if (holds(HeldWork.TIMERS)) {
                unsent.replaceAll(TimerHold::parking);
            }
            port.append(term, List.copyOf(unsent));
            unsent.clear();
        }
    }

    /** {@return when {@link #step} must be called, on the monotonic clock; {@link Deadline#NEVER} for never} */
    public long wakeAt() {
        long schemaAt = Deadline.earlier(
                reports == null ? Deadline.NEVER : reports.wakeAt(),
                planner == null ? Deadline.NEVER : planner.wakeAt());
        schemaAt = relations == null ? schemaAt : Deadline.earlier(schemaAt, relations.wakeAt());
        schemaAt = voters == null ? schemaAt : Deadline.earlier(schemaAt, voters.wakeAt());
        return ticks == null || clock == null
                ? schemaAt
                : Deadline.earlier(
                        Deadline.earlier(
                                Deadline.earlier(ticks.wakeAt(), clock.wakeAt()), Deadline.earlier(retryAt, schemaAt)),
                        Deadline.earlier(deliveries.wakeAt(), pressure.wakeAt()));
    }

    /** {@return a view at the given monotonic and wall-clock time} */
    public ManagedView view(long now, long millis) {
        try {
            view = observer.view(deliveries.view(), retention.wanted().bytes(), now, millis);
        } catch (TableFailed failure) {
            viewFailure = failure;
        }
        return view;
    }

    /** The job of {@link UnreadableValues#check} has ended. Returns what it has found that is still stored. */
    public UnreadableValues.Counts checked(UnreadableValues result) {
        return observer.checked(result);
    }

    /** {@return the effects whose last attempt on this leader has failed; takes linear time} */
    public List<ManagedView.Failing> failing() {
        return deliveries.failing();
    }

    /** {@return an entry that would fire a parked timer now, or null; for a Machine that never leads} */
    public Payload.@Nullable Resume resumable() {
        ManagedTables tables = state.managed();
        return tables.timers.queuesAfter("").stream()
                .filter(queue -> ManagedState.Parked.causeOf(queue) == null)
                .filter(queue -> tables.effects.whyFull(queue, options.backlog()) == null)
                .findFirst()
                .map(Payload.Resume::new)
                .orElse(null);
    }

    /** {@return what this Machine has done as leader, as of the last {@link #step}} */
    public LeaderCounts counts() {
        return observer.counts();
    }
}
