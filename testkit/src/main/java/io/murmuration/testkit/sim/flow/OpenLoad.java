package io.murmuration.testkit.sim.flow;

import static io.murmuration.testkit.sim.flow.FlowProfile.T;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.OutcomeUnknownException;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Calls that arrive on a schedule, whatever has become of earlier ones. One read arrives in each T beside the commands.
 *
 * @param commands how many arrive
 * @param nanos the time over which they arrive
 * @param timeout the shortest timeout
 * @param spread the longest timeout is this many times as long
 */
record OpenLoad(int commands, long nanos, long timeout, int spread) {
    /** The outcomes of one load. */
    static final class Tally {
        long offered;
        long answered;
        long refused;
        long unknown;
        final long[] answeredByGroup;
        private @Nullable Throwable first;

        Tally(int groups) {
            answeredByGroup = new long[groups];
        }

        boolean hasEnded() {
            return answered + refused + unknown == offered;
        }

        boolean isServed() {
            return answered == offered;
        }

        private void ended(int group, @Nullable Throwable failure) {
            if (failure == null) {
                answered++;
                answeredByGroup[group]++;
            } else if (failure instanceof NotAppliedException) {
                refused++;
            } else if (failure instanceof OutcomeUnknownException) {
                unknown++;
            } else {
                throw new IllegalStateException("A call failed with " + failure + ".", failure);
            }
            first = first == null ? failure : first;
        }

        @Override
        public String toString() {
            return answered + " of " + offered + " calls answered, " + refused + " refused and " + unknown + " unknown"
                    + (answeredByGroup.length == 1 ? "" : ", answers by shard " + Arrays.toString(answeredByGroup))
                    + (first == null ? "" : " (first: " + first.getMessage() + ")");
        }
    }

    /** A constant rate, as a share of the capacity. */
    static OpenLoad steady(FlowProfile profile, double share, long nanos, long timeout, int spread) {
        return new OpenLoad(
                (int) (share * profile.loadedGroups() * nanos / profile.foldNanos()), nanos, timeout, spread);
    }

    /** Arrives at once or within a few T, and takes this share of its shortest timeout to fold. */
    static OpenLoad burst(FlowProfile profile, double share, long timeout, int spread) {
        long nanos = SimRandom.named(profile.seed(), "burst").between(T / 10, Math.min(3 * T, timeout / 6));
        return new OpenLoad((int) (share * timeout / profile.foldNanos()), nanos, timeout, spread);
    }

    /** Offers the same calls each time, from these nodes, and waits until all have ended. */
    Tally run(FlowCluster cluster, List<SimNode> callers) {
        cluster.engine.trace("callers offer " + this);
        SimRandom random = SimRandom.named(cluster.profile.seed(), "open load");
        Tally tally = new Tally(cluster.profile.loadedGroups());
        long reads = Math.max(nanos, Math.min(timeout, commands * cluster.profile.foldNanos())) / T;
        tally.offered = commands + reads;
        for (int call = 0; call < tally.offered; call++) {
            boolean read = call >= commands;
            long at = read ? (call - commands) * T : (call * nanos + random.nextLong(nanos)) / commands;
            SimNode node = random.pick(callers);
            int number = random.nextInt(cluster.keys.size());
            String key = cluster.keys.get(number);
            int group = number / cluster.profile.stateCommands();
            Duration limit = Duration.ofNanos(timeout * random.pick(List.of(1, (1 + spread) / 2, spread)));
            cluster.engine.later(at, "", () -> {
                GroupClient client = cluster.client(node);
                CompletionStage<?> stage = read
                        ? client.query(new Chores.Show(key), limit)
                        : client.ask(new Chores.Work(key, cluster.profile.foldNanos()), limit);
                var _ = stage.whenComplete((answer, failure) -> cluster.engine.checked(() ->
                        tally.ended(group, failure instanceof CompletionException ? failure.getCause() : failure)));
            });
        }
        cluster.engine.runFor(nanos);
        cluster.await(tally::hasEnded, "Not all calls have ended");
        cluster.engine.trace(tally.toString());
        return tally;
    }
}
