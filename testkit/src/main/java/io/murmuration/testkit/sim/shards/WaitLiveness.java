package io.murmuration.testkit.sim.shards;

import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.shards.ServiceWaiters.Wait;
import io.murmuration.testkit.sim.shards.TracedService.Asked;
import io.murmuration.testkit.sim.shards.TracedService.Milestone;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks that no waiter misses a lasting change, in a service that has recovered. Not thread-safe. */
final class WaitLiveness {
    /** In election timeouts: a poll that was lost, another that finds the member cut off, and a retry. */
    private static final int AFTER_FAULTS = 30;

    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final ServiceWaiters waiters;
    private final Operator operator;
    private final Supplier<Asked> commands;
    private final long timeout;

    WaitLiveness(ServiceSimulation simulation, ServiceWaiters waiters, Operator operator, Supplier<Asked> commands) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.waiters = waiters;
        this.operator = operator;
        this.commands = commands;
        this.timeout = simulation.timeout();
    }

    void demand() {
        waiters.close();
        within(AFTER_FAULTS, this::missed);
        waiters.cancelAll();
        // Sooner than the periodic read, which would hide a waiter that nothing wakes.
        requireWaking(2, false);
        requireWaking(AFTER_FAULTS, true);
        waiters.cancelAll();
        within(
                AFTER_FAULTS,
                () -> simulation.nodes().stream()
                        .filter(process -> process.waiters.get() != 0)
                        .map(process -> process.name() + " still counts " + process.waiters + " waiters")
                        .findFirst()
                        .orElse(null));
    }

    private @Nullable String missed() {
        for (Wait wait : waiters.open()) {
            SimNode leader = operator.leader(wait.shard);
            if (leader != null && wait.endsAt.test(historyOf(leader))) {
                return wait + " has missed " + historyOf(leader);
            }
        }
        return null;
    }

    /**
     * Parks waiters on every node, and sends two commands.
     *
     * @param cut whether one other node loses its link to the leader first
     */
    private void requireWaking(int timeouts, boolean cut) {
        Asked command = commands.get();
        SimNode leader = operator.leader(command.shard());
        if (leader == null) {
            return;
        }
        Milestone each = new Milestone(command.shard(), 1);
        int length = historyOf(leader).length + 2;
        List<Wait> waits = simulation.nodes().stream()
                .map(process -> waiters.awaitLength(process, each, length, ServiceWaiters.FOREVER))
                .toList();
        engine.runFor(timeout);
        if (cut) {
            cutOffAFollower(leader, command.shard(), engine.now() + (timeouts + 4) * timeout);
        }
        for (int sent = 0; sent < 2; sent++) {
            var _ = simulation.processOf(leader).service().ask(command, Duration.ofNanos(timeout));
            engine.runFor(timeout / 2);
        }
        if (leader.leads() && historyOf(leader).length >= length) {
            within(
                    timeouts,
                    () -> waits.stream()
                            .filter(wait -> !wait.hasSucceeded())
                            .map(wait -> wait + " has not ended")
                            .findFirst()
                            .orElse(null));
        }
    }

    private void cutOffAFollower(SimNode leader, int shard, long until) {
        List<String> voters = Operator.log(leader).members().inForce().votingNodes();
        if (voters.size() >= 3) {
            String name = voters.get(voters.get(0).equals(leader.name()) ? 1 : 0);
            int follower = simulation.process(name).node(shard).number();
            engine.trace(name + " is cut off from " + leader.name());
            engine.network().cut(leader.number(), follower, until);
            engine.network().cut(follower, leader.number(), until);
        }
    }

    private static History historyOf(SimNode node) {
        return ServiceRecovery.stateOf(Objects.requireNonNull(node)).history();
    }

    private void within(int timeouts, Supplier<@Nullable String> whyNot) {
        long end = engine.now() + timeouts * timeout;
        for (String why = whyNot.get(); why != null; why = whyNot.get()) {
            if (engine.now() >= end) {
                throw Invariant.WAITERS_WAKE.violatedBy(why + " after " + timeouts + " T.");
            }
            engine.runFor(timeout / 2);
        }
    }
}
