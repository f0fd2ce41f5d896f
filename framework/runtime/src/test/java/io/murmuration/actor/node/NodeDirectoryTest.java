package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.murmuration.actor.transport.Links;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class NodeDirectoryTest {
    private static final Address OLD = new Address("pekko", "directory", "old", 1);

    private final ActorSystem<Void> system = ActorSystem.create(
            Behaviors.empty(),
            "directory",
            ConfigFactory.parseString("murmuration { node = n1, addresses.n3 = \"listed:3\" }")
                    .withFallback(ConfigFactory.defaultReference()));
    private final NodeDirectory directory = new NodeDirectory(system, new Links());
    private final DiscoveredNodes discovery = DiscoveredNodes.get(system);

    @AfterEach
    void terminate() {
        system.terminate();
    }

    @Test
    void prefersAnAnnouncedAddressOnceTheNodeHasLeftTheCluster() {
        directory.isAt("n2", OLD, true);
        directory.learnAddress("n2", "new:2");
        assertThat(directory.whereIs("n2")).contains("old:1");

        directory.left("n2");

        assertThat(directory.whereIs("n2")).contains("new:2");
    }

    @Test
    void requestsDiscoveryOnlyForANodeThatIsNeitherListedNorReachable() {
        directory.isAt("n2", OLD, true);
        discovery.found("n3", "found:3");
        assertThat(directory.whereIs("n2")).contains("old:1");
        assertThat(directory.whereIs("n3")).contains("listed:3");
        assertThat(discovery.takeRequest()).isFalse();

        directory.isAt("n2", OLD, false);
        assertThat(directory.whereIs("n2")).contains("old:1");
        assertThat(discovery.takeRequest()).isTrue();
        assertThat(discovery.takeRequest()).isFalse();

        discovery.found("n2", "found:2");
        discovery.found("n4", "found:4");
        assertThat(directory.whereIs("n2")).contains("found:2");
        assertThat(directory.nodes()).containsExactly("n2", "n3", "n4");
    }
}
