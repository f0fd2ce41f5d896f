package io.murmuration.bootstrap.admin;

import io.murmuration.actor.metrics.NodeMetrics;
import io.murmuration.bootstrap.admin.json.NodeDocuments.NodeList;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.sharding.Placement;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/** Lists the other nodes of this node's groups and sharded services, with their management URLs. */
final class OtherNodes {
    private OtherNodes() {}

    static CompletionStage<NodeList> collect(ActorSystem system, LocalNode local) {
        Set<String> names = new ConcurrentSkipListSet<>(
                NodeMetrics.of(Adapter.toTyped(system)).members());
        List<String> problems = new CopyOnWriteArrayList<>();
        List<CompletionStage<Boolean>> placements = local.services().all().stream()
                .map(service -> local.services()
                        .placement(service)
                        .thenApply(placement -> names.addAll(hosts(placement)))
                        .exceptionally(failure -> problems.add(ApiException.messageOf(failure))))
                .toList();
        ClusterViews views = ClusterViews.of(system);
        return ReplicaSurvey.all(placements)
                .thenCompose(read -> {
                    names.remove(local.name());
                    return ReplicaSurvey.<Void>all(Documents.map(names, views::refreshUrlOf));
                })
                .thenApply(refreshed -> new NodeList(
                        local.name(),
                        problems.isEmpty() ? null : String.join(" ", problems),
                        Documents.map(names, name -> new NodeList.Other(name, views.urlOf(name)))));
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
}
