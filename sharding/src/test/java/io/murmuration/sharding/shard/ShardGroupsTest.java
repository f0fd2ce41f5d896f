package io.murmuration.sharding.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.DeliverySettings;
import io.murmuration.Finding;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.machine.Applied;
import io.murmuration.machine.Command;
import io.murmuration.machine.Rejects;
import io.murmuration.machine.StateMachine;
import io.murmuration.sharding.ShardSettings;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.shard.Accounts.BalanceOf;
import io.murmuration.sharding.shard.Accounts.Refund;
import io.murmuration.sharding.shard.Accounts.Transfer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/** Runs shards as real groups on one node. */
class ShardGroupsTest implements ShardClients {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final ActorTestKit KIT = ActorTestKit.create(
            "shards",
            ConfigFactory.parseString("murmuration { node = n1, members = [n1], election-timeout = 100 ms\n"
                            + "ask-timeout = 30 s, command-bytes-max = 2000\n"
                            + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                            + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                            + "pekko.actor.provider = local")
                    .withFallback(PersistenceTestKitPlugin.config())
                    .withFallback(PersistenceTestKitSnapshotPlugin.config())
                    .withFallback(ConfigFactory.load()));

    private final Map<Integer, Replica<?>> replicas = new ConcurrentHashMap<>();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Override
    public <R> CompletionStage<R> ask(int shard, Command<R> command, Duration timeout) {
        return replicas.get(shard).ask(command, timeout);
    }

    private ShardGroups start(ShardedGroup<?> service) {
        ShardGroups groups = new ShardGroups(service, this);
        groups.check(KIT.system(), true);
        for (int shard = 0; shard < service.shards(); shard++) {
            replicas.put(shard, Murmuration.get(KIT.system()).start(groups.group(shard)));
        }
        return groups;
    }

    private static <T> T get(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    private void awaitFailing(int shard, String text) {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(get(replicas.get(shard).explain()).findings())
                                .anyMatch(each -> each.kind() == Finding.Kind.EFFECT_FAILING
                                        && each.toString().contains(text)));
    }

    private void awaitBalance(int shard, String account, long expected) {
        await().atMost(TIMEOUT).until(() -> get(replicas.get(shard).query(new BalanceOf(account))) == expected);
    }

    private Object content(int shard) {
        return get(replicas.get(shard).read(state -> ((ShardState<?>) state).content()));
    }

    @Test
    void transfersSurviveAStoppedTargetARestartedSenderAndAPause() {
        // With this backoff, only the probes of a receiver can finish the test in time.
        Duration hour = Duration.ofHours(1);
        ShardedGroup<?> bank =
                Accounts.service(Accounts.machine(), 3).delivering(DeliverySettings.DEFAULT.withBackoff(hour, hour));
        ShardGroups groups = start(bank);
        Murmuration node = Murmuration.get(KIT.system());
        String from = Accounts.on(bank, 0, "from");
        String up = Accounts.on(bank, 1, "up");
        String down = Accounts.on(bank, 2, "down");
        String local = Accounts.on(bank, 0, "local");
        get(node.stop(bank.groupName(2)));

        for (String to : List.of(down, down, Accounts.on(bank, 2, "closed"), up, local)) {
            get(ask(0, new Transfer(from, to, 10), TIMEOUT));
        }
        awaitBalance(1, up, 110);
        awaitBalance(0, local, 110);
        awaitFailing(0, "bank-2-of-3 is unavailable");

        get(replicas.get(0).admin().snapshot(TIMEOUT));
        get(node.stop(bank.groupName(0)));
        Stream.of(0, 2).forEach(shard -> replicas.put(shard, node.start(groups.group(shard))));
        awaitBalance(2, down, 120);
        awaitBalance(0, from, 60);

        DeliveryPause pause = new DeliveryPause(3, this, System::currentTimeMillis);
        UUID id = UUID.randomUUID();
        get(pause.pause(id, hour, TIMEOUT));
        get(ask(0, new Transfer(from, up, 5), TIMEOUT));
        awaitFailing(0, "paused deliveries for a backup");
        awaitFailing(0, "Discarding it would lose the command");
        awaitBalance(1, up, 110);
        assertThat(get(pause.resume(id, TIMEOUT))).isEmpty();
        awaitBalance(1, up, 115);
    }

    sealed interface Job {}

    record Busy(long count) {}

    record Start(int padding) implements Job, Command<Void> {}

    record Work(String padding) implements Job, Command<Long> {}

    record Refuse() implements Job, Command<Void>, Rejects<Busy> {}

    record Upgrade() implements Job, Command<Long> {}

    enum Later implements Job, Command<Long> {
        TIMER,
        RESULT
    }

    record Mail() {}

    private static StateMachine<Long> jobs(AtomicBoolean broken) {
        return StateMachine.startingFrom(0L)
                .rejectingOnException()
                .version(1, (from, to) -> new Upgrade())
                .emitting(Work.class)
                .emitting(Mail.class)
                .fold(Upgrade.class, (count, upgrade) -> count + 1_000)
                .on(
                        Start.class,
                        (count, start, meta) -> Applied.of(count)
                                .emit("work", new Work("x".repeat(start.padding())))
                                .emit("work", new Mail()))
                .on(Work.class, (count, work, meta) -> {
                    if (broken.get()) {
                        throw new IllegalStateException("planted");
                    }
                    return Applied.of(count + 1, count).schedule("work", Duration.ZERO, Later.TIMER);
                })
                .fold(Later.class, (count, later) -> count + (later == Later.TIMER ? 10 : 100))
                .on(Refuse.class, (count, refuse, meta) -> Applied.rejectedWith(count, new Busy(count)))
                .covering(Job.class);
    }

    @Test
    void aShardKeepsTheFeaturesOfItsMachine() {
        AtomicBoolean broken = new AtomicBoolean(true);
        List<String> observed = new CopyOnWriteArrayList<>();
        StateMachine<Long> machine = jobs(broken)
                .observed((command, meta, before, result) -> observed.add(command.getClass()
                                .getSimpleName() + " " + before.getClass().getSimpleName()));
        start(ShardedGroup.of(
                        "jobs",
                        machine,
                        Job.class,
                        job -> "",
                        ShardSettings.ofShards(1).withReplicationFactor(1))
                .handling(Mail.class, (mail, delivery) -> CompletableFuture.completedFuture(Later.RESULT))
                .delivering(DeliverySettings.DEFAULT.withBackoff(Duration.ofMillis(50), Duration.ofMillis(50))));
        await().atMost(TIMEOUT).until(() -> content(0).equals(1_000L));

        assertThatThrownBy(() -> get(ask(0, new Refuse(), TIMEOUT)))
                .cause()
                .isInstanceOfSatisfying(
                        NotAppliedException.Rejected.class,
                        rejected -> assertThat(rejected.value(Busy.class)).contains(new Busy(1_000)));
        assertThatThrownBy(() -> get(ask(0, new Start(1_900), TIMEOUT)))
                .hasCauseInstanceOf(NotAppliedException.Rejected.class)
                .hasMessageContainingAll("sends a Work of", "command-bytes-max (2,000)");
        assertThat(get(ask(0, new Start(1_700), TIMEOUT))).isNull();
        awaitFailing(0, "planted");
        broken.set(false);

        await().atMost(TIMEOUT).until(() -> content(0).equals(1_111L));
        assertThat(observed)
                .containsExactly("Upgrade Long", "Refuse Long", "Start Long", "Work Long", "Later Long", "Later Long");
    }

    @Test
    void aHostNeedsAHandlerForEachEffectThatIsNoCommand() {
        ShardGroups groups = new ShardGroups(
                ShardedGroup.of(
                        "jobs",
                        jobs(new AtomicBoolean()),
                        Job.class,
                        job -> "",
                        ShardSettings.ofShards(1).withReplicationFactor(1)),
                this);

        groups.check(KIT.system(), false);
        assertThatThrownBy(() -> groups.check(KIT.system(), true)).hasMessageContaining(".handling(Mail.class, ...)");
    }

    @Test
    void aMachineWithoutEffectsNeedsNoDryRunAndKeepsItsOptions() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L)
                .limitingEffects(7, 8)
                .retainingKeys(Duration.ofHours(1), 5_000)
                .version(2)
                .fold(Upgrade.class, (count, upgrade) -> count)
                .covering(Upgrade.class);
        ShardGroups groups = new ShardGroups(
                ShardedGroup.of(
                        "plain",
                        machine,
                        Job.class,
                        job -> "",
                        ShardSettings.ofShards(2).withReplicationFactor(1)),
                this);

        assertThat(groups.group(1).machine().options()).isEqualTo(machine.options());
        assertThat(groups.group(1).machine().options().needsDryRun()).isFalse();
        assertThat(groups.group(1).machine().spi().origin())
                .isSameAs(groups.group(0).machine().spi().origin());
    }

    @Test
    void theServiceRoutesNoInternalCommand() {
        ShardedGroup<?> bank = Accounts.service(Accounts.machine(), 3);
        UUID id = UUID.randomUUID();
        for (Command<?> internal : List.<Command<?>>of(
                new Envelope<>(id, 0, 1, new Refund("a", 1)), new Pauses.Pause(id, 1, 1), new Pauses.Resume(id))) {
            assertThatThrownBy(() -> bank.shardOf(internal)).hasMessageContaining("is not a command of the service");
        }
    }
}
