package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.counter;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.shard.ShardState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recovers a shard and the placement group from one survivor, as the manual describes. */
@Tag("slow")
@Tag("parallel")
final class ShardedRecoveryIT {
    private static final ShardedGroup<Long> SUMS = ShardedGroup.of(
            "sums", counter("any").machine(), AdminNodes.Add.class, add -> "key", ShardSettings.ofShards(1));
    private static final String SHARD = SUMS.groupName(0);
    private static final String MAP = SUMS.placementGroup();

    @TempDir
    private Path root;

    private final Map<String, MurmurationNode> running = new HashMap<>();
    private AdminNodes nodes;

    @Test
    void regrowsFromASurvivorAndLeavesAnOldMembersDataToTheOperator() throws Exception {
        try (AdminNodes started = new AdminNodes(root, "n1,n2,n3")) {
            nodes = started;
            ShardedService original = start("n1");
            start("n2");
            start("n3");
            result(original.ask(new AdminNodes.Add(5), LONG));
            nodes.run("n1", "shards --wait").exits(0);
            assertThat(sum("n1")).isEqualTo(5L);
            List.of("n3", "n2", "n1").forEach(nodes::stop);

            CommandRun run = CommandRun.of(
                    "recover", "--data-dir", root.resolve("n1"), "--service=sums", "--lost=n2,n3", "--confirm=sums");
            assertThat(run.exits(0).out()).contains("Recovered 2 of 2 groups", "Keep the data directories");
            start("n1");
            result(start("n4").ask(new AdminNodes.Add(2), LONG));

            ShardedService old = start("n2");
            await().atMost(LONG).ignoreExceptions().until(() -> isSuperseded(MAP) && isSuperseded(SHARD));
            erase(MAP);
            result(old.ready());
            await().during(Duration.ofSeconds(3)).atMost(LONG).until(() -> isSuperseded(SHARD));
            assertThat(nodes.run("n2", "status --wait").exits(0).out())
                    .contains("left-over", "murmuration erase --group " + SHARD + " --confirm " + SHARD);
            nodes.run("n2", "explain --group " + SHARD).exits(1);

            erase(SHARD);
            assertThat(nodes.run("n1", "shards --wait --each").exits(0).out()).contains("n1,n2,n4");
            assertThat(sum("n2")).isEqualTo(7L);
        }
    }

    private ShardedService start(String name) {
        running.put(name, nodes.start(name, nodes.seedOption(), "-Dmurmuration.sharding.refresh-interval=200ms"));
        return running.get(name).start(SUMS);
    }

    private void erase(String group) {
        nodes.follow("n2", nodes.run("n2", "explain --group", group).out(), "erase")
                .exits(0);
    }

    private Replica<?> replica(String node, String group) {
        return Murmuration.get(running.get(node).system()).replica(group).orElseThrow();
    }

    private boolean isSuperseded(String group) {
        return result(replica("n2", group).status()).role().equals("superseded");
    }

    private Object sum(String node) {
        return result(replica(node, SHARD).read(state -> ((ShardState<?>) state).content()));
    }
}
