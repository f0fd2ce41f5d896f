package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Murmuration;
import io.murmuration.NotAppliedException;
import io.murmuration.Replica;
import io.murmuration.actor.gateway.BusyGroups;
import io.murmuration.actor.gateway.GatewayFixture;
import io.murmuration.actor.gateway.GatewayFixture.Add;
import io.murmuration.actor.gateway.GatewayFixture.Asked;
import io.murmuration.actor.gateway.GatewayFixture.Change;
import io.murmuration.actor.gateway.GatewayFixture.Strange;
import io.murmuration.actor.gateway.GatewayFixture.Sum;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import io.murmuration.spi.GroupHost;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.persistence.testkit.PersistenceTestKitPlugin;
import org.apache.pekko.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the clients that a node creates. */
class NodeClientTest {
    private static final Duration SHORT = Duration.ofMillis(300);

    private final ActorTestKit kit = ActorTestKit.create(config());
    private final Murmuration murmuration = Murmuration.get(kit.system());

    record Vague() implements Query<Object> {}

    private static Config config() {
        return ConfigFactory.parseString("murmuration { node = n1, members = [], election-timeout = 100 ms\n"
                        + "journal-plugin = \"" + PersistenceTestKitPlugin.PluginId() + "\"\n"
                        + "snapshot-plugin = \"" + PersistenceTestKitSnapshotPlugin.PluginId() + "\" }\n"
                        + "pekko.actor.provider = local")
                .withFallback(PersistenceTestKitPlugin.config())
                .withFallback(PersistenceTestKitSnapshotPlugin.config())
                .withFallback(ConfigFactory.load());
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void failsWithNoLeaderIfItKnowsNoOtherNode() {
        GroupClient bank = murmuration.client("bank", Change.class, Asked.class);

        // The reason is known only at the second check, which a pause may delay past the deadline.
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .untilAsserted(() -> assertThat(List.of(bank.ask(new Add(1), SHORT), bank.query(new Sum(1), SHORT)))
                        .allSatisfy(stage -> assertThat(GatewayFixture.failure(stage))
                                .isInstanceOf(NotAppliedException.NoLeader.class)
                                .hasMessageContaining("knows of no other node that it could ask for group bank")));
        assertThat(bank.group()).isEqualTo("bank");
    }

    @Test
    void isMadeOnceForTheSameTypes() {
        GroupClient bank = murmuration.client("bank", Change.class, Asked.class);

        assertThat(murmuration.client("bank", Change.class, Asked.class)).isSameAs(bank);
        assertThatThrownBy(() -> murmuration.client("bank", Change.class))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("already has a client of group bank");
        assertThat(murmuration.client("other", Change.class).group()).isEqualTo("other");
    }

    @Test
    void aGroupWithAClientIsNotStarted() {
        murmuration.client("bank", Change.class, Asked.class);

        assertThatThrownBy(() -> murmuration.start(Group.of("bank", GatewayFixture.MACHINE)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("murmuration.members is empty");
    }

    /** As when an application stops its groups in its own shutdown hook. */
    @Test
    void afterNodeShutdownStopSucceedsAndCreatingAClientThrows() {
        kit.shutdownTestKit();

        assertThat(GatewayFixture.result(murmuration.stop("bank"))).isNull();
        assertThatThrownBy(() -> murmuration.client("bank", Change.class))
                .isInstanceOf(IllegalStateException.class)
                .hasMessage("This node has been stopped and cannot start a group.");
    }

    @Test
    void refusesCommandsAndQueriesOfUndeclaredTypes() {
        GroupClient commandsOnly = murmuration.client("bank", Change.class);

        assertThat(GatewayFixture.failure(commandsOnly.query(new Sum(1))))
                .isInstanceOf(NotAppliedException.Unsupported.class);
        assertThat(GatewayFixture.failure(commandsOnly.ask(new Strange())))
                .isInstanceOf(NotAppliedException.Unsupported.class);
    }

    @Test
    void refusesTypesThatCannotBeEncoded() {
        assertThatThrownBy(() -> murmuration.client("bank", Change.class, Vague.class))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(
                        "A client of the group \"bank\" cannot be created: The query Vague does not declare");
    }

    @Test
    void refusesAWrongSettingOfItsGateway() {
        ActorTestKit wrong = ActorTestKit.create(
                ConfigFactory.parseString(BusyGroups.KEY + " = -1").withFallback(config()));
        try {
            assertThatThrownBy(() -> Murmuration.get(wrong.system()).client("bank", Change.class))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(BusyGroups.KEY);
        } finally {
            wrong.shutdownTestKit();
        }
    }

    @Test
    void aStartedGroupsClientIsItsReplica() {
        ActorTestKit member = ActorTestKit.create(
                ConfigFactory.parseString("murmuration.members = [n1]").withFallback(config()));
        try {
            Murmuration there = Murmuration.get(member.system());
            Replica<Long> replica = there.start(Group.of("bank", GatewayFixture.MACHINE));
            GroupClient client = there.client("bank", Change.class, Asked.class);
            GroupClient elsewhere = there.client("other", Change.class, Asked.class);

            assertThat(client).isSameAs(replica);
            assertThat(GatewayFixture.result(client.ask(new Add(4), Duration.ofSeconds(30))))
                    .isEqualTo(4);
            assertThat(GatewayFixture.result(client.query(new Sum(3)))).isEqualTo(7);
            assertThatThrownBy(() -> there.start(Group.of("other", GatewayFixture.MACHINE)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("has a client here");
            assertThat(elsewhere.group()).isEqualTo("other");
        } finally {
            member.shutdownTestKit();
        }
    }

    @Test
    void readyFailsIfTheClientOrReplicaStopsFirst() {
        StateMachine<Long> machine = StateMachine.startingFrom(0L).coveringAll(List.of());
        for (GroupClient client : List.of(
                murmuration.client("bank", Change.class),
                murmuration.host().join(Group.of("joined", machine), List::of))) {
            CompletionStage<Void> ready = client.ready();
            var _ = murmuration.stop(client.group());

            assertThat(ready)
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void theHostPlacesAndErasesAReplica() {
        Group<Long> group = Group.of("placed", StateMachine.startingFrom(0L).coveringAll(List.of()));
        Duration within = Duration.ofSeconds(30);
        GroupHost host = murmuration.host();

        assertThat(host.create(group, List.of("n1"), List::of).ready()).succeedsWithin(within);
        assertThat(host.removeReplica("placed", false)).failsWithin(within);
        assertThat(murmuration.stop("placed")).succeedsWithin(within);
        assertThat(host.hasReplica("placed")).succeedsWithin(within).isEqualTo(true);
        assertThat(host.join(group, List::of).ready()).succeedsWithin(within);
        assertThat(host.removeReplica("placed", true)).succeedsWithin(within);
        assertThat(host.hasReplica("placed")).succeedsWithin(within).isEqualTo(false);
    }
}
