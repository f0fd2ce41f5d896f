package io.murmuration.sharding.plan;

import java.util.List;

/** Decides where replicas and leaders go. */
public final class Planner {
    private Planner() {}

    /** {@return the voters of each shard of a new service; the first is the intended leader} */
    @SuppressWarnings("DoNotCallSuggester")
    public static List<List<String>> initial(int shards, int replicationFactor, List<NodeInfo> nodes) {
        throw new UnsupportedOperationException();
    }

    /** {@return the next steps} */
    @SuppressWarnings("DoNotCallSuggester")
    public static Plan plan(int replicationFactor, List<NodeInfo> nodes, List<ShardInfo> shards, Limits limits) {
        throw new UnsupportedOperationException();
    }
}
