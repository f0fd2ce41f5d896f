package io.murmuration.benchmarks;

import io.murmuration.Group;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.testkit.jvm.JvmChild;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A node process of the counter, which also generates load on request. */
final class CounterNode {
    /** Requests the first group's leader, as this node knows it. */
    static final String LEADER = "leader";
    /** Requests this node's applied index in the first group. */
    static final String APPLIED = "applied";
    /** Requests this node's commit index in the first group. */
    static final String COMMITTED = "committed";

    private CounterNode() {}

    public static void main(String[] options) {
        MurmurationNode.run(options, node -> {
            List<Replica<Long>> counters = new ArrayList<>();
            CounterLoad.groups(node.system().settings().config())
                    .forEach(group -> counters.add(node.start(Group.of(group, CounterLoad.machine()))));
            CounterLoad load = CounterLoad.on(counters);
            JvmChild.serve(request -> answer(request, counters.get(0), load));
            JvmChild.ready("");
        });
    }

    private static CompletionStage<String> answer(String request, Replica<Long> counter, CounterLoad load) {
        return switch (request) {
            case LEADER -> counter.status().thenApply(status -> String.valueOf(status.leader()));
            case APPLIED -> counter.status().thenApply(status -> String.valueOf(status.applied()));
            case COMMITTED -> counter.status().thenApply(status -> String.valueOf(status.commit()));
            default -> load.run(request);
        };
    }
}
