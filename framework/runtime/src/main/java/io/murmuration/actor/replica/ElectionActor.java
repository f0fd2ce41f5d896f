package io.murmuration.actor.replica;

import io.murmuration.GroupSettings;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.dispatch.StarvationMonitor;
import io.murmuration.actor.driver.ElectionDriver;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.election.Election;
import io.murmuration.core.election.ElectionSettings;
import io.murmuration.core.election.Role;
import io.murmuration.core.model.time.LinkWindows;
import io.murmuration.core.model.time.LostTime;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;

/**
 * Runs a replica's {@link ElectionDriver}. It drops all messages before its {@link ReplicaRefs}. If it fails, the group
 * actor restarts the whole replica (F5).
 */
public final class ElectionActor implements ElectionDriver.FailureDetector {
    /** How long to wait after a pause of this process, so that the messages in its sockets and mailboxes arrive. */
    private static final Duration DRAIN_TIME = Duration.ofMillis(20);

    private final OutboundRoutes routes;
    private final ActorContext<ElectionMessage> actor;
    private final TimerScheduler<ElectionMessage> timers;

    private ElectionActor(
            OutboundRoutes routes, ActorContext<ElectionMessage> actor, TimerScheduler<ElectionMessage> timers) {
        this.routes = routes;
        this.actor = actor;
        actor.setLoggerName(ElectionActor.class);
        this.timers = timers;
    }

    public static Behavior<ElectionMessage> create(ReplicaContext context) {
        return Behaviors.setup(actor -> {
            PrioritySuspension suspension = PrioritySuspension.of(actor.getSystem());
            return create(
                    context,
                    System::nanoTime,
                    new SplittableRandom(),
                    () -> suspension.covers(context.group()),
                    NodeLinkWindows.of(actor.getSystem()),
                    StarvationMonitor.of(actor.getSystem()));
        });
    }

    /** The monitor is null if the clock is not the system's. */
    static Behavior<ElectionMessage> create(
            ReplicaContext context,
            LongSupplier clock,
            RandomGenerator random,
            BooleanSupplier drained,
            LinkWindows shared,
            @Nullable StarvationMonitor monitor) {
        return Behaviors.receive((actor, message) -> message instanceof ReplicaRefs refs
                ? Behaviors.withTimers(timers -> new ElectionActor(context.routes(), actor, timers)
                        .start(context, refs, clock, random, drained, shared, monitor))
                : Behaviors.same());
    }

    private Behavior<ElectionMessage> start(
            ReplicaContext context,
            ReplicaRefs refs,
            LongSupplier clock,
            RandomGenerator random,
            BooleanSupplier drained,
            LinkWindows shared,
            @Nullable StarvationMonitor monitor) {
        GroupSettings group = context.settings();
        ElectionSettings settings = new ElectionSettings(
                group.electionTimeout(), group.priority(), group.leaseDriftPercent(), routes.watchesNodes());
        Election core =
                new Election(context.self(), settings, context.recovered().ballot(), random);
        core.shareCatchUps(shared.catchUps());
        core.shareFitness(shared.fitness());
        ActorHost host = new ActorHost(
                context,
                refs,
                actor::getLog,
                clock,
                delay -> timers.startSingleTimer(new ElectionMessage.Wake(), delay));
        LostTime lost = monitor == null ? new LostTime() : monitor.lostTime();
        ElectionDriver driver = new ElectionDriver(
                context.replica(), core, context.recovered(), group.electionTimeout(), host, this, lost);
        driver.watch(refs.logProgress(), refs.folds());
        driver.start();
        OccupiedLeaders leaders = monitor == null ? new OccupiedLeaders() : OccupiedLeaders.of(actor.getSystem());
        OccupiedLeaders.Watch occupied = leaders.watch(
                context.group(),
                context.self().node(),
                refs.activity(),
                group.electionTimeout(),
                () -> core.view(clock.getAsLong()).role() == Role.LEADER && !core.isReplaceable(clock.getAsLong()));
        return Behaviors.receive(
                (_, message) -> {
                    if (message instanceof ElectionMessage.AskStatus ask) {
                        ask.replyTo().tell(status(driver, context.group(), monitor));
                    } else if (!(message instanceof ReplicaRefs)) {
                        core.suspendPriority(drained.getAsBoolean());
                        driver.receive(message);
                        occupied.check(core.members());
                    }
                    return Behaviors.same();
                },
                (_, signal) -> {
                    if (signal instanceof PostStop) {
                        occupied.end();
                    }
                    return Behaviors.unhandled();
                });
    }

    private StatusPart status(ElectionDriver driver, String group, @Nullable StarvationMonitor monitor) {
        return monitor == null
                ? driver.status()
                : driver.status(
                        monitor.problem(),
                        RedundancyReports.of(actor.getSystem()).get(group));
    }

    @Override
    public void watchProcesses(List<String> nodes) {
        routes.near(actor.getSelf(), nodes);
    }

    @Override
    public void relyOn(List<String> nodes) {
        routes.rely(nodes);
    }

    @Override
    public void drain() {
        timers.startSingleTimer(new ElectionMessage.Drained(), DRAIN_TIME);
    }
}
