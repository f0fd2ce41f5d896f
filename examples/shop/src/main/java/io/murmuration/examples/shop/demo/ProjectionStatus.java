package io.murmuration.examples.shop.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.examples.support.Calls;
import io.murmuration.examples.support.ShardedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/** Reads the status of the sales projection from the admin API. */
final class ProjectionStatus {
    private ProjectionStatus() {}

    /** The node that runs the projection of the first shard. */
    static String owner(ShardedCluster cluster) {
        return await(cluster, false).get(0).path("node").asText();
    }

    /** Waits until the projection runs in every shard, and has no lag if it must be {@code current}. */
    static List<JsonNode> await(ShardedCluster cluster, boolean current) {
        return Calls.until(
                "The sales projection does not keep up",
                () -> read(cluster),
                shards -> shards.size() == DemoNode.SERVICE.shards()
                        && shards.stream()
                                .allMatch(each -> each.path("state").asText().equals("running")
                                        && (!current || each.path("lag").asLong() == 0)));
    }

    private static List<JsonNode> read(ShardedCluster cluster) {
        try {
            return new ObjectMapper()
                    .readTree(cluster.get("/murmuration/feeds"))
                    .findParents("lag");
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
