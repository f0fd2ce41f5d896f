package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.bootstrap.ClientRemovalPolicy.Node;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which silent nodes are removed, and when. */
final class ClientRemovalPolicyTest {
    private static final int TIMEOUT = 10;
    private static final List<Node> CLUSTER = List.of(
            new Node("n2", false, true),
            new Node("n3", false, true),
            new Node("job", true, true),
            new Node("web", false, true));

    private final ClientRemovalPolicy policy = new ClientRemovalPolicy(TIMEOUT);

    ClientRemovalPolicyTest() {
        policy.tick(CLUSTER);
        policy.answered("web", true);
        policy.answered("n2", false);
    }

    @Test
    void removesClientsKnownByRoleOrByAnswerAfterTheTimeoutAndNoOtherNode() {
        assertThat(run(TIMEOUT, "n2")).isEmpty();

        assertThat(run(1, "n2")).containsExactlyInAnyOrder("job", "web");
        assertThat(run(100, "n2")).doesNotContain("n3");
    }

    @Test
    void aNodeInAMinorityRemovesNoClientAndGivesThemTimeAfterThePartition() {
        assertThat(run(100)).isEmpty();

        assertThat(run(TIMEOUT / 2, "n2")).isEmpty();
    }

    @Test
    void aClientStaysOnlyWhileAnotherNodeHearsIt() {
        run(TIMEOUT, "n2");
        for (int tick = 0; tick < 3 * TIMEOUT; tick++) {
            policy.heardElsewhere("job");
            assertThat(run(1, "n2")).containsExactly("web");
        }
        assertThat(policy.hears("job"))
                .as("two nodes must not keep a dead client for each other")
                .isFalse();

        assertThat(run(3, "n2")).contains("job");
    }

    @Test
    void anAnswerRestartsTheTimeout() {
        run(TIMEOUT, "n2");
        policy.answered("job", true);

        assertThat(run(TIMEOUT, "n2")).containsExactly("web");
    }

    @Test
    void aNodeWithTheRoleThatHasStartedAReplicaOrIsListedByAGroupStays() {
        policy.answered("job", false);
        policy.isMember("web");

        assertThat(run(100, "n2", "n3")).isEmpty();
    }

    @Test
    void aSilentClientThatPekkoStillReachesStays() {
        for (int i = 0; i < 100; i++) {
            assertThat(policy.tick(List.of(new Node("job", true, false)))).isEmpty();
        }
    }

    @Test
    void theTimeoutIsOffWithADowningProviderAndRefusedIfTooShort() {
        Config on = ConfigFactory.parseString("pekko.cluster.downing-provider-class = \"\"")
                .withFallback(ConfigFactory.defaultReference());

        assertThat(ClientReaper.timeout(on)).contains(Duration.ofSeconds(30));
        assertThat(ClientReaper.timeout(with(on, ClientReaper.TIMEOUT, "off"))).isEmpty();
        assertThat(ClientReaper.timeout(with(on, "pekko.cluster.downing-provider-class", "Mine")))
                .isEmpty();
        assertThatThrownBy(() -> ClientReaper.timeout(with(on, ClientReaper.TIMEOUT, "1s")))
                .hasMessageContaining("5s or more");
    }

    private static Config with(Config config, String key, String value) {
        return config.withValue(key, ConfigValueFactory.fromAnyRef(value));
    }

    private Set<String> run(int ticks, String... answering) {
        Set<String> removed = new HashSet<>();
        for (int i = 0; i < ticks; i++) {
            List.of(answering).forEach(node -> policy.answered(node, false));
            removed.addAll(policy.tick(CLUSTER));
        }
        return removed;
    }
}
