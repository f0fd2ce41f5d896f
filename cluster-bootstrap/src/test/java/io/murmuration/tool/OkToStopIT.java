package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Murmuration;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Asks four real nodes, with a sharded service on all and a group on the first three. */
@Tag("slow")
final class OkToStopIT {
    private static final String ALL = "n1,n2,n3,n4";
    private static final ShardedGroup<Long> SUMS = ShardedGroup.of(
            "sums",
            counter("any").machine(),
            AdminNodes.Add.class,
            add -> "key" + add.amount(),
            ShardSettings.ofShards(8));

    @TempDir
    private Path root;

    private AdminNodes nodes;
    private final Map<String, Murmuration> running = new HashMap<>();

    @Test
    void coversEveryGroupAndAllowsWhatCostsNothing() throws IOException {
        try (AdminNodes started = new AdminNodes(root, "n1,n2,n3")) {
            nodes = started;
            List.of("n1", "n2", "n3").forEach(this::start);
            nodes.run("n1", "shards --wait").exits(0);
            result(start("n4").ready());
            nodes.run("n4", "shards --wait").exits(0);
            for (String node : ALL.split(",", -1)) {
                assertThat(nodes.run("n4", "ok-to-stop --discover --wait", node)
                                .exits(0)
                                .out())
                        .contains(node + " can stop.");
            }

            refusesWhatItCannotJudge();
            findsAGroupThatTheAskedNodeDoesNotHost();
            namesTheShardsThatShareANodeThatIsDown();
            allowsEveryNodeOnceTheQuorumsAreLost();
        }
    }

    private ShardedService start(String name) {
        MurmurationNode node = nodes.start(name, nodes.seedOption(), "-Dmurmuration.election-timeout=500ms");
        running.put(name, Murmuration.get(node.system()));
        if (!name.equals("n4")) {
            node.start(counter("plain"));
        }
        return node.start(SUMS);
    }

    private void refusesWhatItCannotJudge() {
        assertThat(nodes.run(ALL, "ok-to-stop n5 --wait").exits(2).err()).contains("\"n5\"", "n1, n2, n3, n4");
        assertThat(nodes.run(ALL, "ok-to-stop n1 --group plain").exits(2).err()).contains("Leave out --group");
        assertThat(nodes.run("n1,n2,n3", "ok-to-stop n4").exits(1).out()).contains("n4 was not asked");
        assertThat(blocked(nodes.run("n1", "ok-to-stop n1 --json"))).contains("plain");
    }

    private void findsAGroupThatTheAskedNodeDoesNotHost() {
        result(running.get("n3").stop("plain"));

        awaitBlocked("n4", "n1 --discover", List.of("plain"));
        nodes.run(ALL, "ok-to-stop n3 --wait").exits(0);
        nodes.run(ALL, "ok-to-stop n4 --wait").exits(0);
        nodes.run(ALL, "ok-to-stop n1 --wait --timeout 2s").exits(1);

        running.get("n3").start(counter("plain"));
        nodes.run(ALL, "ok-to-stop n1 --wait").exits(0);
    }

    private void namesTheShardsThatShareANodeThatIsDown() {
        JsonNode placement =
                nodes.run("n1", "shards --wait --json").exits(0).json().at("/services/0");
        List<String> shared = new ArrayList<>();
        for (JsonNode shard : placement.path("shards")) {
            if (hasBoth(shard.path("voters"))) {
                shared.add(shard.path("group").asText());
            }
        }
        assertThat(shared).hasSizeBetween(1, 7);
        if (hasBoth(placement.path("placementVoters"))) {
            shared.add("sums-placement");
        }

        nodes.stop("n3");

        nodes.run(ALL, "ok-to-stop n3 --wait").exits(0);
        awaitBlocked(ALL, "n4", shared);
        assertThat(blocked(nodes.run(ALL, "ok-to-stop n1 --json"))).contains("plain", "sums-placement");
    }

    private static boolean hasBoth(JsonNode voters) {
        return voters.valueStream().map(JsonNode::asText).toList().containsAll(List.of("n3", "n4"));
    }

    private void allowsEveryNodeOnceTheQuorumsAreLost() {
        nodes.stop("n2");
        nodes.stop("n4");

        nodes.run(ALL, "ok-to-stop n2 --wait").exits(0);
        assertThat(nodes.run(ALL, "ok-to-stop n1 --wait").exits(0).err()).contains("Waiting");
        assertThat(nodes.run(ALL, "ok-to-stop n1").exits(0).err()).contains("an election may need its vote");
        nodes.run(ALL, "ok-to-stop n1 --timeout 2s").exits(1);

        nodes.stop("n1");
        nodes.run(ALL, "ok-to-stop n1").exits(3);
    }

    private void awaitBlocked(String urls, String arguments, List<String> groups) {
        await().atMost(AdminNodes.LONG)
                .untilAsserted(() -> assertThat(blocked(nodes.run(urls, "ok-to-stop --json " + arguments)))
                        .containsExactlyInAnyOrderElementsOf(groups));
    }

    private static List<String> blocked(CommandRun run) {
        assertThat(run.exits(1).json().path("ok").asBoolean()).isFalse();
        return run.json().path("blockers").findValuesAsText("group");
    }
}
