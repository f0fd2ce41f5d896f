package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.cluster.Cluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Without gossip, only the member that has welcomed a node knows of it, as if that member had died at once. */
@Tag("extended")
final class JoinRepeaterTest {
    private static final Duration LONG = Duration.ofSeconds(45);

    private final List<ActorTestKit> kits = new ArrayList<>();

    private Cluster start() {
        ActorTestKit kit = ActorTestKit.create("joining", ConfigFactory.parseString("""
        pekko.actor.provider = cluster
        pekko.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
        pekko.coordinated-shutdown.run-by-actor-system-terminate = off
        pekko.cluster { jmx.enabled = off, periodic-tasks-initial-delay = 1h }
        """));
        kits.add(kit);
        return Cluster.get(kit.system());
    }

    @AfterEach
    void stop() {
        kits.forEach(ActorTestKit::shutdownTestKit);
    }

    private static void join(Cluster node, Cluster seed, int members) {
        node.join(seed.selfAddress());
        await().atMost(LONG).until(() -> node.state().members().size() == members);
    }

    @Test
    void anotherMemberLearnsOfANodeThatIsStillJoining() {
        Cluster first = start();
        Cluster seed = start();
        Cluster late = start();
        assertThat(JoinRepeater.repeat(late)).isTrue();
        join(first, first, 1);
        join(seed, first, 2);
        join(late, seed, 3);
        assertThat(first.state().getMembers()).hasSize(2);

        await().atMost(LONG)
                .until(() ->
                        JoinRepeater.repeat(late) && first.state().members().size() == 3);
        assertThat(JoinRepeater.repeat(first)).isFalse();
    }
}
