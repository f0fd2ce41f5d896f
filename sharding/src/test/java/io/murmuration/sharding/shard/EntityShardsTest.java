package io.murmuration.sharding.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.PendingWork;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Entities;
import io.murmuration.machine.EntityBuilder;
import io.murmuration.machine.Query;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs entities in the heap as one group and as two shards, where nothing may be lost when a command is refused. */
class EntityShardsTest implements ShardClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ShardSettings TWO = ShardSettings.ofShards(2).withReplicationFactor(1);
    private static final ActorTestKit KIT = ActorTestKit.create(
            "entities",
            ConfigFactory.parseString("murmuration { node = n1, members = [n1], election-timeout = 100 ms\n"
                            + "ask-timeout = 30 s\n"
                            + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                            + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                            + "pekko.actor.provider = local")
                    .withFallback(PersistenceTestKitPlugin.config())
                    .withFallback(PersistenceTestKitSnapshotPlugin.config())
                    .withFallback(ConfigFactory.load()));

    /** A count above 100 does not survive encoding. */
    record Count(long value) {
        Count {
            value = value > 100 ? value + 1 : value;
        }
    }

    sealed interface Change {
        String key();
    }

    record Add(String key, long amount) implements Change, Command<Void> {}

    record Send(String key, String to, long amount) implements Change, Command<Void> {}

    record Later(String key, long amount) implements Change, Command<Void> {}

    record Call(String key, String resultKey) implements Change, Command<Void> {}

    record Lookup(String resultKey) {}

    record Get(String key) implements Query<Long> {}

    private final Map<Integer, Replica<?>> replicas = new ConcurrentHashMap<>();
    private ShardedGroup<?> service;

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static EntityBuilder<Count> counts() {
        return Entities.startingFrom(new Count(0), Change.class, Change::key)
                .on(Add.class, (count, add, meta) -> {
                    if (count.value() + add.amount() < 0) {
                        throw new IllegalStateException("It would be negative.");
                    }
                    return Applied.of(new Count(count.value() + add.amount()));
                })
                .on(
                        Send.class,
                        (count, send, meta) -> Applied.of(count).emit("send", new Add(send.to(), send.amount())))
                .on(
                        Later.class,
                        (count, later, meta) ->
                                Applied.of(count).schedule("add", Duration.ZERO, new Add(later.key(), later.amount())))
                .on(Call.class, (count, call, meta) -> Applied.of(count).emit("call", new Lookup(call.resultKey())))
                .answering(Get.class, Get::key, (count, get) -> count.value());
    }

    @Test
    void anEntityThatCannotBeStoredStopsNoReplicaEvenWithoutTheRejectionPolicy() {
        Replica<?> replica = start(Group.of("refusing", counts().build()));
        get(replica.ask(new Add("a", 100)));

        assertThatThrownBy(() -> get(replica.ask(new Add("a", 1))))
                .hasCauseInstanceOf(NotAppliedException.FoldThrew.class)
                .hasMessageContaining("The entity a cannot be stored");

        get(replica.ask(new Later("a", 5)));
        PendingWork pending = replica.admin().pendingWork();
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(get(pending.timers(null, 9)).items().toString())
                                .contains("a/add", "cannot be stored"));
        get(replica.ask(new Add("a", -50)));
        get(pending.retryTimer("a/add", TIMEOUT));
        get(replica.await(new Get("a"), value -> value == 55, TIMEOUT));
        assertThat(get(replica.admin().snapshot(TIMEOUT))).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"group-throws", "group-unstorable", "shards-throws", "shards-unstorable"})
    void aSentCommandWaitsUntilItsEntityTakesIt(String name) {
        var machine = counts().emitting(Add.class).rejectingOnException().build();
        if (name.startsWith("shards")) {
            start(ShardedGroup.of(name, machine, TWO));
        } else {
            replicas.put(0, start(Group.of(name, machine)));
        }
        boolean negative = name.endsWith("throws");
        get(of("b").ask(new Add("b", 50)));
        get(of("a").ask(new Send("a", "b", negative ? -60 : 60)));
        awaitFailingEffect(of("a"), negative ? "negative" : "cannot be stored");

        get(of("b").ask(new Add("b", negative ? 20 : -20)));
        await().atMost(TIMEOUT)
                .until(() -> get(of("a").admin().pendingWork().effects(null, 9)).total() == 0);
        assertThat(get(of("b").query(new Get("b")))).isEqualTo(negative ? 10 : 90);
    }

    @Test
    void theResultOfAnEffectCannotCreateAnEntityInTheWrongShard() {
        start(ShardedGroup.of("results", counts().emitting(Lookup.class).build(), TWO)
                .handling(
                        Lookup.class,
                        (call, delivery) -> CompletableFuture.completedFuture(new Add(call.resultKey(), 1))));
        get(of("a").ask(new Call("a", "a")));
        get(of("a").await(new Get("a"), value -> value == 1, TIMEOUT));

        get(of("a").ask(new Call("a", inOtherShardThan("a"))));
        awaitFailingEffect(of("a"), "is in another shard");
        assertThat(get(of("a").query(new Get(inOtherShardThan("a"))))).isZero();
    }

    @Test
    void onlyTheShardOfItsEntityAppliesAMigration() {
        start(ShardedGroup.of(
                "migrated", counts().version(1, (from, to) -> new Add("a", 7)).build(), TWO));
        String other = inOtherShardThan("a");
        get(of("a").ask(new Add("a", 1)));
        get(of(other).ask(new Add(other, 1)));

        assertThat(get(of("a").query(new Get("a")))).isEqualTo(8);
        assertThat(get(of(other).query(new Get("a")))).isZero();
    }

    @Test
    void aServiceMayRouteByAPartOfTheKey() {
        start(ShardedGroup.of(
                "tenants",
                counts().build(),
                Change.class,
                change -> change.key().substring(0, 1),
                TWO));

        for (int number = 0; number < 8; number++) {
            get(of("a").ask(new Add("a" + number, 1)));
        }
        assertThat(get(of("a").query(new Get("a7")))).isEqualTo(1);
    }

    private static void awaitFailingEffect(Replica<?> replica, String error) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(get(replica.admin().pendingWork().effects(null, 9))
                                        .items()
                                        .toString())
                                .contains(error));
    }

    private String inOtherShardThan(String key) {
        return IntStream.range(0, 100)
                .mapToObj(number -> "k" + number)
                .filter(other -> service.shardOf(other) != service.shardOf(key))
                .findFirst()
                .orElseThrow();
    }

    private Replica<?> of(String key) {
        return replicas.get(service == null ? 0 : service.shardOf(key));
    }

    @Override
    public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
        return replicas.get(shard).ask(command, timeout);
    }

    private void start(ShardedGroup<?> definition) {
        service = definition;
        ShardGroups groups = new ShardGroups(definition, this);
        IntStream.range(0, 2).forEach(shard -> replicas.put(shard, start(groups.group(shard))));
    }

    private static Replica<?> start(Group<?> group) {
        return Murmuration.get(KIT.system()).start(group);
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Test
    void aHostRefusesAtOnceIfItCannotStoreEntities(@TempDir Path directory) {
        ActorTestKit onDisk = ActorTestKit.create(
                "disk",
                ConfigFactory.parseMap(Map.of(
                                "pekko.actor.provider",
                                "local",
                                "murmuration.node",
                                "n1",
                                "murmuration.data-dir",
                                directory.toString(),
                                "murmuration.entities.storage",
                                "disk"))
                        .withFallback(ConfigFactory.load()));
        try {
            ShardGroups groups = new ShardGroups(ShardedGroup.of("disk", counts().build(), TWO), this);

            groups.check(onDisk.system(), false);
            assertThatThrownBy(() -> groups.check(onDisk.system(), true)).hasMessageContaining("murmuration-rocksdb");
        } finally {
            onDisk.shutdownTestKit();
        }
    }
}
