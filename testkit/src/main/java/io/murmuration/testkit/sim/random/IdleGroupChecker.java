package io.murmuration.testkit.sim.random;

import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.feed.FeedRows;
import io.murmuration.core.model.ManagedState;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.testkit.sim.check.ManagedChecker;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.FaultProfile;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks a healthy group that no client calls: it delivers its effects, fires its timers, keeps its log time running
 * while it has timers, settles on a leader, and otherwise writes nothing. Not thread-safe.
 */
final class IdleGroupChecker {
    /** Longer than the largest gap that the log may have, but too costly for every run. */
    private static final long LONG_WATCH = 12 * FaultProfile.SECOND;

    private static final long SHORT_WATCH = 2 * FaultProfile.SECOND;
    private static final double LONG_CHANCE = 0.2;

    /** Leadership may pass through each higher priority, and one of those elections may have to be repeated. */
    private static final int NEW_LEADERS_MAX = 3;

    private final Simulation simulation;
    private final SimEngine engine;
    private final List<SimNode> members;
    private final ManagedChecker checker;
    private final long timeout;
    private final long step;
    private final int backlogMax;

    /** @param members the healthy members, which have the same group id */
    IdleGroupChecker(Simulation simulation, RunningGroup group, List<SimNode> members) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.members = members;
        this.checker = group.checker().managed();
        this.timeout = group.group().electionTimeout().toNanos();
        var machine = group.machine(members.get(0));
        // The other half is kept for small partitions.
        this.backlogMax = Math.ceilDiv(
                machine.options().backlog().effects(), Partitions.of(machine).isDeclared() ? 2 : 1);
        this.step = Math.min(timeout / 2, FaultProfile.SECOND);
    }

    void demand() {
        drain();
        watch(engine.random("idling").chance(LONG_CHANCE) ? LONG_WATCH : SHORT_WATCH);
        long target = elapsed();
        // A new leader's clock may be behind, in which case the elapsed time waits for it.
        await(
                () -> leader() != null && checker.nextDue(any()) > Math.min(target, elapsed()),
                Invariant.TIMER_FIRES,
                () -> "a timer that was due at the elapsed time " + checker.nextDue(any()) + " ms has not fired at "
                        + elapsed() + " ms");
        long clockTarget = members.stream().mapToLong(SimNode::millis).min().orElseThrow();
        await(
                () -> firesOnClockUntil(clockTarget),
                Invariant.TIMER_FIRES,
                () -> "a timer that was due by " + clockTarget + " ms since 1970 has not fired");
        // Timers repeat, so some may be parked at any one moment.
        await(
                () -> checker.parkedForNothing(any(), backlogMax) == 0,
                Invariant.TIMER_FIRES,
                () -> "timers stay parked although the backlog has room");
        members.forEach(checker::compare);
    }

    /** Whether the timers with a wall-clock time have fired up to this one, or must wait for an operator. */
    private boolean firesOnClockUntil(long millis) {
        SimNode leader = leader();
        return leader != null && checker.nextDueOnClock(any(), leader.millis()) > millis;
    }

    /** A backlog may be long, so the deadline is for the next completion. */
    private void drain() {
        long index = members.stream()
                .mapToLong(node -> Objects.requireNonNull(node.log()).commit())
                .max()
                .orElse(0);
        for (long left = undelivered(index); left > 0; left = undelivered(index)) {
            long before = left;
            await(
                    () -> undelivered(index) < before,
                    Invariant.EFFECT_DELIVERED,
                    () -> before + " effects up to index " + index + " are not completed");
        }
    }

    private long undelivered(long index) {
        return checker.undelivered(any(), index, simulation.receivers()::isRefused);
    }

    private void watch(long nanos) {
        long idleSince = engine.now();
        long entries = 0;
        long term = checker.term(any());
        int newLeaders = 0;
        long retainedAnewIn = -1;
        List<ManagedState.Retention> retentions = retentions();
        for (long end = engine.now() + nanos; engine.now() < end; ) {
            boolean timers = checker.nextDue(any()) != Long.MAX_VALUE;
            SimNode leader = leader();
            if (timers
                    || (leader != null
                            && checker.nextDueOnClock(any(), leader.millis())
                                    <= leader.millis() + LogTime.STEP_MILLIS_MAX)
                    || members.stream().anyMatch(IdleGroupChecker::awaitsExpiry)
                    || checker.undelivered(any(), Long.MAX_VALUE, effect -> false) > 0) {
                idleSince = engine.now();
            }
            // A new leader may know more of the members' disks, and then logs another limit for keys.
            if (checker.term(any()) > term) {
                term = checker.term(any());
                if (++newLeaders > NEW_LEADERS_MAX) {
                    throw Invariant.IDLE_LOG.violatedBy("The group has elected " + newLeaders
                            + " leaders without any fault or call, the last one in term " + term + ".");
                }
                idleSince = engine.now();
            }
            // A leader shortens the retention once, and only after it has given a silent voter time to object.
            if (!retentions().equals(retentions) && retainedAnewIn < term) {
                retainedAnewIn = term;
                idleSince = engine.now();
            }
            retentions = retentions();
            // Surplus ticks may still be on their way.
            if (engine.now() - idleSince < 2 * timeout + 4 * engine.disks().syncDelay()) {
                entries = checker.leaderEntries(any());
            } else if (checker.leaderEntries(any()) > entries) {
                throw Invariant.IDLE_LOG.violatedBy("The leader appends entries without any timer or effect.");
            }
            if (timers) {
                requireNoGap();
            }
            engine.runFor(step);
        }
    }

    private void requireNoGap() {
        SimNode leader = leader();
        long gap = leader == null ? 0 : leader.millis() - time(leader).clockMillis();
        if (leader != null && gap > LogTime.STEP_MILLIS_MAX) {
            throw Invariant.TIMER_FIRES.violatedBy(
                    leader.name() + " has timers, but has applied no entry for " + gap + " ms.");
        }
    }

    /** The elapsed time that an entry would get now, or 0 if there is no leader. */
    private long elapsed() {
        SimNode leader = leader();
        return leader == null ? 0 : time(leader).at(leader.millis()).elapsedMillis();
    }

    /** The leader, once it has applied an entry of its term. */
    private @Nullable SimNode leader() {
        return members.stream()
                .filter(SimNode::leads)
                .filter(node -> machine(node).applied().term()
                        == Objects.requireNonNull(node.log()).fence())
                .findFirst()
                .orElse(null);
    }

    private List<ManagedState.Retention> retentions() {
        return members.stream()
                .filter(node -> node.machine() != null)
                .map(node -> machine(node).appliedState().managed().keys.retention())
                .toList();
    }

    private SimNode any() {
        return members.get(0);
    }

    private static boolean awaitsExpiry(SimNode node) {
        Machine<?> machine = node.machine();
        FeedRows feed = machine == null ? null : machine.appliedState().feed();
        return (feed != null && node.disk().tables().inspect(feed::count) > 0)
                || (machine != null && machine.appliedState().expiry().needsTime());
    }

    private static LogTime time(SimNode node) {
        return machine(node).time();
    }

    private static Machine<?> machine(SimNode node) {
        return Objects.requireNonNull(node.machine());
    }

    private void await(BooleanSupplier holds, Invariant invariant, Supplier<String> otherwise) {
        long end = engine.now() + Simulation.RECOVERY * timeout;
        while (!holds.getAsBoolean()) {
            if (engine.now() >= end) {
                throw invariant.violatedBy(
                        "After " + Simulation.RECOVERY + " election timeouts without faults, " + otherwise.get() + ".");
            }
            engine.runFor(step);
        }
    }
}
