package io.murmuration.bootstrap.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardedService;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Lists the other nodes of this node's groups and sharded services, with their management URLs. */
final class OtherNodes {
    private OtherNodes() {}

    static SharedReport report(ActorSystem system, LocalNode local) {
        return new SharedReport(() -> collect(system, local));
    }

    private static CompletionStage<ObjectNode> collect(ActorSystem system, LocalNode local) {
        Set<String> names = ConcurrentHashMap.newKeySet();
        List<String> problems = new CopyOnWriteArrayList<>();
        names.addAll(NodeMetrics.of(Adapter.toTyped(system)).members());
        CompletableFuture<Void> placements = CompletableFuture.completedFuture(null);
        for (ShardedService service : local.services().all()) {
            CompletionStage<Boolean> read = local.services()
                    .placement(service)
                    .thenApply(placement -> names.addAll(hosts(placement)))
                    .exceptionally(failure -> problems.add(
                            String.valueOf(ApiException.unwrap(failure).getMessage())));
            placements = CompletableFuture.allOf(placements, read.toCompletableFuture());
        }
        return placements.thenCompose(done -> {
            names.remove(local.name());
            ObjectNode json = Documents.object()
                    .put("node", local.name())
                    .put("why", problems.isEmpty() ? null : String.join(" ", problems));
            return addUrls(json, names, ClusterViews.of(system));
        });
    }

    /** Leaves out the nodes that the service has emptied, because they may be gone for good. */
    private static List<String> hosts(Placement placement) {
        return placement.nodes().stream()
                .filter(node -> node.state() == Placement.NodeState.UP
                        || node.replicas() > 0
                        || placement.placementVoters().contains(node.name()))
                .map(Placement.Node::name)
                .toList();
    }

    private static CompletionStage<ObjectNode> addUrls(ObjectNode json, Set<String> names, ClusterViews views) {
        Map<String, CompletableFuture<Void>> greetings =
                new TreeMap<>(names.stream().collect(Collectors.toMap(name -> name, views::refreshUrlOf)));
        return CompletableFuture.allOf(greetings.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> {
                    ArrayNode others = json.putArray("others");
                    greetings
                            .keySet()
                            .forEach(
                                    name -> others.addObject().put("node", name).put("url", views.urlOf(name)));
                    return json;
                });
    }
}
