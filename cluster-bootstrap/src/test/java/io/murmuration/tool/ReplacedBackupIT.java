package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A scheduled job writes each backup to the same path. */
@Tag("slow")
@Tag("parallel")
final class ReplacedBackupIT {
    record SetPrice(String id, int price) implements Command<Void> {}

    record Price(String id) implements Query<Integer> {}

    @TempDir
    private Path root;

    @ParameterizedTest(name = "sharded: {0}")
    @ValueSource(booleans = {true, false})
    void theBackupOfAClusterThatHasStartedEmptyKeepsTheEarlierOne(boolean sharded) throws IOException {
        try (AdminNodes nodes = new AdminNodes(Files.createDirectory(root.resolve("lost")), "n1")) {
            result(start(nodes, sharded).ask(new SetPrice("ann", 7), LONG));
            assertThat(warningsOfBackup(nodes)).isEmpty();
            assertThat(warningsOfBackup(nodes)).isEmpty();
        }

        String kept;
        try (AdminNodes nodes = new AdminNodes(Files.createDirectory(root.resolve("empty")), "n1")) {
            GroupClient shop = start(nodes, sharded);
            for (int price = 0; price < 30; price++) { // Its index passes that of the backup.
                result(shop.ask(new SetPrice("bob", price), LONG));
            }
            JsonNode warnings = warningsOfBackup(nodes);
            assertThat(warnings).hasSize(1);
            kept = warnings.get(0).asText().replaceFirst(".*moved to (.*)\\. If the cluster.*", "$1");
            assertThat(warningsOfBackup(nodes)).isEmpty();
        }

        CommandRun.of("check-backup", root.resolve("backup")).exits(0);
        Path restored = Files.createDirectory(root.resolve("restored"));
        CommandRun.of("restore", kept, "--data-dir", restored.resolve("n1"), "--node=n1", "--members=n1")
                .exits(0);
        try (AdminNodes nodes = new AdminNodes(restored, "n1")) {
            assertThat(result(start(nodes, sharded).query(new Price("ann"), LONG)))
                    .isEqualTo(7);
            assertThat(warningsOfBackup(nodes)).isEmpty();
        }
    }

    private static GroupClient start(AdminNodes nodes, boolean sharded) {
        MurmurationNode node = nodes.start("n1", nodes.seedOption());
        StateMachine<Entities<Integer>> machine = Entities.startingFrom(0, SetPrice.class, SetPrice::id)
                .on(SetPrice.class, (price, it, meta) -> Applied.of(it.price()))
                .answering(Price.class, Price::id, (price, query) -> price)
                .build();
        if (!sharded) {
            return node.start(Group.of("shop", machine));
        }
        GroupClient shop = node.start(ShardedGroup.of("shop", machine, new ShardSettings(1, 1)));
        nodes.run("n1", "shards --wait --timeout=2m").exits(0);
        return shop;
    }

    private JsonNode warningsOfBackup(AdminNodes nodes) {
        return nodes.run("n1", "backup --json --out", root.resolve("backup"))
                .exits(0)
                .json()
                .path("warnings");
    }
}
