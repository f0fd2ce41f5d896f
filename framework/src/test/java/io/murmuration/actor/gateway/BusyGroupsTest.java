package io.murmuration.actor.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.murmuration.core.model.ClientRpc.Propose;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.Test;

class BusyGroupsTest {
    @Test
    void countsTheGatewaysOfOneNodeUntilTheyStop() {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString(BusyGroups.KEY + " = 2"));
        try {
            BusyGroups groups = BusyGroups.of(kit.system());

            GatewayFixture first = busy(kit);
            assertThat(groups.isDense()).isFalse();
            GatewayFixture unused = busy(kit);
            assertThat(groups.isDense()).isTrue();

            kit.stop(first.gateway);
            await().until(() -> !groups.isDense());
        } finally {
            kit.shutdownTestKit();
        }
    }

    @Test
    void zeroMeansNever() {
        BusyGroups groups = new BusyGroups(0);

        groups.join();

        assertThat(groups.isDense()).isFalse();
    }

    @Test
    void refusesANegativeNumber() {
        assertThatThrownBy(() -> new BusyGroups(-1))
                .hasMessageContainingAll(BusyGroups.KEY, "-1", "0 to disable" + " gathering");
    }

    private static GatewayFixture busy(ActorTestKit kit) {
        GatewayFixture fixture = new GatewayFixture(kit, new GatewayFixture.TextCodec()).inSession();
        var unused = fixture.replica.ask(new GatewayFixture.Add(1));
        fixture.next("n2", Propose.class);
        return fixture;
    }
}
