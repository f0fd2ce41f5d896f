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
    private static final long RECOUNT_NANOS = 1_000_000_000;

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

    /** Whether the last check that ended had found a value. Only another check withdraws that. */
    private boolean hadAny;

    /** When to see whether those values are still stored as they were. */
    private long recountAt = Deadline.NEVER;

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
        if (job == null && hadAny) {
            UnreadableValues none = new UnreadableValues(core.applied().index());
            job = () -> none;
        }
        Supplier<UnreadableValues> chosen = job;
        setRunning(chosen != null);
        holdsFiles = running;
        if (chosen != null) {
            background.execute(() -> host.toMachine(new MachineMessage.Checked(number, chosen.get())));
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
        recountAt = Deadline.NEVER;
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
        if (!running) {
            hadAny = found.hasFoundAny();
            count(found);
            recountAt = hadAny ? Deadline.after(host.nanos(), RECOUNT_NANOS) : Deadline.NEVER;
        }
        return !running;
    }

    /** Each replica drops events on its own, so they count as one. */
    private void count(UnreadableValues result) {
        UnreadableValues.Counts counts =
                result.hasFoundAny() ? result.in(core.appliedState()) : UnreadableValues.Counts.NONE;
        node.unreadableValues(group, counts.total() - Math.max(0, counts.events() - 1));
    }

    /** A value that is gone from its row may have moved, as a timer does when it is parked or set aside. */
    private void recount() {
        if (found != null && hasFoundAny()) {
            count(found);
            recountAt = Deadline.after(host.nanos(), RECOUNT_NANOS);
        } else {
            start();
        }
    }

    /** Whether the last check that ended had found a value. */
    boolean hadAny() {
        return hadAny;
    }

    long wakeAt() {
        return Deadline.earlier(sliceAt, recountAt);
    }

    void wake() {
        if (Deadline.due(recountAt, host.nanos())) {
            recount();
        }
        if (found != null && Deadline.due(sliceAt, host.nanos())) {
            if (holdsFiles && node.isPaused(host.nanos())) {
                sliceAt = node.nextTurn(host.nanos());
                if (EntityScans.closesInPause(host.nanos() - startedAt)) {
                    closedForPause = true;
                    found.abandon();
                }
                return;
            }
            if (closedForPause && !found.resumeIn(core.appliedState())) {
                begin();
                return;
            }
            closedForPause = false;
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

    /** Whether the check could not read all rows. */
    boolean hasFailed() {
        return found != null && found.hasFailed();
    }

    /** Whether the check has found a value that is still stored. */
    boolean hasFoundAny() {
        return found != null && found.in(core.appliedState()).total() > 0;
    }
}
