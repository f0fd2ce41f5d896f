package io.murmuration.examples.bank.cli;

import io.murmuration.ReplicaRole;
import io.murmuration.examples.bank.client.NodeView;
import io.murmuration.examples.bank.client.Placements;
import io.murmuration.sharding.Placement;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Prints the status of a sharded bank: what each node hosts, and where each shard is. */
final class ShardTables {
    private static final String NODE = "%-5s %8s %8s %8s %10s%n";
    private static final String SHARD = "%-18s %-7s %s%n";

    private final PrintWriter out;

    ShardTables(PrintWriter out) {
        this.out = out;
    }

    void printHeading() {
        out.printf(NODE, "node", "replicas", "leads", "outbox", "disk");
    }

    void printNode(String name, NodeView view) {
        List<NodeView> shards =
                view.replicas().stream().filter(NodeView::isShard).toList();
        List<NodeView> led = shards.stream()
                .filter(shard -> shard.replicaRole() == ReplicaRole.LEADER)
                .toList();
        out.printf(
                NODE,
                name,
                shards.size(),
                led.size(),
                led.stream().mapToLong(shard -> shard.number("outbox")).sum(),
                String.format(Locale.ROOT, "%.1f MiB", view.number("diskBytes") / 1048576.0));
        Stream.concat(Stream.of(view), view.replicas().stream())
                .filter(one -> !one.why().isEmpty())
                .forEach(one -> out.println("      " + one.group() + ": " + one.why()));
    }

    void printPlacement(Optional<Placement> found) {
        out.println();
        if (found.isEmpty()) {
            out.println(Placements.UNAVAILABLE);
            return;
        }
        Placement placement = found.get();
        out.printf(SHARD, "shard", "leader", "replicas");
        for (Placement.Shard shard : placement.shards()) {
            out.printf(
                    SHARD,
                    shard.group(),
                    Objects.requireNonNullElse(shard.leader(), "-"),
                    String.join(", ", shard.voters()));
        }
        placement.nodes().stream()
                .filter(node -> node.state() != Placement.NodeState.UP)
                .forEach(node ->
                        out.println(node.name() + " is " + node.state().name().toLowerCase(Locale.ROOT) + "."));
        placement.moves().forEach(move -> out.println("Moving " + Placements.describe(move) + "."));
        out.println(Placements.describe(placement));
    }
}
