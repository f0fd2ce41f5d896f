package io.murmuration.actor.group;

import io.murmuration.actor.ActorProgress;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.ActorNames;
import io.murmuration.actor.dispatch.FatalErrorGuard;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.Endpoint;
import io.murmuration.actor.driver.GroupDriver;
import io.murmuration.actor.driver.ReplicaId;
import io.murmuration.actor.driver.ReplicaLifecycle;
import io.murmuration.actor.replica.ElectionActor;
import io.murmuration.actor.replica.LogActor;
import io.murmuration.actor.replica.MachineActor;
import io.murmuration.actor.replica.NodeActivationHolds;
import io.murmuration.actor.replica.NodeDiskSpace;
import io.murmuration.actor.replica.NodeHandlerSlots;
import io.murmuration.actor.replica.NodeLinkWindows;
import io.murmuration.actor.replica.NodeLogDiskBudget;
import io.murmuration.actor.replica.NodeMemoryBudget;
import io.murmuration.actor.replica.NodeTables;
import io.murmuration.actor.replica.ReplicaContext;
import io.murmuration.actor.replica.SnapshotCoder;
import io.murmuration.actor.replica.SnapshotsActor;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.actor.table.TableSnapshots;
import io.murmuration.core.apply.Diverged;
import io.murmuration.core.apply.FoldFailed;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.bootstrap.Bootstrap;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.machine.internal.HeldWork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The actors of one run of a replica. It starts each when the {@link GroupDriver} gets that far: first the store, then
 * snapshots, then state machine, log and election. Used on the group actor's thread.
 */
final class ReplicaActors implements ReplicaLifecycle.Actors {
    private final GroupContext context;
    private final ReplicaLifecycle lifecycle;
    private final @Nullable StoredNamesake namesake;
    private final ActorRef<StoreMessage> store;
    private final List<ActorRef<?>> living = new ArrayList<>();
    private @Nullable ReplicaContext replica;
    private @Nullable ActorRef<SnapshotsMessage> snapshots;
    private @Nullable TableSnapshots tables;
    private @Nullable ReplicaRefs refs;

    /** Held only until the actors start, because it holds the recovered entries and state. */
    private @Nullable RecoveredState recovered;

    private String unreadableTable = "";

    /** Starts the store, which reads the journal. */
    ReplicaActors(GroupContext context, ReplicaLifecycle lifecycle, @Nullable StoredNamesake namesake) {
        this.context = context;
        this.lifecycle = lifecycle;
        this.namesake = namesake;
        this.store = watch(
                StoreActor.spawn(context.actor(), context.group().name(), context.settings(), context.recorder()));
    }

    @Override
    public Bootstrap bootstrap(ReplicaLifecycle.Settings settings, boolean mayBootstrap, @Nullable UUID incarnation) {
        return new Bootstrap(
                settings.node(),
                settings.initialMembers(),
                mayBootstrap,
                incarnation,
                UUID.randomUUID(),
                UUID.randomUUID());
    }

    @Override
    public boolean running() {
        return refs != null;
    }

    /** The actors that have not terminated. */
    List<ActorRef<?>> living() {
        return living;
    }

    void terminated(ActorRef<?> child) {
        living.remove(child);
    }

    @Override
    public void stop() {
        context.timers().cancelAll();
        context.timers().startSingleTimer(new GroupMessage.StillStopping(), GroupActor.STOP_TIMEOUT);
        context.inbound().close();
        living.stream()
                .filter(child -> !child.equals(store))
                .forEach(child -> context.actor().stop(child));
        store.tell(new StoreMessage.Finish());
    }

    @Override
    public void joined(ReplicaId id, boolean firstTime) {
        if (firstTime) {
            lifecycle.joined();
        }
        ActorContext<GroupMessage> actor = context.actor();
        replica = new ReplicaContext(
                id.group(),
                id.id(),
                id.self(),
                context.settings(),
                Recovered.NOTHING,
                NodeMemoryBudget.of(actor.getSystem()),
                context.routes(),
                context.recorder(),
                lifecycle.isPlaced(),
                NodeLinkWindows.of(actor.getSystem()).clocks());
        context.recorder().replicaStarts(id.id());
        Members founded = Objects.requireNonNull(lifecycle.driver()).journal().founded();
        SnapshotCoder coder =
                RecoveredState.coder(actor.getSystem(), replica, context.group().machine(), context.codec(), founded);
        tables = coder.tables();
        if (tables != null) {
            lifecycle.attach(tables);
        }
        snapshots = watch(SnapshotsActor.spawn(actor, "snapshots-behind", replica, coder));
        snapshots.tell(
                lifecycle.reseeds()
                        ? new SnapshotsMessage.Distrust(actor.getSelf())
                        : new SnapshotsMessage.LoadNewest(actor.getSelf()));
    }

    /** Reconciles the journal with the newest snapshot, unless the run has been stopped meanwhile. */
    void startFrom(SnapshotsMessage.Stored stored) {
        GroupDriver driver = lifecycle.driver();
        if (driver == null) {
            return;
        }
        RecoveredState state;
        try {
            state = RecoveredState.of(driver.journal(), stored, lifecycle.reseeds() || lifecycle.hasUndecodable());
        } catch (InvariantViolation mismatch) {
            lifecycle.fail(String.valueOf(mismatch.getMessage()), mismatch);
            return;
        }
        logOnce(state.notice(lifecycle.hasUndecodable() ? new SnapshotsMessage.None() : stored), true);
        unreadableTable = tables != null && stored instanceof SnapshotsMessage.Unreadable lost ? lost.why() : "";
        recovered = state;
        lifecycle.startFrom(state.point());
    }

    @Override
    public void halted() {
        recovered = null;
    }

    @Override
    public void startActors() {
        RecoveredState state = Objects.requireNonNull(recovered);
        recovered = null;
        Recovered journal = state.point().recovered();
        // Only the log gets the entries, so that it can free them.
        ReplicaContext lean = Objects.requireNonNull(replica).with(journal.withoutEntries());
        Machine<?> core = state.machine(lean, context.group().machine(), context.codec(), tables);
        RecoveredState.checkReplay(
                core,
                journal,
                context.settings(),
                context.actor().getSystem().settings().config());
        lifecycle.attach(core);
        MachineActivity activity = new MachineActivity(
                System::nanoTime, context.settings().electionTimeout().toNanos());
        Held held = state.held();
        SnapshotId snapshot = held == null ? null : held.id();
        ActorRef<MachineMessage> machine = spawn(
                unlogged(activity.of(MachineActor.create(lean, core, effectRunner(), unreadableTable, snapshot), core)),
                "machine-behind",
                DispatcherSelector.fromConfig(
                        tables != null && tables.isOnDisk() ? NodeTables.FOLD_DISPATCHER : MachineActor.DISPATCHER));
        DispatcherSelector same = DispatcherSelector.sameAsParent();
        ActorRef<LogMessage> log = spawn(
                LogActor.create(
                        lean.with(journal),
                        NodeLinkWindows.of(context.actor().getSystem()),
                        NodeLogDiskBudget.of(context.actor().getSystem()),
                        NodeDiskSpace.of(context.actor().getSystem()),
                        NodeActivationHolds.of(context.actor().getSystem()),
                        context.codec(),
                        context.group().machine().options(),
                        state.withoutState()),
                "log-behind",
                same);
        ActorRef<ElectionMessage> election = spawn(ElectionActor.create(lean), ActorNames.ELECTION, same);
        refs = new ReplicaRefs(
                election,
                log,
                machine,
                store,
                Objects.requireNonNull(snapshots),
                context.gateway(),
                context.actor().getSelf(),
                activity,
                new ActorProgress());
        introduce(refs, state, lean, activity);
        lifecycle.actorsStarted();
    }

    /** The lifecycle logs these failures once, whereas Pekko would do so after every restart. */
    private static <M> Behavior<M> unlogged(Behavior<M> machine) {
        SupervisorStrategy stop = SupervisorStrategy.stop().withLoggingEnabled(false);
        Behavior<M> folding = Behaviors.supervise(machine).onFailure(FoldFailed.class, stop);
        return Behaviors.supervise(folding).onFailure(Diverged.class, stop);
    }

    private EffectRunner effectRunner() {
        Executor threads = context.actor()
                .getSystem()
                .dispatchers()
                .lookup(DispatcherSelector.fromConfig(MachineActor.EFFECTS_DISPATCHER));
        return new EffectRunner(
                context.group(),
                context.codec(),
                context.settings().commandBytesMax(),
                threads,
                NodeHandlerSlots.of(context.actor().getSystem()),
                HeldWork.parse(context.actor().getSystem().settings().config().getAnyRef(HeldWork.KEY)));
    }

    /** An actor drops messages until it has the references, so each gets them before another can send to it. */
    private void introduce(ReplicaRefs all, RecoveredState state, ReplicaContext lean, MachineActivity activity) {
        all.store().tell(all);
        all.snapshots().tell(all);
        all.log().tell(all);
        Held held = state.held();
        if (held != null) {
            all.log().tell(new SnapshotsMessage.Compact(held));
        }
        all.machine().tell(all);
        all.gateway().tell(new GatewayMessage.ReplicaUp(lean.id(), all, activity));
        if (state.withoutState()) {
            // This must precede the first fence, with which the log announces a configuration that may be newer.
            all.snapshots()
                    .tell(SnapshotsMessage.Seed.of(
                            state.point().recovered(),
                            lean.self(),
                            lifecycle.seedIndex(state.point().recovered())));
        }
        all.election().tell(all);
        context.inbound().leadTo(all);
        context.routes().runs(all.election());
    }

    private <M> ActorRef<M> spawn(Behavior<M> behavior, String name, DispatcherSelector dispatcher) {
        return watch(context.actor().spawn(FatalErrorGuard.of(behavior), name, dispatcher));
    }

    private <M> ActorRef<M> watch(ActorRef<M> child) {
        context.actor().watch(child);
        living.add(child);
        return child;
    }

    @Override
    public void haltLifted() {
        lifecycle.haltLifted();
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long millis() {
        return System.currentTimeMillis();
    }

    @Override
    public void startTimer(long deadline) {
        context.timers().startSingleTimer(new GroupMessage.Tick(), Duration.ofNanos(Math.max(0, deadline - nanos())));
    }

    @Override
    public Collection<String> nodes() {
        return context.routes().nodes();
    }

    @Override
    public Collection<String> runningNodes() {
        return context.routes().runningNodes();
    }

    @Override
    public @Nullable String heldBack() {
        return namesake == null ? null : namesake.obstacle();
    }

    @Override
    public @Nullable Collection<String> suggested() {
        return lifecycle.suggested();
    }

    @Override
    public @Nullable Supplier<Collection<String>> contacts() {
        return lifecycle.contacts();
    }

    @Override
    public void send(Endpoint endpoint, String node, Wire wire) {
        context.routes().send(endpoint, node, wire);
    }

    @Override
    public void guide(String node, Members members) {
        context.routes().guide(node, members);
    }

    @Override
    public void toElection(ElectionMessage message) {
        Objects.requireNonNull(refs, "The election has not started.").election().tell(message);
    }

    @Override
    public void toMachine(MachineMessage message) {
        Objects.requireNonNull(refs, "The state machine has not started.")
                .machine()
                .tell(message);
    }

    @Override
    public void toLog(LogMessage message) {
        Objects.requireNonNull(refs, "The log has not started.").log().tell(message);
    }

    @Override
    public void toStore(StoreMessage message) {
        store.tell(message);
    }

    @Override
    public void toGateway(GatewayMessage message) {
        context.gateway().tell(message);
    }

    @Override
    public void toGroup(GroupMessage message) {
        context.actor().getSelf().tell(message);
    }

    @Override
    public Logger log() {
        return context.actor().getLog();
    }

    @Override
    public void logOnce(@Nullable String sentence, boolean warning) {
        context.logger().tell(sentence, warning);
    }
}
