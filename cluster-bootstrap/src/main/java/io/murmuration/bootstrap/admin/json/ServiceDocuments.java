package io.murmuration.bootstrap.admin.json;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.murmuration.machine.internal.Partitions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The responses of the routes below {@code services}, {@code stores} and {@code feeds}. */
public interface ServiceDocuments {
    record ServiceList(String node, List<LocalService> services) {
        public List<String> names() {
            return services.stream().map(LocalService::service).toList();
        }
    }

    record LocalService(
            String service,
            int shards,
            int replicationFactor,
            @JsonInclude(NON_NULL) @Nullable Character partitionedAt,
            boolean host,
            @Nullable String problem,
            List<String> groups,
            List<String> moving) {}

    record ServicePlacement(
            String service,
            int replicationFactor,
            boolean balanced,
            @Nullable String why,
            long replicaMoves,
            long leaderMoves,
            List<String> placementVoters,
            List<Node> nodes,
            List<Move> moves,
            List<Shard> shards) {
        public Partitions partitions() {
            return shards.isEmpty()
                    ? Partitions.NONE
                    : Partitions.ofGroup(shards.get(0).group());
        }

        public record Node(String name, String zone, String state, int replicas, int leaders, boolean unfitToLead) {}

        public record Move(
                String group,
                String kind,
                @Nullable String from,
                @Nullable String to,
                String started,
                @Nullable String failure) {}

        public record Shard(
                int number, String group, @Nullable String leader, List<String> voters) {}
    }

    record Paused(String service, UUID pause, long leaseMillis) {}

    record Resumed(
            String service,
            UUID pause,
            boolean unbroken,
            @Nullable String why) {}

    /** {@code hold} is the node's setting. */
    record StoreList(
            String node, List<Store> stores, @Nullable List<String> hold) {
        public record Store(String name, boolean entities) {}
    }

    record Purged(String name, List<String> nodes, Map<String, String> holders) {}

    /** {@code settings} has what the setting of a shard's leader holds, by node. */
    record HoldChanged(String name, boolean complete, List<HeldShard> shards, Map<String, List<String>> settings) {}

    /**
     * Unless something is {@code running} or has failed, the results of all held attempts are logged by {@code index}.
     */
    record HeldShard(
            int shard,
            long index,
            List<String> held,
            List<String> running,
            @Nullable String error) {}

    record FeedList(String node, List<Feed> feeds) {
        public record Feed(String name, List<FeedShard> shards) {}
    }

    /** A shard that does not answer has an error in place of its figures. */
    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(FeedFigures.class), @JsonSubTypes.Type(FeedError.class)})
    sealed interface FeedShard {}

    record FeedError(int shard, @Nullable String error) implements FeedShard {}

    /** In a group's view, it has no {@code shard}. */
    record FeedFigures(
            @JsonInclude(NON_NULL) @Nullable Integer shard,
            long published,
            long events,
            long bytes,
            long bytesMax,
            boolean capped,
            long ageMillis,
            List<ProjectionLag> projections)
            implements FeedShard {}

    record ProjectionLag(
            String name,
            @Nullable String node,
            String state,
            long lag,
            long lagMillis,
            double retentionUsed,
            @Nullable String failure) {}

    record ProjectionChanged(String name, String projection) {}
}
