package io.murmuration.testkit.sim.random;

import io.murmuration.core.model.StoreRecord;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Invariant;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimDisk;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.node.SimRandom;
import java.util.function.Consumer;

/**
 * Purges one group at random times from any node, and searches the members' disks after each success. Not thread-safe.
 */
final class SimPurges {
    private final RunningGroup group;
    private final SimRandom random;
    private final long timeout;
    private long begun;
    private long busyUntil;
    private boolean calm;

    SimPurges(RunningGroup group, SimRandom random) {
        this.group = group;
        this.random = random;
        this.timeout = group.group().electionTimeout().toNanos();
    }

    /** Starts purges until {@link #calm}. They often overlap. */
    void begin() {
        group.later(random.around(4 * timeout), "", () -> {
            if (!calm) {
                long limit = random.between(timeout, 20 * timeout);
                busyUntil = Math.max(busyUntil, group.now() + limit + limit / 8 + timeout);
                start(random.pick(group.nodes()), limit, failure -> {});
                begin();
            }
        });
    }

    void calm() {
        calm = true;
    }

    /** How long the random purges may still run. */
    long busyNanos() {
        return Math.max(0, busyUntil - group.now());
    }

    /** {@code done} gets the failure or an empty text, unless the node dies. */
    void start(SimNode node, long timeoutNanos, Consumer<String> done) {
        if (!node.up()) {
            return;
        }
        long number = ++begun;
        group.nodes().forEach(each -> each.disk().tables().purges = number);
        long index = group.nodes().stream()
                .map(SimNode::machine)
                .mapToLong(machine -> machine == null ? 0 : machine.applied().index())
                .max()
                .orElse(0);
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.StartPurge(timeoutNanos, (members, failure) -> {
            group.trace(node.name() + " has ended a purge: " + (failure == null ? members : failure.getMessage()));
            if (!group.observer().hasForked()) {
                group.nodes().stream()
                        .filter(each -> each.self() != null && members.contains(each.self()))
                        .forEach(member -> check(member, index, number));
            }
            done.accept(failure == null ? "" : String.valueOf(failure.getMessage()));
        }));
    }

    private static void check(SimNode member, long index, long purge) {
        SimDisk disk = member.disk();
        boolean entries = disk.durable(0).stream()
                .anyMatch(record -> record instanceof StoreRecord.EntriesAppended batch
                        && batch.first().index() <= index);
        boolean snapshots = !disk.snapshots().headMap(index).isEmpty();
        if (entries || snapshots || disk.tables().hasRowsBefore(index, purge)) {
            throw Invariant.PURGED.violatedBy(member.name() + " still has "
                    + (entries ? "entries" : snapshots ? "a snapshot" : "rows") + " from before index " + index + ".");
        }
    }
}
