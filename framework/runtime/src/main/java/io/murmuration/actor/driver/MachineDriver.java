package io.murmuration.actor.driver;

import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.FoldTimer;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.PurgeStep;
import io.murmuration.actor.ReplyPath;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.TableView;
import io.murmuration.actor.Wire;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.table.TableEngine;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.Effect;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.HashJob;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.Port;
import io.murmuration.core.apply.QueryMonitor;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.Reader;
import io.murmuration.core.apply.ResultTracker;
import io.murmuration.core.apply.Told;
import io.murmuration.core.apply.Watcher;
import io.murmuration.core.apply.entities.Backing;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.entities.TableMemory;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.apply.feed.FeedView;
import io.murmuration.core.apply.leader.LeaderCounts;
import io.murmuration.core.apply.schema.ReplicaSchema;
import io.murmuration.core.apply.schema.SchemaFinding;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.table.TableFailed;
import io.murmuration.core.model.text.Remedy;
import io.murmuration.machine.internal.ApplicationErrors;
import io.murmuration.machine.internal.IndexProgress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Passes messages to a {@link Machine} and performs its effects in order. Not thread-safe. */
public final class MachineDriver implements Port {
    private final ReplicaId replica;
    private final Machine<?> core;
    private final ReplicaHost host;
    private final ReplySender replies;
    private final MachineMemory memory;
    private final Executor background;
    private final Executor prompt;
    private final LeaderTasksDriver leading;
    private final EntityScanDriver scan;
    private final ValueCheckDriver values;
    private final CleanScans clean;
    private final ReplicaPurges purges;
    private final @Nullable FeedDriver feed;
    private final FeedLimitWarning feedLimit;
    private final WakeTimer timer;
    private final Runnable wake;
    private final @Nullable ResultTracker results;
    private final @Nullable StateHashSchedule stateHashes;
    private final HashExchange exchange;
    private final TieBreaker ties;
    private final ShrinkWatch shrinkage = new ShrinkWatch();
    private final GrowthWatch growth;
    private DiskSpace.@Nullable Claim files;
    private @Nullable UnfinishedQueries queries;
    private boolean loggedSkipped;
    private boolean checkedRows;
    private long obsoleteUntil;

    /** The time spent on folds and dry runs that Log has not been told yet. */
    private long busyNanos;
    /** The only fields that background jobs read. */
    private volatile boolean hashCancelled;

    private volatile boolean stopped;

    /** Creates a driver that hashes and copies states on the same executor, and scans at every start. */
    public MachineDriver(
            ReplicaId replica,
            Machine<?> core,
            EvictionShares budget,
            EntityScans scans,
            ReplicaHost host,
            Executor background,
            @Nullable EffectRunner effects) {
        this(replica, core, budget, scans, host, background, background, effects, ScanNotes.NONE, null);
    }

    /**
     * Takes a part of the node's memory budget until {@link #stop}.
     *
     * @param background hashes states and checks stored values; its threads call {@link ReplicaHost#toMachine}
     * @param copying copies the state for dry runs; commands wait for that, so it must not queue behind slow jobs
     * @param effects runs the effect handlers, or null if there are none
     * @param snapshot the one from which the Machine has started, if any
     */
    public MachineDriver(
            ReplicaId replica,
            Machine<?> core,
            EvictionShares budget,
            EntityScans scans,
            ReplicaHost host,
            Executor background,
            Executor copying,
            @Nullable EffectRunner effects,
            ScanNotes notes,
            @Nullable SnapshotId snapshot) {
        this.timer = new WakeTimer(host);
        this.growth = new GrowthWatch(host);
        this.wake = () -> host.toMachine(new MachineMessage.Wake());
        this.results = core.appliedState().results();
        this.exchange = new HashExchange(replica, core, host);
        this.ties = new TieBreaker(core, host);
        this.stateHashes = results == null
                ? null
                : new StateHashSchedule(core, results, exchange, host, budget, background, () -> stopped);
        this.memory = new MachineMemory(core, budget, host, wake);
        this.values = new ValueCheckDriver(replica.group(), core, host, scans, background);
        this.clean = new CleanScans(replica, core, host, notes, snapshot, copying);
        this.scan = new EntityScanDriver(replica, core, host, scans, background, values, clean);
        this.leading = new LeaderTasksDriver(replica, core, host, timer, copying, effects, scan, memory);
        this.purges = new ReplicaPurges(replica, core, host, copying, scan::leaveOldFiles);
        FeedRows events = core.appliedState().feed();
        this.feed = events == null ? null : new FeedDriver(core, events, host, budget.scans(), copying);
        this.feedLimit = new FeedLimitWarning(core, host, budget.feedLimits());
        this.background = background;
        this.prompt = copying;
        this.replica = replica;
        this.core = core;
        this.host = host;
        this.replies = new ReplySender(replica, host);
    }

    /** Reserves disk space for compacting the table, and for a state that grows. Called before the first message. */
    public void useDisk(DiskSpace space) {
        files = space.claim(DiskSpace.Use.TABLES, wake);
    }

    /** Lets the other members learn of long queries, and heeds their reports. Called before the first message. */
    public void timeQueriesBy(FoldTimer folds) {
        queries = new UnfinishedQueries(folds, () -> core.appliedState().members(), host::nanos);
    }

    /** Called once, before any message. */
    public void start() {
        perform(core.start());
        checkStoredValues();
        scan.reportFit();
        leading.step();
        perform(memory.adjust(leading.latest()));
    }

    private void checkStoredValues() {
        checkedRows = core.appliedState().managed().areRows();
        scan.start();
        timer.ensure(scan.wakeAt());
    }

    /** Handles one message. It throws if an entry cannot be folded, the state has diverged or its table has failed. */
    public void receive(MachineMessage message) {
        TableMemory tables = TableMemory.ofTable(core.appliedState().table());
        tables.begin(wake);
        try {
            handle(message);
            perform(memory.adjust(leading.latest()));
            timer.ensure(feedLimit.step());
            if (tables.waits(TableMemory.Use.CHANGES) || tables.waits(TableMemory.Use.DRY_RUNS)) {
                timer.ensure(tables.expireOthers(host.nanos()));
            }
        } finally {
            tables.end();
        }
    }

    private void handle(MachineMessage message) {
        boolean folds = message instanceof MachineMessage.Committed || message instanceof MachineMessage.Slice;
        perform(folds ? timed(() -> decide(message)) : decide(message));
        if (core.waitsForNode()) {
            perform(timed(core::slice));
        }
        Backing disk = backing();
        TableFailed failure = disk == null ? null : disk.failure();
        if (failure != null) {
            clean.doubt();
            throw failure;
        }
        if (files != null && disk != null) {
            files.set(disk.diskBytes());
        }
        if (files != null && core.hasState()) {
            timer.ensure(growth.step(core.appliedState(), files.space()));
        }
        if (!checkedRows && core.appliedState().managed().areRows()) {
            checkedRows = true;
            if (!scan.isPostponed()) {
                values.start();
            }
        }
        if (core.hasHashRequests()) {
            perform(core.expireHashRequests(host.nanos()));
        }
        if (feed != null) {
            perform(feed.step());
            timer.ensure(feed.wakeAt());
        }
        long began = host.nanos();
        leading.step();
        busyNanos += folds || message instanceof MachineMessage.ForLeader ? host.nanos() - began : 0;
        if (message instanceof MachineMessage.Wake) {
            scan.wake();
            values.wake();
        }
        scan.reportFit();
        timer.ensure(values.wakeAt());
        timer.ensure(scan.wakeAt());
        if (shrinkage.isDue(core.appliedState().table(), diskStatus().level(), host.nanos())) {
            perform(core.snapshotNow());
        }
        timer.ensure(shrinkage.wakeAt());
        compareHashes(message instanceof MachineMessage.Wake);
    }

    private void compareHashes(boolean woken) {
        if (stateHashes != null) {
            if (woken) {
                stateHashes.wake();
                perform(exchange.wake());
            }
            perform(exchange.compareState());
            timer.ensure(stateHashes.wakeAt());
            timer.ensure(exchange.wakeAt());
        }
        perform(ties.step(stateHashes == null ? 0 : stateHashes.pauseNanos()));
        timer.ensure(ties.wakeAt());
    }

    private List<Effect> timed(Supplier<List<Effect>> folds) {
        long began = host.nanos();
        List<Effect> effects = folds.get();
        busyNanos += host.nanos() - began;
        return effects;
    }

    private @Nullable Backing backing() {
        RowTable table = core.appliedState().table();
        return table == null ? null : table.backing();
    }

    public StatusPart status() {
        return status(() -> TableEngine.CacheUse.NONE, "");
    }

    /** {@code unreadable} says why the table could not be loaded at the start, or is empty. */
    public StatusPart status(Supplier<TableEngine.CacheUse> cache, String unreadable) {
        RowTable table = core.hasState() ? core.appliedState().table() : null;
        return new StatusPart.OfMachine(
                core.applied().index(),
                core.sessions().count(),
                core.hasState(),
                core.isPaused(),
                leading.view(),
                table == null
                        ? null
                        : TableView.of(table, cache, scan.finding(), indicesBeingBuilt(), schemaFindings()),
                unreadable,
                memory.view(),
                feedView(),
                new StatusPart.Folds(core.isSuspended(), results == null ? "" : results.skipped()),
                diskStatus());
    }

    private StatusPart.Disk diskStatus() {
        return files == null ? StatusPart.Disk.AMPLE : files.space().status();
    }

    private @Nullable FeedView feedView() {
        try {
            return feed == null || !core.hasState() ? null : feed.view("");
        } catch (TableFailed notedByTheTable) {
            return null;
        }
    }

    private void releaseScans() {
        if (feed != null) {
            feed.releaseAll();
        }
    }

    private List<IndexProgress> indicesBeingBuilt() {
        try {
            return IndexProgress.of(core.state());
        } catch (TableFailed notedByTheTable) {
            return List.of();
        }
    }

    private List<SchemaFinding> schemaFindings() {
        ReplicaSchema schema = core.appliedState().schema();
        try {
            return schema == null ? List.of() : SchemaFinding.of(schema);
        } catch (TableFailed notedByTheTable) {
            return List.of();
        }
    }

    public LeaderCounts counts() {
        return leading.counts();
    }

    public void stop() {
        stopped = true;
        cancelHash();
        leading.stop();
        releaseScans();
        scan.stop();
        values.stop();
        memory.leave();
        if (files != null) {
            files.release();
        }
    }

    private List<Effect> decide(MachineMessage message) {
        if (message instanceof MachineMessage.Committed m) {
            return core.committed(m.entries(), m.answering());
        } else if (message instanceof MachineMessage.Slice) {
            return core.slice();
        } else if (message instanceof MachineMessage.Checked m) {
            return values.completes(m) ? leading.receive(m) : List.of();
        } else if (message instanceof MachineMessage.ForLeader m) {
            return leading.receive(m);
        } else if (message instanceof MachineMessage.Read m) {
            return core.read(m.index(), (state, index) -> m.reader().accept(contextOf(state, index)));
        } else if (message instanceof MachineMessage.Watch m) {
            return core.watches().ask(m.question());
        } else if (message instanceof ReplyPath m) {
            replies.update(m);
            return List.of();
        } else if (message instanceof MachineMessage.HealthProbe) {
            return core.pulse();
        } else if (message instanceof Wire wire) {
            return fromNode(wire);
        } else if (message instanceof SnapshotsMessage.TakeNow) {
            return core.snapshotNow();
        } else if (message instanceof SnapshotsMessage.TakeEnded m) {
            growth.snapshotEnded(m.ok());
            m.checksum().ifPresent(checksum -> clean.taken(m.index(), checksum));
            return core.snapshotEnded(m.index(), m.ok());
        } else if (message instanceof SnapshotsMessage.NeedsPause m) {
            return core.snapshotNeedsPause(m.index());
        } else if (message instanceof SnapshotsMessage.Resume m) {
            return core.snapshotEncoded(m.index());
        } else if (message instanceof MachineMessage.Restore m) {
            leading.stop();
            releaseScans();
            List<Effect> effects = core.restore(m.image());
            exchange.restored();
            growth.reset();
            clean.installed();
            checkStoredValues();
            Backing disk = backing();
            if (disk != null) {
                prompt.execute(disk::closeEarlier);
            }
            return effects;
        } else if (message instanceof MachineMessage.Hashed m) {
            return core.hashed(m.result());
        } else if (message instanceof MachineMessage.LastLeader m) {
            return ties.leaderIs(m.node());
        } else if (message instanceof MachineMessage.Scanned m) {
            scan.scanned(m);
        } else if (message instanceof MachineMessage.Undecodable m) {
            scan.undecodable(m.index());
        } else if (message instanceof PurgeStep.Ended m) {
            purges.ended(m);
        } else if (message instanceof MachineMessage.StateHashed m) {
            Objects.requireNonNull(stateHashes).ended(m.hash());
        } else if (message instanceof MachineMessage.SendResults m) {
            if (stateHashes != null) {
                stateHashes.finish(m.deadline());
            }
            host.toLog(new LogMessage.ResultsSent());
        } else if (message instanceof MachineMessage.Unwatch m) {
            core.watches().leave(m.watcher());
        } else if (message instanceof SnapshotsMessage.Lost) {
            core.snapshotLost();
        } else {
            throw new IllegalArgumentException("The state machine cannot handle " + message + ".");
        }
        return List.of();
    }

    private List<Effect> fromNode(Wire wire) {
        if (wire.body() instanceof MachineRpc.HashWanted wanted && replica.owns(wire)) {
            return core.hashWanted(wire.from().node(), wanted, host.nanos());
        }
        if (wire.body() instanceof MachineRpc.PurgeWanted wanted && replica.owns(wire)) {
            purges.wanted(wire.from().node(), wanted);
            return List.of();
        }
        if (wire.body() instanceof MachineRpc.CheckRelease asked && replica.owns(wire)) {
            scan.answer(wire.from().node(), asked);
            return List.of();
        }
        if (wire.body() instanceof MachineRpc.SchemaReport report && replica.owns(wire)) {
            leading.schemaReport(wire.from(), report);
            return List.of();
        }
        if (wire.body() instanceof MachineRpc.Declares message && replica.owns(wire)) {
            leading.declares(wire.from(), message);
            return List.of();
        }
        if (wire.body() instanceof MachineRpc.StillFolding report && replica.owns(wire)) {
            leading.stillFolding(wire.from(), report);
            if (queries != null) {
                queries.reported(wire.from().node(), report);
            }
            return List.of();
        }
        if (wire.body() instanceof MachineRpc.Retains report && replica.owns(wire)) {
            leading.retains(wire.from(), report);
            return List.of();
        }
        if (wire.body() instanceof MachineRpc.KeySpace space && replica.owns(wire)) {
            leading.keySpace(wire.from(), space.bytes());
            return List.of();
        }
        if (!replica.owns(wire) || !(wire.body() instanceof OutcomeHash hash)) {
            return List.of();
        }
        host.accepted(wire);
        exchange.reported(wire.from(), hash);
        return core.reported(wire.from(), hash);
    }

    private ReadContext contextOf(Object state, long index) {
        return new ReadContext(state, index, core.appliedState(), feed, queries == null ? QueryMonitor.NONE : queries);
    }

    private void perform(List<Effect> effects) {
        TableMemory.ofTable(core.appliedState().table()).exceeds(TableMemory.Use.CHANGES, core.excessBytes());
        for (Effect effect : effects) {
            host.beforeEffect(effect);
            effect.to(this);
        }
    }

    @Override
    public void ready(long index) {
        host.toLog(new LogMessage.MachineReady(index));
    }

    @Override
    public void applied(long index) {
        host.toLog(new LogMessage.Applied(index, results == null ? null : results.take(), busyNanos));
        busyNanos = 0;
        ReplicaSchema schema = core.appliedState().schema();
        if (schema != null && schema.obsoleteUntil() > obsoleteUntil) {
            obsoleteUntil = schema.obsoleteUntil();
            host.toLog(new LogMessage.Obsolete(obsoleteUntil));
        }
        exchange.applied();
        if (stateHashes != null) {
            stateHashes.applied();
        }
        if (results != null && results.typesChanged() && !core.isReplaying() && !loggedSkipped) {
            loggedSkipped = true;
            warn(results.whatWasSkipped());
        }
    }

    @Override
    public void answer(String node, ClientRpc message) {
        replies.send(node, message);
    }

    @Override
    public void unaddressed(long session, Outcome outcome) {
        host.toLog(new LogMessage.Unaddressed(session, outcome));
    }

    /** The reader reports a failure of the application's function to its caller, so the replica can ignore it. */
    @Override
    public void serve(Reader reader, Object state, long applied) {
        TableMemory.of(state).awaitTurn();
        try {
            Backing disk = backing();
            if (disk == null) {
                reader.read(state, applied);
            } else {
                disk.query(() -> reader.read(state, applied));
            }
        } catch (Throwable any) {
            Throwable thrown = ApplicationErrors.caught(any);
            host.log().debug("[{} machine] a read failed index={}", replica.label(), applied, thrown);
        }
    }

    @Override
    public void watched(Watcher watcher, long number, Told told) {
        watcher.told(number, told);
    }

    @Override
    public void continueLater() {
        host.toMachine(new MachineMessage.Slice());
    }

    @Override
    public void pulse(long applied) {
        host.toElection(new ElectionMessage.MachineHealth(applied, core.hasState()));
    }

    @Override
    public void replyLost(long index, String command, Throwable cause) {
        host.log()
                .warn(
                        "[{} machine] a reply is lost (it cannot be encoded unchanged) command={} index={}",
                        replica.label(),
                        command,
                        index,
                        cause);
    }

    @Override
    public void take(Image<?> image) {
        growth.snapshotBegins();
        host.toSnapshots(new SnapshotsMessage.Take(image, image.last()));
    }

    @Override
    public void takePaused(Image<?> image) {
        host.toSnapshots(new SnapshotsMessage.Take(new SnapshotsMessage.Paused(image), image.last()));
    }

    @Override
    public void report(OutcomeHash hash, Members members) {
        replica.sendToMachines(host, members, hash);
    }

    @Override
    public void hash(HashJob job) {
        hashCancelled = false;
        background.execute(() -> host.toMachine(new MachineMessage.Hashed(job.run(() -> hashCancelled))));
    }

    @Override
    public void cancelHash() {
        hashCancelled = true;
    }

    @Override
    public void reportHash(String node, MachineRpc.HashReport report) {
        if (node.equals(replica.self().node())) {
            host.toGateway(replica.wire(report));
        } else {
            host.send(Endpoint.GATEWAY, node, replica.wire(report));
        }
    }

    @Override
    public void warn(String sentence) {
        host.log().warn("[{} machine] {}", replica.label(), Remedy.named(sentence, replica.group()));
    }

    @Override
    public void stop(RuntimeException cause) {
        if (cause instanceof FoldFailed failure) {
            scan.foldFailed(failure);
        } else if (cause instanceof Diverged diverged) {
            diverged.extendTo(core.applied().index());
        }
        throw cause;
    }
}
