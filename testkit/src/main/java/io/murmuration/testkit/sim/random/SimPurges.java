package io.murmuration.testkit.sim.random;

import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import io.murmuration.testkit.sim.recovery.PurgeStart;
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
        PurgeStart start = PurgeStart.on(group.nodes(), ++begun);

        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.StartPurge(timeoutNanos, (members, failure) -> {
            group.trace(node.name() + " has ended a purge: " + (failure == null ? members : failure.getMessage()));
            if (!group.observer().hasForked()) {
                group.nodes().stream()
                        .filter(each -> each.self() != null && members.contains(each.self()))
                        .forEach(start::requireGoneFrom);
            }
            done.accept(failure == null ? "" : String.valueOf(failure.getMessage()));
        }));
    }
}
