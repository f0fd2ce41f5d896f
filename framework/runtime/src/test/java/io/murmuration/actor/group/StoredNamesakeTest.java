package io.murmuration.actor.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.replica.StoreActor;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import io.murmuration.spi.GroupHost;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.apache.pekko.persistence.testkit.javadsl.PersistenceTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Uses a journal other than the embedded one, with the records of a previous release. */
final class StoredNamesakeTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Peer SELF = new Peer("n1", UUID.randomUUID());
    private static final StoreRecord PREPARED = new StoreRecord.Prepared(SELF.incarnation());
    private static final StoreRecord FOUNDED =
            new StoreRecord.Founded(UUID.randomUUID(), Members.voting(List.of(SELF)));

    record Add(long amount) implements Command<Long> {}

    private final ActorTestKit kit = ActorTestKit.create(
            ConfigFactory.parseString("murmuration { node = n1, members = [n1], election-timeout = 100 ms\n"
                            + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                            + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                            + "pekko.actor.provider = local")
                    .withFallback(PersistenceTestKitPlugin.config())
                    .withFallback(PersistenceTestKitSnapshotPlugin.config())
                    .withFallback(ConfigFactory.load()));
    private final Murmuration node = Murmuration.get(kit.system());
    private final GroupHost host = node.host();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private static Group<Long> group(String name) {
        return Group.of(
                name,
                StateMachine.startingFrom(0L)
                        .fold(Add.class, (sum, add) -> sum + add.amount())
                        .covering(Add.class));
    }

    private void store(String group, Object... records) {
        PersistenceTestKit.create(kit.system())
                .persistForRecovery(StoreActor.persistenceId(group, "n1"), List.of(records));
    }

    /** Starts a group as a service starts its placement group. */
    private Replica<Long> start(String name) {
        return host.start(group(name), List::of);
    }

    private static void assertServes(Replica<Long> replica) {
        assertThat(replica.ask(new Add(1), LONG)).succeedsWithin(LONG).isEqualTo(1L);
    }

    @ParameterizedTest
    @CsvSource({"jobs, jobs-placement, group jobs", "jobs-placement, jobs, sharded service jobs"})
    void theOtherKindIsNotCreatedUntilTheStoredOneHasStarted(String stored, String added, String named) {
        store(stored, PREPARED, FOUNDED);

        Replica<Long> empty = start(added);

        await().atMost(LONG)
                .untilAsserted(() -> assertThat(
                                empty.status().toCompletableFuture().join().problem())
                        .startsWith("[STORED_NAMESAKE] This node holds the " + named + ", which has not started"));
        assertThat(host.hasReplica(added)).succeedsWithin(LONG).isEqualTo(false);
        start(stored);
        assertServes(empty);
    }

    @Test
    void neitherARefusedStartNorADeletedGroupHoldsTheOtherKindBack() {
        store("refused-placement", PREPARED);
        store("deleted", new StoreRecord.Erased(UUID.randomUUID(), SELF.incarnation(), 9));

        assertServes(start("refused"));
        assertServes(start("deleted-placement"));
    }

    @Test
    void aGroupIsCreatedOnRequestOrIfItOnlyHasTheNameOfAPlacementGroup() {
        store("jobs-placement", PREPARED, FOUNDED);
        store("ad", PREPARED, FOUNDED);

        assertServes(node.create(group("jobs")));
        assertServes(node.start(group("ad-placement")));
    }
}
