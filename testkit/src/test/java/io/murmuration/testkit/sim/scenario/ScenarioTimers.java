package io.murmuration.testkit.sim.scenario;

import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Holds the timers of all nodes. They fire only when a script advances time. Not thread-safe. */
final class ScenarioTimers {
    private final List<Timer> timers = new ArrayList<>();

    /** The timer of one instance of an actor, or a delayed message for it. Its deadline is on the node's clock. */
    record Timer(
            SimNode node,
            ActorKind actor,
            long instance,
            long local,
            @Nullable Object message) {
        boolean isArmed() {
            return node.hears(actor)
                    && node.instanceOf(actor) == instance
                    && (message != null || node.armed(actor, local));
        }
    }

    void add(Timer timer) {
        timers.add(timer);
    }

    void take(Timer timer) {
        timers.remove(timer);
    }

    /** Removes the timers of a process that has died. */
    void forget(SimNode node) {
        timers.removeIf(timer -> timer.node().number() == node.number());
    }

    /** Returns the earliest timer of any node that is due by {@code end}, or null. */
    @Nullable
    Timer next(long end, long now) {
        timers.removeIf(timer -> !timer.isArmed());
        return timers.stream()
                .filter(timer -> due(timer, now) <= end)
                .min(Comparator.<Timer>comparingLong(timer -> due(timer, now))
                        .thenComparingInt(timer -> timer.node().number())
                        .thenComparing(Timer::actor))
                .orElse(null);
    }

    /** Returns the node's earliest timer that is due by the given time on its own clock, or null. */
    @Nullable
    Timer next(SimNode node, long endOfNode) {
        timers.removeIf(timer -> !timer.isArmed());
        return timers.stream()
                .filter(timer -> timer.node().number() == node.number() && timer.local() - endOfNode <= 0)
                .min(Comparator.<Timer>comparingLong(timer -> timer.local() - node.nanos())
                        .thenComparing(Timer::actor))
                .orElse(null);
    }

    /** Returns the global time at which the timer is due, unless the node's clock is advanced separately. */
    static long due(Timer timer, long now) {
        return timer.node().clock().when(timer.local(), now);
    }
}
