package io.murmuration.testkit.sim.load;

import static io.murmuration.testkit.sim.load.BusyCluster.SECOND;

import io.murmuration.GroupClient;
import io.murmuration.NotAppliedException;
import io.murmuration.testkit.sim.node.SimNode;
import io.murmuration.testkit.sim.profile.SimRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;

/** Independent callers, which arrive at a fixed rate however the group answers. Not thread-safe. */
final class OpenCallers {
    enum Ending {
        ANSWERED,
        OVERLOADED,
        /** Any other definite failure, such as a request that has timed out before it was sent. */
        NOT_APPLIED,
        UNKNOWN
    }

    /** One attempt. It stays unknown if its node dies. */
    static final class Attempt {
        long began;
        long ended;
        boolean query;
        Duration timeout;
        Ending ending = Ending.UNKNOWN;
        Throwable failure;
    }

    /** Each caller chooses one of them. */
    List<Duration> timeouts;

    double queryShare;

    /** How often a caller repeats a request that has failed, with a new timeout. */
    int retries;

    /** An attempt's position is the id of its command. */
    final List<Attempt> attempts = new ArrayList<>();

    final BusyCluster cluster;
    final List<SimNode> gateways;

    OpenCallers(BusyCluster cluster, List<SimNode> gateways, Duration timeout) {
        this.cluster = cluster;
        this.gateways = gateways;
        this.timeouts = List.of(timeout);
    }

    /** Runs the cluster for this time, and returns the attempts that have begun. Some have yet to end. */
    List<Attempt> offer(double perSecond, long nanos) {
        return arrive((int) (perSecond * nanos / SECOND), (long) (SECOND / perSecond));
    }

    List<Attempt> arrive(int count, long gapNanos) {
        int first = attempts.size();
        SimRandom random = cluster.random;
        for (int caller = 0; caller < count; caller++) {
            call(random.pick(gateways), random.chance(queryShare), random.pick(timeouts), retries);
            cluster.run(gapNanos);
        }
        return List.copyOf(attempts.subList(first, attempts.size()));
    }

    private void call(SimNode node, boolean query, Duration timeout, int retriesLeft) {
        if (!node.up()) {
            return;
        }
        CostlyMachine.Work work = new CostlyMachine.Work(attempts.size());
        Attempt attempt = new Attempt();
        attempt.began = cluster.now();
        attempt.query = query;
        attempt.timeout = timeout;
        attempts.add(attempt);
        GroupClient client = cluster.client(node);
        CompletionStage<?> stage =
                query ? client.query(new CostlyMachine.Show(work.key()), timeout) : client.ask(work, timeout);
        stage.whenComplete((reply, thrown) -> {
            attempt.ended = cluster.now();
            attempt.failure = thrown instanceof CompletionException ? thrown.getCause() : thrown;
            attempt.ending = endingOf(attempt.failure);
            if (thrown != null && retriesLeft > 0) {
                long wait = attempt.failure instanceof NotAppliedException.Overloaded refusal
                        ? refusal.retryAfter().toNanos()
                        : 0;
                cluster.later(wait, () -> call(node, query, timeout, retriesLeft - 1));
            }
        });
    }

    private static Ending endingOf(Throwable failure) {
        if (failure instanceof NotAppliedException) {
            return failure instanceof NotAppliedException.Overloaded ? Ending.OVERLOADED : Ending.NOT_APPLIED;
        }
        return failure == null ? Ending.ANSWERED : Ending.UNKNOWN;
    }

    long longestTimeout() {
        return Collections.max(timeouts).toNanos();
    }

    /** Lets every attempt end, and compares the outcomes with the commands in the group's state. */
    void finish() {
        cluster.run((retries + 1) * (longestTimeout() + SECOND));
        Set<CostlyMachine.Chain> states = new HashSet<>();
        for (int key = 0; key < CostlyMachine.KEYS; key++) {
            states.add(cluster.await(
                    cluster.client(gateways.get(0)).query(new CostlyMachine.Show("k" + key), Duration.ofMinutes(5))));
        }
        int[] applied = new int[attempts.size()];
        states.forEach(state -> cluster.application.applied(state).forEach(id -> applied[id]++));
        for (int id = 0; id < applied.length; id++) {
            Attempt attempt = attempts.get(id);
            int least = attempt.ending == Ending.ANSWERED && !attempt.query ? 1 : 0;
            if (applied[id] < least || applied[id] > (attempt.ending == Ending.UNKNOWN ? 1 : least)) {
                throw new AssertionError(
                        "Command " + id + " was applied " + applied[id] + " times, but reported as " + attempt.ending
                                + ".",
                        attempt.failure);
            }
        }
    }

    static Map<Ending, Integer> endings(List<Attempt> some) {
        Map<Ending, Integer> counts = new EnumMap<>(Ending.class);
        some.forEach(attempt -> counts.merge(attempt.ending, 1, Integer::sum));
        return counts;
    }

    static long slowestMillis(List<Attempt> some) {
        return some.stream()
                        .mapToLong(attempt -> attempt.ended - attempt.began)
                        .max()
                        .orElseThrow()
                / BusyCluster.MILLI;
    }
}
