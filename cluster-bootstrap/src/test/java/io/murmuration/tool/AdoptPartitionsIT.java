package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.GroupClient;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.tool.data.Tenants;
import io.murmuration.tool.data.Tenants.Account;
import io.murmuration.tool.data.Tenants.Deposit;
import io.murmuration.tool.data.Tenants.Pay;
import io.murmuration.tool.data.Tenants.Show;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Takes a running service from no partitions to atomic commands and another shard count, with the command line. */
@Tag("slow")
@Tag("parallel")
final class AdoptPartitionsIT {
    private static final ShardedGroup<?> PLAIN = service(Partitions.NONE, 2);
    private static final ShardedGroup<?> PARTITIONED = service(Partitions.at('/'), 2);
    private static final List<String> TENANTS = List.of("a", "b", "c", "d", "e", "f");
    private static final String DEFINITION = "--definition=" + AdoptPartitionsIT.class.getName() + ".PARTITIONED";

    @TempDir
    private Path root;

    private static ShardedGroup<?> service(Partitions rule, int shards) {
        return ShardedGroup.of(
                "bank",
                Tenants.machine(rule, rule.isDeclared()),
                ShardSettings.ofShards(shards).withReplicationFactor(1));
    }

    @Test
    void idempotencyKeysSurviveTheAdoptionAndAResharding() throws IOException {
        Path plain = root.resolve("plain-backup");
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            deposit(start(nodes, PLAIN));
            backUp(nodes, plain);
        }
        assertThat(CommandRun.of("check-release", plain, DEFINITION).exits(1).out())
                .contains("no partitions", "partitions at '/'", "restore --shards 2");
        try (AdminNodes nodes = restored("wrong", plain)) {
            assertThat(start(nodes, PARTITIONED).ready())
                    .failsWithin(LONG)
                    .withThrowableThat()
                    .withMessageContainingAll("no partitions", "restore --shards 2");
            nodes.stop("n1");
            GroupClient bank = start(nodes, PLAIN);
            assertThat(result(bank.query(new Show("a/ann"), LONG)).cents()).isEqualTo(100);
        }
        Path partitioned = root.resolve("partitioned-backup");
        try (AdminNodes nodes = restored("adopted", plain, "--shards=2", DEFINITION)) {
            pay(start(nodes, PARTITIONED));
            backUp(nodes, partitioned);
            operate(nodes);
        }
        assertThat(CommandRun.of("recover", "--service=bank", "--lost=n2", "--data-dir", root.resolve("adopted/n1"))
                        .out())
                .contains(PARTITIONED.groupName(0), PARTITIONED.groupName(1));
        assertThat(CommandRun.of("check-backup", partitioned).exits(0).out()).contains("partitions at '/'");
        CommandRun.of("check-release", partitioned, DEFINITION).exits(0);
        try (AdminNodes nodes = restored("resharded", partitioned, "--shards=3", DEFINITION)) {
            pay(start(nodes, service(Partitions.at('/'), 3)));
        }
    }

    private static GroupClient start(AdminNodes nodes, ShardedGroup<?> service) {
        return nodes.start("n1", nodes.seedOption()).start(service);
    }

    private static void backUp(AdminNodes nodes, Path out) {
        nodes.run("n1", "shards --wait --timeout=50s").exits(0);
        nodes.run("n1", "backup --out", out).exits(0);
    }

    private AdminNodes restored(String name, Object... arguments) throws IOException {
        Path home = Files.createDirectory(root.resolve(name));
        CommandRun.of(Stream.concat(
                                Stream.of("restore", "--node=n1", "--members=n1", "--data-dir=" + home.resolve("n1")),
                                Stream.of(arguments))
                        .toArray())
                .exits(0);
        return new AdminNodes(home, "n1");
    }

    private static void deposit(GroupClient bank) {
        result(bank.ready());
        for (String tenant : TENANTS) {
            assertThat(result(bank.ask("deposit " + tenant, new Deposit(tenant + "/ann", 100), LONG)))
                    .isEqualTo(100);
        }
    }

    /** Repeats all earlier commands, which must change nothing. */
    private static void pay(GroupClient bank) {
        deposit(bank);
        for (String tenant : TENANTS) {
            Pay pay = new Pay(tenant + "/ann", tenant + "/bob", 30);
            assertThat(result(bank.ask("pay " + tenant, pay, LONG))).isEqualTo(70);
            Map.of(pay.id(), new Account(70, 1), pay.to(), new Account(30, 1))
                    .forEach((id, expected) ->
                            await().atMost(LONG).until(() -> result(bank.query(new Show(id), LONG)), expected::equals));
        }
        assertThat(result(bank.query(new Show("audit"), LONG)).cents()).isEqualTo(130L * TENANTS.size());
    }

    private static void operate(AdminNodes nodes) {
        for (String tenant : TENANTS) {
            JsonNode bob =
                    nodes.run("n1", "entity get " + tenant + "/bob").exits(0).json();
            assertThat(bob.path("shard").asInt()).isEqualTo(PARTITIONED.shardOf(tenant));
            assertThat(bob.at("/timers/0/name").asText()).isEqualTo("interest");
        }
        assertThat(nodes.run("n1", "shards").out()).contains("2 shards, partitions at '/'");
        assertThat(nodes.run("n1", "status --service=bank --json").out()).contains(PARTITIONED.groupName(1));
        nodes.run("n1", "verify --service=bank").exits(0);
        nodes.run("n1", "purge --service=bank").exits(0);
    }
}
