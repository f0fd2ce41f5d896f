package io.murmuration.actor.node;

import static io.murmuration.actor.node.End.ARTERY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.DeadLetter;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests two ActorSystems with Pekko's default settings that communicate through Artery alone. */
@Timeout(120)
@Tag("extended")
class ArteryRecoveryTest {
    private final List<End> ends = new ArrayList<>();

    @AfterEach
    void stop() {
        ends.forEach(End::stop);
    }

    /** Simulates a firewall that has forgotten all connections: their data is dropped silently, but new ones work. */
    @Test
    void nodesReconnectWhenTheirConnectionsHang() throws Exception {
        try (Passage to1 = new Passage();
                Passage to2 = new Passage()) {
            End n1 = end("n1", to1.port(), to1.config()).listen();
            End n2 = end("n2", to2.port(), to2.config()).listen();
            n1.knows("n2", n2);
            n2.knows("n1", n1);
            n1.sayUntilHeard("n2", n2, ARTERY);
            n2.sayUntilHeard("n1", n1, ARTERY);

            to1.forget();
            to2.forget();

            await().atMost(Duration.ofSeconds(60)).until(() -> {
                n1.say("n2", "again");
                n2.say("n1", "again");
                return n1.heard.contains(ARTERY + " again") && n2.heard.contains(ARTERY + " again");
            });
        }
    }

    @Test
    void aRecipientThatStartedLateKeepsReceivingAfterArteryHasCompressedItsPath() throws Exception {
        String often = "pekko.remote.artery.advanced.compression.actor-refs.advertisement-interval = 200ms";
        End n1 = end("n1", 0, often).listen();
        End n2 = end("n2", 0, often);
        TestProbe<DeadLetter> dead = TestProbe.create(n2.system);
        n2.system.eventStream().tell(new EventStream.Subscribe<>(DeadLetter.class, dead.ref()));
        n1.knows("n2", n2);
        await().during(Duration.ofSeconds(2)).atMost(Duration.ofSeconds(60)).until(() -> {
            n1.say("n2", "early");
            return dead.receiveMessage(Duration.ofSeconds(30)) != null;
        });

        n2.listen();

        n1.sayUntilHeard("n2", n2, ARTERY);
        for (int i = 0; i < 20; i++) {
            n1.say("n2", "once " + i);
            assertThat(n2.nextHeard()).isEqualTo(ARTERY + " once " + i);
        }
    }

    private End end(String name, int port, String config) {
        End end = new End(name, port, config);
        ends.add(end);
        return end;
    }
}
