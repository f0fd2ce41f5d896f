package io.murmuration.tool;

import static io.murmuration.tool.AdminNodes.LONG;
import static io.murmuration.tool.AdminNodes.TOKEN;
import static io.murmuration.tool.AdminNodes.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.MurmurationNode;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.Placement;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.backup.BackupManifest;
import io.murmuration.testkit.jvm.FreePorts;
import io.murmuration.tool.cli.CommandException;
import io.murmuration.tool.cli.Output;
import io.murmuration.tool.client.NodeClient;
import io.murmuration.tool.client.TimedRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up a sharded service while tokens move between its shards, and restores it on other nodes. */
@Tag("extended")
@Tag("parallel")
class ShardedBackupIT {
    private static final int KEYS = 16;
    private static final int SHARDS = 4;
    private static final List<String> RESTORED = List.of("b1", "b2", "b3", "b4");
    private static final Map<String, String> ZONES = Map.of("b1", "x", "b2", "x", "b3", "y", "b4", "y");

    sealed interface Change extends Command<Void> permits Send, Receive {
        String key();
    }

    /** Sending no tokens marks the end of what the key has sent, because its commands arrive in order. */
    record Send(String key, String to, long tokens) implements Change {}

    record Receive(String key, long tokens) implements Change {}

    record Count() implements Query<Purse> {}

    /** A shard's tokens may be negative, so those of all shards add up to zero once none is in flight. */
    record Purse(long tokens, long received, long marks) {}

    @TempDir
    private Path root;

    private final List<MurmurationNode> running = new ArrayList<>();
    private final List<String> urls = new ArrayList<>();

    private static ShardedGroup<Purse> tokens() {
        StateMachine<Purse> machine = StateMachine.startingFrom(new Purse(0, 0, 0))
                .emitting(Receive.class)
                .on(
                        Send.class,
                        (purse, send, meta) -> Applied.of(
                                        new Purse(purse.tokens() - send.tokens(), purse.received(), purse.marks()))
                                .emit(send.key(), new Receive(send.to(), send.tokens())))
                .on(
                        Receive.class,
                        (purse, receive, meta) -> Applied.of(new Purse(
                                purse.tokens() + receive.tokens(),
                                purse.received() + 1,
                                purse.marks() + (receive.tokens() == 0 ? 1 : 0))))
                .answering(Count.class, (purse, count) -> purse)
                .covering(Change.class, Count.class);
        return ShardedGroup.of(
                "tokens",
                machine,
                Change.class,
                Change::key,
                ShardSettings.ofShards(SHARDS).withReplicationFactor(2));
    }

    @AfterEach
    void stop() {
        running.stream().map(MurmurationNode::stop).toList().forEach(AdminNodes::result);
        running.clear();
        urls.clear();
    }

    @Test
    void conservesTokensThroughABackupUnderLoadAndARestoreOnOtherNodes() throws IOException {
        Files.writeString(root.resolve("token"), TOKEN);
        ShardedService original = start(List.of("a1", "a2", "a3"));
        awaitBalanced(original);
        checkRoutes();
        AtomicBoolean loading = new AtomicBoolean(true);
        CompletableFuture<Void> load =
                CompletableFuture.runAsync(() -> load(original, loading), task -> new Thread(task).start());
        Path earlier = root.resolve("earlier");
        Path backup = root.resolve("backup");
        try {
            awaitReceived(original, 100);
            backUp("--service", "tokens", "--out", earlier).exits(0);
            result(original.admin().drain("a3", LONG));
            backUp("--out", backup).exits(0);
            // Far less than the lease, so the command must have resumed the deliveries.
            awaitReceived(original, total(original).received() + 50);
        } finally {
            loading.set(false);
            load.join();
        }
        assertThat(backUp("--service", "nope", "--out", backup).exits(2).err()).contains("tokens");
        stop();

        refusesBadBackups(backup, earlier);
        List<JsonNode> reports = RESTORED.stream()
                .map(node -> restore(backup, node, "--zones", "b1=x,b2=x,b3=y,b4=y", "--json")
                        .exits(0)
                        .json()
                        .path("services")
                        .get(0))
                .toList();
        assertThat(reports).containsOnly(reports.get(0));
        assertThat(reports.get(0).path("replicas").asInt()).isEqualTo(2);
        ShardedService restored = start(RESTORED, "-Dmurmuration.bootstrap-mode=never");
        Placement placement = awaitBalanced(restored);

        forEachKey(key -> restored.ask(new Send("k" + key, "k0", 0), LONG));
        Awaitility.await().atMost(LONG).until(() -> total(restored).marks() == KEYS);
        assertThat(total(restored).tokens()).isZero();
        assertThat(total(restored).received()).isGreaterThan(100);
        assertThat(placement.nodes()).extracting(Placement.Node::name).containsExactlyElementsOf(RESTORED);
        assertThat(placement.nodes()).extracting(Placement.Node::replicas).containsOnly(2);
        assertThat(placement.placementVoters()).hasSize(3);
    }

    private void checkRoutes() {
        HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        NodeClient admin = new NodeClient(http, URI.create(urls.get(0)), TOKEN);
        NodeClient anyone = new NodeClient(http, URI.create(urls.get(0)), null);
        ObjectNode resume = Output.object().put("pause", UUID.randomUUID().toString());
        ObjectNode pause = resume.deepCopy().put("leaseMillis", 1_000);
        assertThatThrownBy(() -> post(anyone, "pause", pause)).hasMessageContaining("admin token");
        assertThatThrownBy(() -> post(anyone, "resume", resume)).hasMessageContaining("admin token");
        assertThatThrownBy(() -> post(admin, "pause", resume)).hasMessageContaining("\"leaseMillis\" is missing");
        assertThatThrownBy(() -> post(admin, "resume", Output.object().put("pause", "1")))
                .hasMessageContaining("must be a UUID");
        assertThat(post(admin, "resume", resume).path("unbroken").asBoolean(true))
                .isFalse();
        assertThatThrownBy(() -> post(admin, "pause", pause))
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.code()).isEqualTo("declined"));
    }

    private static ObjectNode post(NodeClient node, String action, ObjectNode body) {
        return TimedRequest.run(node, "services/tokens/" + action, body, LONG, () -> {});
    }

    private void refusesBadBackups(Path backup, Path earlier) throws IOException {
        Path file = shardFile(backup, 1);
        byte[] whole = Files.readAllBytes(file);
        refuses(backup, file, Files.readAllBytes(shardFile(backup, 2)), "it holds group tokens-2-of-4");
        refuses(backup, file, Files.readAllBytes(shardFile(earlier, 1)), "does not belong here");
        refuses(backup, file, Arrays.copyOf(whole, whole.length - 1), "is truncated");
        whole[whole.length - 1] ^= 1;
        refuses(backup, file, whole, "is corrupt");
        Path manifest = backup.resolve("manifest.json");
        byte[] listed = Files.readAllBytes(manifest);
        refuses(backup, manifest, Arrays.copyOf(listed, listed.length / 2), "not a valid manifest");
        for (Path missing : List.of(file, manifest)) {
            Path away = Files.move(missing, root.resolve("away"));
            assertThat(restore(backup, "b1").exits(2).err())
                    .contains(missing.getFileName().toString());
            Files.move(away, missing);
        }
        assertThat(restore(backup, "b1", "--zones", "b9=x").exits(2).err()).contains("--zones names b9");
        assertThat(restore(backup, "b1", file).exits(2).err()).contains("both backups of group tokens-1-of-4");
        assertThat(CommandRun.of("restore", backup, "--data-dir", root.resolve("b1"), "--node=b1", "--members=b1")
                        .exits(2)
                        .err())
                .contains("replication factor 2");
        assertThat(root.resolve("b1")).doesNotExist();
        assertThat(CommandRun.of("restore", file, "--data-dir", root.resolve("c"), "--node=c", "--members=c")
                        .exits(0)
                        .err())
                .contains("Warning", "lose or repeat");
    }

    private void refuses(Path backup, Path file, byte[] content, String why) throws IOException {
        byte[] original = Files.readAllBytes(file);
        Files.write(file, content);
        assertThat(restore(backup, "b1").exits(2).err()).contains(why, "Nothing was changed");
        Files.write(file, original);
    }

    private static Path shardFile(Path backup, int shard) throws IOException {
        return BackupManifest.file(backup, BackupManifest.read(backup).id(), tokens().groupName(shard));
    }

    private CommandRun backUp(Object... options) {
        Stream<Object> common = Stream.of(
                "backup", "--url", String.join(",", urls), "--token-file", root.resolve("token"), "--lease=1h");
        return CommandRun.of(Stream.concat(common, Stream.of(options)).toArray());
    }

    private CommandRun restore(Path backup, String node, Object... options) {
        Stream<Object> common = Stream.of(
                "restore", backup, "--data-dir", root.resolve(node), "--node", node, "--members", "b4,b3,b2,b1");
        return CommandRun.of(Stream.concat(common, Stream.of(options)).toArray());
    }

    private static void load(ShardedService service, AtomicBoolean loading) {
        Random random = new Random(1);
        while (loading.get()) {
            forEachKey(key ->
                    service.ask(new Send("k" + key, "k" + random.nextInt(KEYS), 1 + random.nextInt(1_000_000)), LONG));
        }
    }

    private static void forEachKey(IntFunction<CompletionStage<Void>> ask) {
        IntStream.range(0, KEYS).mapToObj(ask).toList().forEach(AdminNodes::result);
    }

    private static Purse total(ShardedService service) {
        return result(service.queryAll(new Count(), LONG)).perShard().stream()
                .reduce((a, b) ->
                        new Purse(a.tokens() + b.tokens(), a.received() + b.received(), a.marks() + b.marks()))
                .orElseThrow();
    }

    private static void awaitReceived(ShardedService service, long count) {
        Awaitility.await().atMost(LONG).until(() -> total(service).received() >= count);
    }

    private static Placement awaitBalanced(ShardedService service) {
        Awaitility.await()
                .atMost(LONG)
                .untilAsserted(() ->
                        assertThat(result(service.admin().placement(LONG))).matches(Placement::balanced));
        return result(service.admin().placement(LONG));
    }

    /** Starts a cluster, and returns the service on its first node. */
    private ShardedService start(List<String> names, String... options) {
        List<Integer> ports = FreePorts.take(2 * names.size());
        String addresses = names.stream()
                .map(name -> name + "=127.0.0.1:" + ports.get(names.indexOf(name)))
                .collect(Collectors.joining(","));
        List<ShardedService> services = new ArrayList<>();
        for (String name : names) {
            int port = ports.get(names.size() + names.indexOf(name));
            Stream<String> common = Stream.of(
                    "--node",
                    name,
                    "--members",
                    String.join(",", names),
                    "--addresses",
                    addresses,
                    "--data-dir",
                    root.resolve(name).toString(),
                    "-Dmurmuration.admin.token=" + TOKEN,
                    "-Dmurmuration.sharding.zone=\"" + ZONES.getOrDefault(name, "") + "\"",
                    "-Dmurmuration.sharding.refresh-interval=250ms",
                    "-Dpekko.cluster.seed-node-timeout=1s",
                    "-Dpekko.cluster.gossip-interval=200ms",
                    "-Dpekko.cluster.leader-actions-interval=200ms",
                    "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms",
                    "-Dpekko.management.http.port=" + port);
            MurmurationNode node = MurmurationNode.start(
                    NodeConfig.load(Stream.concat(common, Stream.of(options)).toArray(String[]::new)));
            running.add(node);
            urls.add("http://127.0.0.1:" + port);
            services.add(node.start(tokens()));
        }
        services.forEach(service -> result(service.ready()));
        return services.get(0);
    }
}
