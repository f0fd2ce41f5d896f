package io.murmuration.testkit.sim.shards;

import io.murmuration.actor.wait.WaitBudget;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.node.ClusterView;
import io.murmuration.sharding.node.NodeContext;
import io.murmuration.sharding.routing.Scheduler;
import io.murmuration.sharding.service.RoutedService;
import io.murmuration.testkit.sim.engine.ProcessScheduler;
import io.murmuration.testkit.sim.engine.SimEngine;
import io.murmuration.testkit.sim.node.SimGroupHost;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.helpers.NOPLogger;

/** One machine of a simulated service. While its process runs, the production service runs on it. Not thread-safe. */
final class SimProcess implements ClusterView {
    private final ServiceSimulation simulation;
    private final SimEngine engine;
    final SimHost host;
    private @Nullable RoutedService service;
    private @Nullable SimGroupHost groups;

    private @Nullable CompletableFuture<?> ready;
    private boolean stopping;

    /** When the process started or died. */
    long since;

    /** It does not restart by itself before this time. */
    long downUntil;

    /** Until then it allows no feature level above the floor. It changes only while the process is down. */
    boolean upgraded = true;

    /** The release that a scenario has deployed, in place of the run's. */
    @Nullable
    ShardedGroup<?> release;

    /** The number of waiters in the current process. */
    AtomicInteger waiters = new AtomicInteger();

    WaitBudget waitBudget = newWaitBudget();

    SimProcess(ServiceSimulation simulation, SimHost host) {
        this.simulation = simulation;
        this.engine = simulation.engine();
        this.host = host;
    }

    /** Its replica of a shard, or of the placement group. */
    SimNode node(int shard) {
        return host.nodes().get(shard + 1);
    }

    /** Events of the whole process are attributed to this replica. */
    SimNode first() {
        return host.nodes().get(0);
    }

    String name() {
        return first().name();
    }

    boolean isUp() {
        return service != null;
    }

    RoutedService service() {
        return Objects.requireNonNull(service, "The process is down.");
    }

    SimGroupHost groups() {
        return Objects.requireNonNull(groups, "The process is down.");
    }

    void start() {
        since = engine.now();
        engine.resume(first());
        waiters = new AtomicInteger();
        waitBudget = newWaitBudget();
        stopping = false;
        ready = null;
        host.start();
        SimGroupHost started = new SimGroupHost(host);
        groups = started;
        NodeContext context = new NodeContext(
                simulation.settings(name()),
                started,
                scheduler(),
                this,
                NOPLogger.NOP_LOGGER,
                () -> false,
                new CompletableFuture<>());
        service = RoutedService.start(
                context, release == null ? simulation.serviceOf(first()) : release, true, shards -> {});
    }

    /** Evaluation takes no simulated time, so only the smallest share causes pauses. */
    private WaitBudget newWaitBudget() {
        return new WaitBudget(10_000, 64 << 20, 1, waiters);
    }

    /** Stops the service gracefully. */
    CompletionStage<Void> stopService() {
        stopping = true;
        return service().stop();
    }

    boolean isReady() {
        if (ready == null || ready.isCompletedExceptionally()) {
            ready = service().ready().toCompletableFuture();
            return false;
        }
        return ready.isDone();
    }

    boolean isStopping() {
        return stopping;
    }

    void crash(int keptRecords) {
        since = engine.now();
        service = null;
        groups = null;
        host.crash(keptRecords);
    }

    @Override
    public Set<String> reachable() {
        Set<String> names = new TreeSet<>();
        simulation.processes().stream().filter(this::reaches).forEach(other -> names.add(other.name()));
        return names;
    }

    @Override
    public Duplicate duplicate() {
        return simulation.processes().stream()
                .filter(other -> other != this && other.name().equals(name()) && reaches(other))
                .map(other -> other.since < since ? Duplicate.OLDER : Duplicate.NEWER)
                .findFirst()
                .orElse(Duplicate.NONE);
    }

    private boolean reaches(SimProcess other) {
        return other.isUp() && !simulation.isCut(this, other) && !simulation.isCut(other, this);
    }

    Scheduler scheduler() {
        return new ProcessScheduler(engine, host);
    }
}
