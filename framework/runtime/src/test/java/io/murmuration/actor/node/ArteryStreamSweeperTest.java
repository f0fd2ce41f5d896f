package io.murmuration.actor.node;

import static io.murmuration.actor.node.End.ARTERY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Murmuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.ArteryTransport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import scala.jdk.javaapi.CollectionConverters;

/** Counts the actors of Artery's streams on a node whose peer refuses connections. */
@Timeout(120)
@Tag("extended")
class ArteryStreamSweeperTest {
    private static final Duration LONG = Duration.ofSeconds(40);

    /** With a backoff no longer than RestartFlow's delay of 50 ms, every stream that fails is abandoned. */
    private static final String ABANDONING =
            "pekko.remote.artery.advanced { outbound-restart-backoff = 50ms, outbound-max-restarts = 1000000 }";

    private final List<End> ends = new ArrayList<>();

    @AfterEach
    void stop() {
        ends.forEach(End::stop);
    }

    @Test
    void aNodeStopsTheStreamsThatArteryAbandonsAndNoOthers() throws Exception {
        End n1 = end("n1", 0, ABANDONING);
        var _ = Murmuration.get(n1.system);
        End healthy = end("n2", 0, "").listen();
        n1.knows("n2", healthy);
        n1.sayUntilHeard("n2", healthy, ARTERY);
        Set<ActorRef> live = streams(n1);
        try (Passage passage = new Passage()) {
            End lost = end("n3", passage.port(), passage.config()).listen();
            n1.knows("n3", lost);
            n1.sayUntilHeard("n3", lost, ARTERY);
        }
        Set<ActorRef> seen = streams(n1);
        int before = seen.size();

        await().pollInterval(Duration.ofMillis(5)).atMost(LONG).until(() -> {
            n1.say("n3", "refused");
            seen.addAll(streams(n1));
            return seen.size() >= before + 5;
        });

        await().atMost(LONG).untilAsserted(() -> assertThat(streams(n1)).hasSizeLessThanOrEqualTo(before));
        assertThat(streams(n1)).containsAll(live);
        n1.sayUntilHeard("n2", healthy, ARTERY);
    }

    private static Set<ActorRef> streams(End end) {
        var provider = (RemoteActorRefProvider) ((ExtendedActorSystem) end.system.classicSystem()).provider();
        ActorRef supervisor =
                ((ArteryTransport) provider.transport()).materializer().supervisor();
        return new HashSet<>(CollectionConverters.asJavaCollection(((ActorRefWithCell) supervisor).children()));
    }

    private End end(String name, int port, String config) {
        End end = new End(name, port, config);
        ends.add(end);
        return end;
    }
}
