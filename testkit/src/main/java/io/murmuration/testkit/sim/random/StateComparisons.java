package io.murmuration.testkit.sim.random;

import io.murmuration.core.client.HashCollector;
import io.murmuration.testkit.sim.model.Invariant;
import io.murmuration.testkit.sim.node.ActorKind;
import io.murmuration.testkit.sim.node.Message;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Compares the states of one group's members at random times, from any node, and checks that all hashes at an index are
 * equal. Not thread-safe.
 */
final class StateComparisons {
    private final RunningGroup group;
    private final SimRandom random;
    private final long timeout;
    /** The first hash that was reported at each index. */
    private final Map<Long, String> hashes = new HashMap<>();

    private boolean calm;

    StateComparisons(RunningGroup group, SimRandom random) {
        this.group = group;
        this.random = random;
        this.timeout = group.group().electionTimeout().toNanos();
    }

    /** Starts comparisons until {@link #calm}. They often overlap. */
    void begin() {
        group.later(random.around(2 * timeout), "", () -> {
            if (!calm) {
                start(random.pick(group.nodes()), random.between(timeout / 2, 10 * timeout), result -> {});
                begin();
            }
        });
    }

    void calm() {
        calm = true;
    }

    /** Starts a comparison. {@code done} is not called if the node does not know the group, or dies. */
    void start(SimNode node, long timeoutNanos, Consumer<HashCollector.Result> done) {
        if (!node.up()) {
            return;
        }
        node.post(ActorKind.CALLER, ActorKind.GATEWAY, new Message.Verify(timeoutNanos, result -> {
            check(node, result);
            done.accept(result);
        }));
    }

    private void check(SimNode node, HashCollector.Result result) {
        group.trace(node.name() + " has compared the states: " + result);
        for (String hash : result.hashes().values()) {
            String first = hashes.computeIfAbsent(result.index(), any -> hash);
            if (!first.equals(hash) && !group.observer().hasForked()) {
                throw Invariant.SAME_HASH.violatedBy(
                        node.name() + " collected " + result + ", but that index also hashed to " + first + ".");
            }
        }
    }
}
