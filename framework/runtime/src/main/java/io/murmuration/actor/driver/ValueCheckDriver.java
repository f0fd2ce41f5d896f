package io.murmuration.actor.driver;

import io.murmuration.actor.MachineMessage;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.leader.UnreadableValues;
import io.murmuration.core.model.time.Deadline;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches a replica for {@link UnreadableValues} in the background, and lists it as scanning meanwhile. Rows and
 * events take turns with the node's other scans. Not thread-safe.
 */
final class ValueCheckDriver {
    private final String group;
    private final Machine<?> core;
    private final ReplicaHost host;
    private final EntityScans node;
    private final Executor background;

    /** Numbers the checks. A job ends early when it changes. */
    private volatile long current;

    private boolean running;
    private boolean holdsFiles;
    private boolean closedForPause;
    private long startedAt;

    /** Null while a job has it. */
    private @Nullable UnreadableValues found;

    private long sliceAt = Deadline.NEVER;

    ValueCheckDriver(String group, Machine<?> core, ReplicaHost host, EntityScans node, Executor background) {
        this.group = group;
        this.core = core;
        this.host = host;
        this.node = node;
        this.background = background;
    }

    /** Replaces any check that runs. */
    void start() {
        startedAt = host.nanos();
        begin();
    }

    private void begin() {
        closedForPause = false;
        long number = abandon();
        Supplier<UnreadableValues> job = UnreadableValues.check(core, () -> current != number);
        setRunning(job != null);
        holdsFiles = running;
        if (job != null) {
            background.execute(() -> host.toMachine(new MachineMessage.Checked(number, job.get())));
        }
    }

    /** Begins again if the check would keep the files from before a compaction. */
    void leaveOldFiles() {
        if (running && holdsFiles) {
            start();
        }
    }

    void stop() {
        abandon();
        setRunning(false);
    }

    private long abandon() {
        long next = current + 1;
        current = next;
        if (found != null) {
            found.abandon();
        }
        found = null;
        sliceAt = Deadline.NEVER;
        return next;
    }

    private void setRunning(boolean runs) {
        if (runs && !running) {
            node.began(group);
        } else if (running && !runs) {
            node.ended(group);
        }
        running = runs;
    }

    /** A job has ended. Returns whether its result is final. */
    boolean completes(MachineMessage.Checked message) {
        if (message.number() != current) {
            message.result().abandon();
            return false;
        }
        found = message.result();
        holdsFiles = found.holdsFiles();
        setRunning(!found.isComplete());
        sliceAt = running ? node.nextTurn(host.nanos()) : Deadline.NEVER;
        return !running;
    }

    long wakeAt() {
        return sliceAt;
    }

    void wake() {
        if (found != null && Deadline.due(sliceAt, host.nanos())) {
            if (holdsFiles && node.isPaused(host.nanos())) {
                sliceAt = node.nextTurn(host.nanos());
                if (EntityScans.closesInPause(host.nanos() - startedAt)) {
                    closedForPause = true;
                    found.abandon();
                }
                return;
            }
            if (closedForPause) {
                begin();
                return;
            }
            MachineMessage ended = new MachineMessage.Checked(current, found);
            Consumer<BooleanSupplier> slice = found.nextSlice(core);
            found = null;
            sliceAt = Deadline.NEVER;
            background.execute(() -> {
                long began = host.nanos();
                slice.accept(() -> host.nanos() - began >= EntityScans.SLICE_NANOS);
                node.took(host.nanos() - began);
                host.toMachine(ended);
            });
        }
    }

    boolean isRunning() {
        return running;
    }

    /** Whether the check has found a value that is still stored. */
    boolean hasFoundAny() {
        return found != null && found.in(core.appliedState()).total() > 0;
    }
}
