package io.murmuration.actor.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Indexed;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.Status;
import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.MemoryExtension;
import io.murmuration.actor.memory.MemoryUse;
import io.murmuration.actor.replica.NodeMemoryBudget;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a single-node group with real actors, Pekko's test journal and no remoting. */
class GroupActorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final AtomicInteger FAILURES = new AtomicInteger();

    sealed interface Change extends Command<Long> {}

    record Add(long amount) implements Change {}

    record Poison() implements Change {}

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Pad(byte[] padding) implements Change {}

    /** What replicas recovered from: the entries that were read, and the state that {@link Poison} saw. */
    private static final Queue<WeakReference<?>> ORIGINS = new ConcurrentLinkedQueue<>();

    /** Instantiated by Pekko. */
    static final class Reading implements ReadEventAdapter {
        @Override
        public EventSeq fromJournal(Object event, String manifest) {
            if (event instanceof EntriesAppended appended) {
                appended.entries().forEach(entry -> ORIGINS.add(new WeakReference<>(entry)));
            }
            return EventSeq.single(event);
        }
    }

    private final ActorTestKit kit = ActorTestKit.create(config());
    private final Replica<Long> replica = Murmuration.get(kit.system()).start(group());

    private static Config config() {
        return ConfigFactory.parseString("murmuration { node = n1, members = [n1], election-timeout = 100 ms\n"
                        + "all-groups-bytes-max = 1 MiB, tail-bytes-max = 0\n"
                        + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                        + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                        + PersistenceTestKitPlugin.PluginId() + " { event-adapters.reading = \""
                        + Reading.class.getName() + "\"\n"
                        + "event-adapter-bindings { \"" + StoreRecord.class.getName() + "\" = reading } }\n"
                        + "pekko.actor.provider = local\n"
                        // One thread is enough for all but the Machine.
                        + "pekko.actor.default-dispatcher.fork-join-executor { parallelism-min = 1\n"
                        + "parallelism-max = 1 }")
                .withFallback(PersistenceTestKitPlugin.config())
                .withFallback(PersistenceTestKitSnapshotPlugin.config())
                .withFallback(ConfigFactory.load());
    }

    private static Group<Long> group() {
        return Group.of(
                "alone",
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (count, add) -> count + add.amount())
                        .fold(Pad.class, (count, pad) -> count)
                        .fold(Poison.class, (count, poison) -> {
                            if (FAILURES.getAndDecrement() > 0) {
                                throw new IllegalStateException("planted: this fold fails once");
                            }
                            Object state = count;
                            ORIGINS.add(new WeakReference<>(state));
                            // Replies are cached, and this one is a distinct object.
                            return Long.sum(count, 0);
                        })
                        .covering(Change.class));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private static <T> T result(CompletionStage<T> stage) {
        return stage.toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    @Test
    void servesCommandsAndLinearizableReadsWithoutAnAddress() {
        assertThat(result(replica.ask(new Add(5), TIMEOUT))).isEqualTo(5);

        assertThat(result(replica.readIndexed(count -> count, TIMEOUT)).value()).isEqualTo(5);
        Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
            Status status = result(replica.status());
            assertThat(status.role()).isEqualTo("leader");
            assertThat(status.problem()).isNull();
        });
    }

    @Test
    void removingAReplicaEndsItsReplayMismatch() {
        Group<Long> moved = Group.of("moved", group().machine());
        Murmuration node = Murmuration.get(kit.system());
        result(node.start(moved).ask(new Add(5), TIMEOUT));
        // Another group with this machine keeps the mismatch after the first has stopped.
        result(node.start(Group.of("stays", moved.machine())).ask(new Add(5), TIMEOUT));
        ReplayMismatches mismatches = NodeReplayMismatches.of(kit.system(), moved.machine());
        mismatches.add("moved");

        result(node.host().removeReplica("moved", true));

        Awaitility.await().atMost(TIMEOUT).until(mismatches::isEmpty);
    }

    @Test
    void blockedUserCodeStallsOnlyTheMachine() throws InterruptedException {
        result(replica.ask(new Add(5), TIMEOUT));
        CountDownLatch reading = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        CompletionStage<Indexed<Long>> hanging = replica.readLocal(count -> {
            reading.countDown();
            try {
                mayEnd.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return count;
        });
        reading.await();

        assertThat(result(replica.status()).role()).isEqualTo("leader");

        mayEnd.countDown();
        assertThat(result(hanging).value()).isEqualTo(5);
    }

    /** The application's pool has one thread here, which may be blocked on a database. */
    @Test
    void reportsItsStatusWhileTheDefaultDispatcherIsBlocked() throws InterruptedException {
        result(replica.ask(new Add(5), TIMEOUT));
        CountDownLatch mayEnd = poolIsBlocked();

        String role = result(replica.status()).role();

        mayEnd.countDown();
        assertThat(role).isEqualTo("leader");
    }

    private CountDownLatch poolIsBlocked() throws InterruptedException {
        CountDownLatch blocked = new CountDownLatch(1);
        CountDownLatch mayEnd = new CountDownLatch(1);
        kit.system().executionContext().execute(() -> {
            blocked.countDown();
            try {
                mayEnd.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        });
        blocked.await();
        return mayEnd;
    }

    @Test
    void groupCanBeStartedFromTheCallbackOfAStopThatFoundNothing() throws InterruptedException {
        Murmuration node = Murmuration.get(kit.system());
        CountDownLatch mayStop = poolIsBlocked();
        CompletionStage<Replica<Long>> started =
                node.stop("other").handle((stopped, none) -> node.start(Group.of("other", group().machine())));

        mayStop.countDown();

        assertThat(result(started).group()).isEqualTo("other");
    }

    /** By its own limits alone it would take a snapshot every 32 MiB. */
    @Test
    void takesASnapshotWhereTheMemoryOfAllGroupsIsScarce() {
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            result(replica.ask(new Pad(new byte[100 << 10]), TIMEOUT));
            return result(replica.status()).snapshot() > 0;
        });
    }

    @Test
    void startsAGroupOnce() {
        assertThatThrownBy(() -> Murmuration.get(kit.system()).start(group()))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("already started");
    }

    @Test
    void restartsFromItsStoreWhenAnActorFails() {
        result(replica.ask(new Add(5), TIMEOUT));
        FAILURES.set(1);

        result(replica.ask(new Poison(), TIMEOUT));

        assertThat(result(replica.ask(new Add(1), TIMEOUT))).isEqualTo(6);
        EvictionShares.Part second = NodeMemoryBudget.of(kit.system()).join(MemoryUse.LOGS, () -> {});
        Awaitility.await("its former Log keeps nothing")
                .atMost(TIMEOUT)
                .until(() -> second.adjust(1 << 20) == (1 << 20) / 6 * 5 / 2);
    }

    @Test
    void releasesTheRecoveredStateAndEntriesAfterCompaction() {
        // No cache of Longs holds this one.
        result(replica.ask(new Add(1_000_000), TIMEOUT));
        replica.admin().requestSnapshot();
        Awaitility.await().atMost(TIMEOUT).until(() -> result(replica.status()).snapshot() > 0);
        ORIGINS.clear();
        FAILURES.set(1);
        result(replica.ask(new Poison(), TIMEOUT));
        assertThat(ORIGINS).hasSizeGreaterThan(1);

        replica.admin().requestSnapshot();

        Awaitility.await("the log has dropped what the snapshot holds, and nobody else keeps it")
                .atMost(TIMEOUT)
                .until(() -> {
                    System.gc();
                    return ORIGINS.stream().allMatch(origin -> origin.refersTo(null));
                });
    }

    @Test
    void startThrowsIfTheNodeHasTooLittleMemoryForGroups() {
        Config little =
                ConfigFactory.parseString(MemoryExtension.LOGS_KEY + " = 1 KiB").withFallback(config());
        ActorTestKit other = ActorTestKit.create(little);

        assertThatThrownBy(() -> Murmuration.get(other.system()).start(group()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(MemoryExtension.LOGS_KEY);
        other.shutdownTestKit();
    }

    @Test
    void groupIsReportedAsFailedWhenItsGatewayStops() {
        result(replica.ask(new Add(5), TIMEOUT));
        ActorRef<Object> gateway = ActorRefResolver.get(kit.system())
                .resolveActorRef("pekko://" + kit.system().name() + "/system/murmuration/alone~/gateway");
        assertThat(Murmuration.get(kit.system()).failed()).isEmpty();

        Adapter.toClassic(kit.system()).stop(Adapter.toClassic(gateway));

        Awaitility.await()
                .atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(Murmuration.get(kit.system()).failed()).containsExactly("alone"));
        assertThatThrownBy(() -> result(replica.ask(new Add(1), TIMEOUT)))
                .hasCauseInstanceOf(NotAppliedException.Closed.class);
    }
}
