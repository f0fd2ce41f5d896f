package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.result;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.ReadyCheck;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.service.RoutedService;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data that exists is never taken for missing, by a starting node or by the command line. */
@Tag("slow")
@Tag("parallel")
final class ImportedDataIT {
    record Account(long cents) {}

    record Odd(Map<String, BigInteger> numbers) {}

    record Deposit(String tenant, String id, long cents) implements Command<Long> {}

    private static final StateMachine<Entities<Account>> MACHINE = Entities.startingFrom(
                    new Account(0), Deposit.class, Deposit::id)
            .on(
                    Deposit.class,
                    (account, deposit, meta) ->
                            Applied.of(new Account(account.cents() + deposit.cents()), account.cents()))
            .build();
    private static final ShardSettings SIZE = ShardSettings.ofShards(2).withReplicationFactor(1);
    private static final Group<?> GROUP = Group.of("bank", MACHINE);
    private static final ShardedGroup<?> SERVICE = ShardedGroup.of("bank", MACHINE, SIZE);

    @TempDir
    private Path root;

    private void restore(boolean sharded, String... members) throws IOException {
        Path file = Files.writeString(root.resolve("accounts.csv"), "id,cents\nann,1250\n");
        Path backup = root.resolve("backup");
        CommandRun.of(
                        "import",
                        file,
                        "--out",
                        backup,
                        "--definition",
                        getClass().getName() + (sharded ? ".SERVICE" : ".GROUP"))
                .exits(0);
        for (String node : members) {
            CommandRun.of(
                            "restore",
                            backup,
                            "--data-dir",
                            root.resolve(node),
                            "--node",
                            node,
                            "--members",
                            String.join(",", members))
                    .exits(0);
        }
    }

    @Test
    void oneMemberOfThreeHoldsBackTheServiceUntilItHasStartedTheRestoredGroup() throws IOException {
        restore(false, "n1", "n2", "n3");
        try (AdminNodes nodes = new AdminNodes(root, "n1,n2,n3")) {
            List<MurmurationNode> all = Stream.of("n1", "n2", "n3")
                    .map(name -> nodes.start(name, nodes.seedOption()))
                    .toList();
            var services = all.stream().map(node -> node.start(SERVICE)).toList();
            GroupClient restored = all.get(0).start(GROUP);
            all.get(1).start(GROUP);
            var patient = services.get(0).ready();
            requireRefusal(services.get(2));
            requireRefusal(services.get(2));
            assertThat(patient).isNotDone();

            all.get(2).start(GROUP);
            result(patient);
            result(services.get(2).ready());
            assertThat(result(restored.ask(new Deposit("t", "ann", 0), LONG))).isEqualTo(1250);
        }
    }

    private static void requireRefusal(GroupClient empty) {
        assertThat(empty.ready())
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(IllegalStateException.class)
                .withMessageContaining("If the data is meant for it");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEmptyNamesakeWaitsUntilTheRestoredOneHasStarted(boolean sharded) throws IOException {
        restore(sharded, "n1");
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            MurmurationNode node = nodes.start("n1", nodes.seedOption());
            GroupClient empty = sharded ? node.start(GROUP) : node.start(SERVICE);
            nodes.awaitFinding("n1", "holds the restored " + (sharded ? "sharded service" : "group") + " bank");
            requireRefusal(empty);
            var early = empty.ask(new Deposit("t", "ann", 0), LONG);
            if (empty instanceof RoutedService service) {
                await().atMost(LONG).until(service::awaitsCreation);
            }
            assertThat(result(new ReadyCheck(node.system().classicSystem()).get()))
                    .isFalse();
            assertThat(early).isNotDone();

            GroupClient restored = sharded ? node.start(SERVICE) : node.start(GROUP);
            result(empty.ready());
            assertThat(result(restored.ask(new Deposit("t", "ann", 0), LONG))).isEqualTo(1250);
            assertThat(result(early)).isZero();
        }
    }

    @Test
    void anEntityWithAHugeNumberAndABrokenMapKeyIsShown() throws IOException {
        BigInteger huge = BigInteger.TEN.pow(1_200);
        var machine = Entities.startingFrom(new Odd(Map.of()), Deposit.class, Deposit::id)
                .on(Deposit.class, (odd, any, meta) -> Applied.of(new Odd(Map.of("cut\uD83D", huge)), 0L))
                .build();
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            result(nodes.start("n1").start(Group.of("odd", machine)).ask(new Deposit("t", "ann", 0), LONG));
            assertThat(nodes.run("n1", "entity get ann").exits(0).out()).contains("cut", huge.toString());
        }
    }

    @Test
    void entitiesWithTheirOwnRoutingAreFoundInEveryShard() throws IOException {
        ShardedGroup<?> byTenant = ShardedGroup.of("bank", MACHINE, Deposit.class, Deposit::tenant, SIZE);
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            GroupClient bank = nodes.start("n1", nodes.seedOption()).start(byTenant);
            for (int n = 0; n < 8; n++) {
                result(bank.ask(new Deposit("t" + n, "all", 1), LONG));
                result(bank.ask(new Deposit("t", "own" + n, 1), LONG));
                assertThat(nodes.run("n1", "entity get own" + n)
                                .exits(0)
                                .json()
                                .path("shard")
                                .asInt())
                        .isEqualTo(byTenant.shardOf("t"));
            }
            JsonNode first = nodes.run("n1", "entity get all").exits(0).json();
            JsonNode second =
                    nodes.run("n1", "entity get all --shard 1").exits(0).json();
            assertThat(first.path("otherShards")).hasToString("[1]");
            assertThat(first.at("/value/cents").asInt()
                            + second.at("/value/cents").asInt())
                    .isEqualTo(8);
            JsonNode page = nodes.run("n1", "entity list --limit 1").exits(0).json();
            assertThat(page.findValuesAsText("shard")).containsExactly("0", "1");
            assertThat(page.path("next").asText()).isEqualTo("all");
            nodes.run("n1", "entity get nobody").exits(1);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theCLocaleGarblesNeitherKeysNorFileNames() throws Exception {
        try (AdminNodes nodes = new AdminNodes(root, "n1")) {
            result(nodes.start("n1").start(GROUP).ask(new Deposit("t", "Müller's 100% $x", 7), LONG));
            // This JVM may be in the C locale too, and could then pass no such argument.
            Files.writeString(root.resolve("script"), """
                cp token schlüssel
                "$@" "Müller's 100% \\$x" --token-file schlüssel --kind ''
                rm schlüssel
                "$@" ann --token-file <(cat token) --kind Bücher
                """);
            ProcessBuilder builder = new ProcessBuilder(
                            "bash",
                            "script",
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            MurmurationCommand.class.getName(),
                            "entity",
                            "get",
                            "--timeout=50s",
                            "--url=" + nodes.url("n1"))
                    .directory(root.toFile())
                    .redirectErrorStream(true);
            builder.environment().put("LC_ALL", "C");
            Process process = builder.start();
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8))
                    .contains("Müller's 100% $x", "\"cents\" : 7", "no kind \"Bücher\"");
            assertThat(process.waitFor()).isEqualTo(2);
        }
    }
}
