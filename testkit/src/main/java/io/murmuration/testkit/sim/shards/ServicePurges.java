package io.murmuration.testkit.sim.shards;

import io.murmuration.testkit.sim.disk.SimTableDisk;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.recovery.PurgeStart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Purges a service at random times from any node, and searches the disks of the nodes that each success names. Not
 * thread-safe.
 */
final class ServicePurges {
    private final ServiceSimulation simulation;
    private final SimEngine engine;
    private final SimRandom random;
    private final long timeout;
    private long begun;
    private long busyUntil;
    private boolean calm;

    ServicePurges(ServiceSimulation simulation) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.random = engine.random("purges");
        this.timeout = simulation.timeout();
    }

    /** Starts purges until {@link #calm}. They often overlap. */
    void begin() {
        engine.later(random.around(10 * timeout), "", () -> {
            if (!calm) {
                SimProcess process = random.pick(simulation.nodes());
                long limit = random.between(timeout, 60 * timeout);
                if (process.isUp()) {
                    busyUntil = Math.max(busyUntil, engine.now() + limit + limit / 8 + timeout);
                    start(process, limit, failure -> {});
                }
                begin();
            }
        });
    }

    void calm() {
        calm = true;
    }

    /**
     * Requires a purge of the recovered service to succeed. It waits for the operator to erase a member whose disk was
     * rolled back.
     */
    void demand(ServiceRecovery recovery) {
        engine.runUntil(Math.max(engine.now(), busyUntil));
        List<String> failures = new ArrayList<>();
        int timeouts = 2 * SimTableDisk.RELEASE_TIMEOUTS;
        start(random.pick(simulation.nodes()), timeouts * timeout, failures::add);
        for (int waited = 0; failures.isEmpty() && waited < timeouts; waited++) {
            recovery.attend();
        }
        if (!failures.equals(List.of(""))) {
            throw Invariant.LIVENESS.violatedBy("A purge ended with " + failures + " although all faults have ended.");
        }
    }

    /** {@code done} gets the failure or an empty text, unless the process dies. */
    private void start(SimProcess process, long timeoutNanos, Consumer<String> done) {
        long number = ++begun;
        List<PurgeStart> shards = simulation.groups().stream()
                .skip(1)
                .map(group -> PurgeStart.on(group.nodes(), number))
                .toList();
        engine.trace(process.name() + " starts purge " + number);
        var _ = process.service()
                .admin()
                .purge(Duration.ofNanos(timeoutNanos))
                .whenComplete((result, failure) -> engine.checked(() -> {
                    engine.trace("purge " + number + " has ended: "
                            + (failure == null ? result.nodes() : failure.getMessage()));
                    if (failure == null && !simulation.checker().hasForked()) {
                        result.nodes().forEach(node -> search(simulation.addressed(node), shards));
                    }
                    done.accept(failure == null ? "" : String.valueOf(failure.getMessage()));
                }));
    }

    /** Includes the shards that have moved away from the node. */
    private static void search(SimProcess process, List<PurgeStart> shards) {
        for (int shard = 0; shard < shards.size(); shard++) {
            shards.get(shard).requireGoneFrom(process.node(shard));
        }
    }
}
