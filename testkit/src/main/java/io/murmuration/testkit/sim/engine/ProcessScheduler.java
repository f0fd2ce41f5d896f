package io.murmuration.testkit.sim.engine;

import io.murmuration.sharding.routing.Scheduler;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.SimHost;
import io.murmuration.testkit.sim.node.SimNode;
import java.util.concurrent.atomic.AtomicBoolean;

/** The clocks and timers of a sharded service. Its tasks end with the process that created it. Not thread-safe. */
public final class ProcessScheduler implements Scheduler {
    private final SimEngine engine;
    private final SimNode first;
    private final long process;

    public ProcessScheduler(SimEngine engine, SimHost host) {
        this.engine = engine;
        this.first = host.nodes().get(0);
        this.process = host.process();
    }

    @Override
    public long nanos() {
        return first.nanos();
    }

    @Override
    public long millis() {
        return first.wallMillis();
    }

    @Override
    public void execute(Runnable task) {
        if (first.host().process() == process) {
            first.environment().complete(first, task);
        }
    }

    @Override
    public Runnable schedule(long delayNanos, Runnable task) {
        AtomicBoolean cancelled = new AtomicBoolean();
        if (first.host().process() == process) {
            engine.later(first, ActorKind.CALLER, Math.max(0, delayNanos), "", () -> {
                if (!cancelled.get()) {
                    task.run();
                }
            });
        }
        return () -> cancelled.set(true);
    }
}
