package io.murmuration.actor.replica;

import io.murmuration.actor.FoldTimer;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.driver.EffectRunner;
import io.murmuration.actor.driver.EntityScans;
import io.murmuration.actor.driver.MachineDriver;
import io.murmuration.actor.driver.ScanNotes;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.leader.LeaderCounts;
import io.murmuration.core.apply.leader.UnfinishedFolds;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Runs a replica's {@link MachineDriver}. It drops all messages before its {@link ReplicaRefs}. If it fails, the group
 * actor restarts the whole replica (F5).
 *
 * <p>The application's folds and queries run here, so it has its own dispatcher: one that hangs must not stop this
 * node's heartbeats or its other groups.
 */
public final class MachineActor {
    public static final String DISPATCHER = "murmuration.machine-dispatcher";
    public static final String EFFECTS_DISPATCHER = "murmuration.effects-dispatcher";

    private MachineActor() {}

    /** Creates one that has not started from a snapshot. */
    public static Behavior<MachineMessage> create(
            ReplicaContext context, Machine<?> core, @Nullable EffectRunner effects, String unreadable) {
        return create(context, core, effects, unreadable, null);
    }

    /**
     * Creates the state machine of a replica. The actor owns the core and the runner from then on.
     *
     * @param unreadable why the replica's table could not be loaded, or empty
     * @param snapshot the one from which the core has started, if any
     */
    public static Behavior<MachineMessage> create(
            ReplicaContext context,
            Machine<?> core,
            @Nullable EffectRunner effects,
            String unreadable,
            @Nullable SnapshotId snapshot) {
        return Behaviors.setup(actor -> Behaviors.withTimers(timers -> Behaviors.receive(MachineMessage.class)
                .onMessage(ReplicaRefs.class, refs -> {
                    actor.setLoggerName(MachineActor.class);
                    ActorHost host = new ActorHost(
                            context,
                            refs,
                            actor::getLog,
                            System::nanoTime,
                            delay -> timers.startSingleTimer(new MachineMessage.Wake(), delay));
                    boolean entities = core.blueprint().machine().options().entities();
                    EntityScans scans =
                            entities ? NodeTables.of(actor.getSystem()).scans() : new EntityScans();
                    Executor hashing = actor.getSystem()
                            .dispatchers()
                            .lookup(DispatcherSelector.fromConfig(
                                    entities ? NodeTables.HASH_DISPATCHER : SnapshotsActor.DISPATCHER));
                    Executor copying = job ->
                            CompletionDispatcher.threads(actor.getSystem()).execute(job);
                    ScanNotes notes = entities
                            ? NodeTables.of(actor.getSystem()).notesOf(context.group(), context.settings())
                            : ScanNotes.NONE;
                    MachineDriver driver = new MachineDriver(
                            context.replica(),
                            core,
                            context.memory(),
                            scans,
                            host,
                            hashing,
                            copying,
                            effects,
                            notes,
                            snapshot);
                    core.appliedState().evaluator().reportTo(refs.folds(), false);
                    if (core.blueprint().machine().options().entities()) {
                        var codec = core.blueprint().codec();
                        refs.folds().identifyBy(entry -> UnfinishedFolds.subject(entry, codec));
                    }
                    driver.timeQueriesBy(refs.folds());
                    driver.useDisk(NodeDiskSpace.of(actor.getSystem()));
                    driver.start();
                    return running(
                            driver,
                            core,
                            context.recorder(),
                            refs.folds(),
                            () -> driver.status(
                                    () -> NodeTables.of(actor.getSystem()).cacheUse(), unreadable));
                })
                .onAnyMessage(early -> Behaviors.same())
                .build()));
    }

    private static Behavior<MachineMessage> running(
            MachineDriver driver,
            Machine<?> core,
            GroupRecorder recorder,
            FoldTimer folds,
            Supplier<StatusPart> status) {
        folds.progress().statusFrom(status);
        return Behaviors.receive(
                (actor, message) -> {
                    folds.progress().answerStatus();
                    String slow = folds.takeSlow();
                    if (slow != null) {
                        driver.warn("a fold is slow, and all commands and reads wait for it (" + slow
                                + "; split its work, or move it to an effect)");
                    }
                    if (message instanceof MachineMessage.AskStatus ask) {
                        ask.replyTo().tell(status.get());
                    } else if (!(message instanceof ReplicaRefs)) {
                        long before = core.applied().index();
                        LeaderCounts counted = driver.counts();
                        driver.receive(message);
                        recorder.worked(counted, driver.counts());
                        // A snapshot moves the index without applying entries.
                        if (!(message instanceof MachineMessage.Restore)) {
                            recorder.applied(core.applied().index() - before);
                        }
                    }
                    return Behaviors.same();
                },
                (actor, signal) -> {
                    if (signal instanceof PostStop) {
                        folds.progress().statusFrom(null);
                        driver.stop();
                    }
                    return Behaviors.same();
                });
    }
}
