package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.ActorProgress;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.disk.LogDiskBudget;
import io.murmuration.actor.driver.LogDriver;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.core.log.Capabilities;
import io.murmuration.core.log.LogSettings;
import io.murmuration.core.log.ReplicatedLog;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.time.LinkWindows;
import io.murmuration.machine.MachineOptions;
import java.util.Map;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs a replica's {@link LogDriver}. It drops all messages before its {@link ReplicaRefs}. If it fails, the group
 * actor restarts the whole replica (F5).
 */
public final class LogActor {
    private LogActor() {}

    /**
     * Creates the log of a replica.
     *
     * @param codec knows the types of the group's commands
     * @param machineWithoutState whether the state machine waits for another node's snapshot
     */
    public static Behavior<LogMessage> create(
            ReplicaContext context,
            LinkWindows links,
            LogDiskBudget disk,
            DiskSpace space,
            NodeActivationHolds holds,
            Codec codec,
            MachineOptions options,
            boolean machineWithoutState) {
        ReplicatedLog core = new ReplicatedLog(
                context.self(),
                new LogSettings(
                        context.settings().electionTimeout(),
                        context.settings().logBytesMax(),
                        context.settings().tailBytesMax(),
                        context.settings().replaceLost(),
                        new DecodeCheck(context.group(), context.self().node(), codec),
                        codec.types(),
                        new Capabilities(
                                context.settings().featureLevelMax(),
                                codec.typeParts(),
                                codec::partsOf,
                                sharedSettings(context.settings()),
                                options.needsDryRun(),
                                options.version())),
                context.recovered());
        core.shareLinks(links);
        if (machineWithoutState) {
            core.machineWithoutState();
        }
        // Pekko keeps this behavior as long as the actor, so it must not hold entries that the core may drop.
        ReplicaContext lean = context.with(context.recovered().withoutEntries());
        core.holdActivationWhile(() -> holds.includes(lean.group()));
        return Behaviors.setup(actor -> Behaviors.withTimers(timers -> Behaviors.receive(LogMessage.class)
                .onMessage(ReplicaRefs.class, refs -> {
                    actor.setLoggerName(LogActor.class);
                    ActorHost host = new ActorHost(
                            lean,
                            refs,
                            actor::getLog,
                            System::nanoTime,
                            delay -> timers.startSingleTimer(new LogMessage.Wake(), delay));
                    lean.recorder().commitRecovered(core.commit());
                    LogDriver driver = new LogDriver(lean.replica(), core, lean.memory(), disk, host);
                    driver.useDisk(space);
                    if (options.entities()) {
                        NodeTables tables = NodeTables.of(actor.getSystem());
                        driver.holdEntities(tables.comparisons(), tables.acceptsMissingHashes(lean.group()));
                    }
                    core.watchMachine(refs.folds()::isBusy);
                    return running(driver, core, lean.recorder(), refs.logProgress());
                })
                .onAnyMessage(early -> Behaviors.same())
                .build()));
    }

    /** The drift in {@code lease-reads} may differ: only the leader's counts. */
    private static Map<String, String> sharedSettings(GroupSettings settings) {
        return Map.of(
                "murmuration.election-timeout",
                settings.electionTimeout().toMillis() + " ms",
                "murmuration.lease-reads",
                settings.leaseDriftPercent().isPresent() ? "on" : "off");
    }

    private static Behavior<LogMessage> running(
            LogDriver driver, ReplicatedLog core, GroupRecorder recorder, ActorProgress progress) {
        progress.statusFrom(driver::status);
        return Behaviors.receive(
                (actor, message) -> {
                    progress.step();
                    progress.answerStatus();
                    if (message instanceof LogMessage.AskStatus ask) {
                        ask.replyTo().tell(driver.status());
                    } else if (!(message instanceof ReplicaRefs)) {
                        driver.receive(message);
                        recorder.commitIs(core.commit());
                    }
                    return Behaviors.same();
                },
                (actor, signal) -> {
                    if (signal instanceof PostStop) {
                        progress.statusFrom(null);
                        driver.stop();
                    }
                    return Behaviors.same();
                });
    }
}
