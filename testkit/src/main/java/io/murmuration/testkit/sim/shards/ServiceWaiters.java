package io.murmuration.testkit.sim.shards;

import io.murmuration.NotAppliedException;
import io.murmuration.Versioned;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.FaultProfile;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.shards.TracedService.Milestone;
import io.murmuration.testkit.sim.shards.TracedService.Parity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Simulates callers that each wait for one answer at a time, on the service of any node, and checks every answer that
 * they see. Not thread-safe.
 */
final class ServiceWaiters {
    /** Longer than any run. */
    static final Duration FOREVER = Duration.ofDays(1);

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final int callers;
    private final SimRandom random;
    private final Set<Wait> open = new LinkedHashSet<>();
    private boolean closed;

    /** One wait. {@code endsAt} tells whether the answer after a history must end it. */
    static final class Wait {
        final SimProcess process;
        final int shard;
        final Predicate<History> endsAt;
        final String what;
        private CompletableFuture<?> result = new CompletableFuture<>();

        private Wait(SimProcess process, int shard, Predicate<History> endsAt, String what) {
            this.process = process;
            this.shard = shard;
            this.endsAt = endsAt;
            this.what = what;
        }

        boolean hasSucceeded() {
            return result.isDone() && !result.isCompletedExceptionally();
        }

        @Override
        public String toString() {
            return "The wait on " + process.name() + " for " + what + " of shard " + shard;
        }
    }

    /** A caller, with the answers that it has last seen on any node. */
    private static final class Caller {
        final Milestone milestone;

        @Nullable
        Versioned<History> history;

        @Nullable
        Versioned<Integer> parity;

        Caller(Milestone milestone) {
            this.milestone = milestone;
        }
    }

    ServiceWaiters(ServiceSimulation simulation, int callers, SimRandom random) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.callers = callers;
        this.random = random;
    }

    void begin() {
        for (int caller = 0; caller < callers; caller++) {
            next(new Caller(new Milestone(random.nextInt(simulation.service().shards()), random.nextInt(1, 4))));
        }
    }

    /** Starts no further waits, except through {@link #awaitLength}. */
    void close() {
        closed = true;
    }

    List<Wait> open() {
        return List.copyOf(open);
    }

    void cancelAll() {
        open().forEach(wait -> wait.result.cancel(false));
    }

    void died(SimProcess process) {
        open().stream().filter(wait -> wait.process == process).forEach(wait -> wait.result.cancel(false));
    }

    private void next(Caller caller) {
        engine.later(random.around(random.chance(0.5) ? FaultProfile.MILLI : 200 * FaultProfile.MILLI), "", () -> {
            SimProcess process = random.pick(simulation.nodes());
            if (closed) {
                return;
            } else if (!process.isUp()) {
                next(caller);
                return;
            }
            Duration timeout = random.chance(0.6) ? FOREVER : Duration.ofNanos(random.around(simulation.timeout()) + 1);
            Milestone milestone = caller.milestone;
            int length = simulation.checker().seen(milestone.shard()).length + random.nextInt(6);
            Wait wait = switch (random.nextInt(3)) {
                case 0 -> awaitLength(process, milestone, length, timeout);
                case 1 -> awaitMilestone(process, caller, timeout);
                default -> awaitParity(process, caller, timeout);
            };
            var _ = wait.result.whenComplete((value, failure) -> next(caller));
            if (random.chance(0.1)) {
                engine.later(random.around(simulation.timeout()), "", () -> wait.result.cancel(false));
            }
        });
    }

    /** Waits for a history of some length. Each answer must follow all that any call has seen before it began. */
    Wait awaitLength(SimProcess process, Milestone milestone, int length, Duration timeout) {
        Predicate<History> condition = history -> history.length >= length;
        Wait wait = new Wait(
                process, milestone.shard(), history -> condition.test(milestone.of(history)), length + " commands");
        List<History> seen = new ArrayList<>(List.of(floor(milestone)));
        Predicate<History> checking = history -> {
            engine.checked(() -> saw(wait, seen.get(seen.size() - 1), history));
            seen.add(history);
            return condition.test(history);
        };
        return follow(wait, process.service().await(milestone, checking, timeout), timeout, history -> {
            require(condition.test(history), wait, "ended with " + history);
        });
    }

    private Wait awaitMilestone(SimProcess process, Caller caller, Duration timeout) {
        Milestone milestone = caller.milestone;
        Versioned<History> known = caller.history;
        Wait wait = new Wait(
                process, milestone.shard(), history -> differs(known, milestone.of(history)), "another than " + known);
        History floor = floor(milestone);
        return follow(wait, process.service().awaitChange(milestone, versionOf(known), timeout), timeout, now -> {
            saw(wait, floor, now.value());
            require(differs(known, now.value()), wait, "ended with the same answer");
            caller.history = now;
        });
    }

    /** This answer returns to earlier values, so it shows a waiter that is compared with the wrong one. */
    private Wait awaitParity(SimProcess process, Caller caller, Duration timeout) {
        Parity parity = new Parity(caller.milestone.shard());
        Versioned<Integer> known = caller.parity;
        Wait wait = new Wait(
                process, parity.shard(), history -> differs(known, parity.of(history)), "another than " + known);
        return follow(wait, process.service().awaitChange(parity, versionOf(known), timeout), timeout, now -> {
            require(differs(known, now.value()), wait, "ended with the same answer");
            caller.parity = now;
        });
    }

    private History floor(Milestone milestone) {
        return milestone.of(simulation.checker().seen(milestone.shard()));
    }

    private void saw(Wait wait, History floor, History history) {
        simulation.checker().answered(wait.shard, floor, history, wait.toString());
    }

    private static boolean differs(@Nullable Versioned<?> known, Object value) {
        return known == null || !known.value().equals(value);
    }

    private static @Nullable String versionOf(@Nullable Versioned<?> known) {
        return known == null ? null : known.version();
    }

    private <T> Wait follow(Wait wait, CompletableFuture<T> result, Duration timeout, Consumer<T> check) {
        wait.result = result;
        open.add(wait);
        // The node's clock may run fast.
        long earliest = engine.now() + timeout.toNanos() / 2;
        var _ = result.whenComplete((value, failure) -> engine.checked(() -> {
            open.remove(wait);
            if (failure == null) {
                check.accept(Objects.requireNonNull(value));
            } else if (failure instanceof TimeoutException || failure instanceof NotAppliedException.NoLeader) {
                require(engine.now() >= earliest, wait, "failed before its timeout: " + failure);
            } else if (!(failure instanceof CancellationException)) {
                boolean stopped = failure instanceof NotAppliedException.Closed && wait.process.isStopping();
                require(stopped, wait, "failed with " + failure);
            }
        }));
        return wait;
    }

    private static void require(boolean holds, Wait wait, String otherwise) {
        if (!holds) {
            throw Invariant.TRUE_WAIT.violatedBy(wait + " " + otherwise + ".");
        }
    }
}
