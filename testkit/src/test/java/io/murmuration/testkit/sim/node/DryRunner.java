package io.murmuration.testkit.sim.node;

import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.leader.DeliveryLimits;
import io.murmuration.core.apply.leader.DryRunCopy;
import io.murmuration.core.apply.leader.LeaderPort;
import io.murmuration.core.apply.leader.LeaderTasks;
import io.murmuration.core.model.DryRun;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.Payload;
import java.util.List;
import java.util.function.Supplier;

/** Asks a Machine for dry runs, as its Log would. The test decides what is committed. */
final class DryRunner implements LeaderPort {
    private final LeaderTasks tasks;
    private Supplier<DryRunCopy> copy;
    private int count;

    DryRunner(Machine<?> machine) {
        tasks = new LeaderTasks(machine, new DeliveryLimits(1, 1, 1, 1), this);
    }

    int request(boolean continues, Entry... entries) {
        tasks.dryRun(new DryRun(1, List.of(entries), continues));
        return step();
    }

    /** Returns how many entries have passed, or 0 if the dry run waits. */
    int step() {
        count = 0;
        tasks.step(0, 0);
        if (copy != null) {
            tasks.copied(copy.get());
            copy = null;
            tasks.step(0, 0);
        }
        return count;
    }

    @Override
    public void copy(Supplier<DryRunCopy> job) {
        copy = job;
    }

    @Override
    public void dryRunEnded(DryRun.Result result) {
        count = result.count();
    }

    @Override
    public void followLeadership() {}

    @Override
    public void append(long term, List<Payload> payloads) {}

    @Override
    public void deliver(Attempt attempt) {}

    @Override
    public void abandon(Attempt attempt) {}

    @Override
    public void report(String sentence, Throwable cause) {
        throw new AssertionError(sentence, cause);
    }
}
