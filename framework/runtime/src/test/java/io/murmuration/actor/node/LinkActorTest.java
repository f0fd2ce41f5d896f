package io.murmuration.actor.node;

import static io.murmuration.actor.node.End.ARTERY;
import static io.murmuration.actor.node.End.BESIDE;
import static io.murmuration.actor.node.End.SLOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests two ActorSystems that communicate through Artery, and through links where possible. */
@Timeout(120)
@Tag("extended")
class LinkActorTest {
    private static final String ON = "murmuration.links.enabled = on\n";

    private final List<End> ends = new ArrayList<>();

    @AfterEach
    void stop() {
        ends.forEach(End::stop);
    }

    @Test
    void nodesConnectOnTheFirstMessageFromEitherSide() throws Exception {
        End n1 = end("", 0);
        End n2 = end("", 0);
        n1.knows("n2", n2);
        n1.sayUntilHeard("n2", n2, BESIDE);
        assertThat(n1.links.other(n2.address).linked()).isTrue();
        End n3 = end("", 0);
        n3.knows("n1", n1);
        n3.knows("n2", n2);
        n3.sayUntilHeard("n1", n1, BESIDE);
        n3.sayUntilHeard("n2", n2, BESIDE);
        n1.knows("n3", n3);
        n1.say("n3", "at once");
        assertThat(n3.nextHeard()).isEqualTo(BESIDE + " at once");
    }

    /** As on a busy machine, where a new process spends a while loading classes. */
    @Test
    void nodeThatStartsSlowlyStillConnects() throws Exception {
        End n1 = end("", 0);
        End n2 = end(SLOW, 0);
        n1.knows("n2", n2);

        n1.sayUntilHeard("n2", n2, BESIDE);
    }

    @Test
    void messagesFallBackToArteryIfThePeerHasLinksDisabled() throws Exception {
        End n1 = end("", 0);
        End n2 = end("murmuration.links.enabled = off", 0);
        n1.knows("n2", n2);
        n2.knows("n1", n1);
        n1.sayUntilHeard("n2", n2, ARTERY);
        n2.sayUntilHeard("n1", n1, ARTERY);
        for (int i = 0; i < 20; i++) {
            n1.say("n2", "more");
            assertThat(n2.nextHeard()).isEqualTo(ARTERY + " more");
        }
        assertThat(n1.links.other(n2.address).linked()).isFalse();
    }

    @Test
    void reconnectsToANodeThatRestartsAtTheSameAddress() throws Exception {
        End n1 = end("", 0);
        End n2 = end("", 0);
        n1.knows("n2", n2);
        n1.sayUntilHeard("n2", n2, BESIDE);
        n2.stop();
        await().atMost(10, TimeUnit.SECONDS)
                .until(() -> !n1.links.other(n2.address).linked());
        End again = end("", Integer.parseInt(n2.address.substring(n2.address.indexOf(':') + 1)));
        assertThat(again.address).isEqualTo(n2.address);
        n1.sayUntilHeard("n2", again, BESIDE);
    }

    /** Simulates a firewall that has forgotten all connections: their data is dropped silently, but new ones work. */
    @Test
    void nodesConnectAgainWhereArterysOwnConnectionsHang() throws Exception {
        try (Passage to1 = new Passage();
                Passage to2 = new Passage()) {
            End n1 = end(to1.config(), to1.port());
            End n2 = end(to2.config(), to2.port());
            n1.knows("n2", n2);
            n2.knows("n1", n1);
            n1.sayUntilHeard("n2", n2, BESIDE);
            n2.sayUntilHeard("n1", n1, BESIDE);

            to1.forget();
            to2.forget();
            // As each of them does when the other one is silent.
            n1.links.other(n2.address).link().close();
            n2.links.other(n1.address).link().close();

            await().atMost(Duration.ofSeconds(30)).until(() -> {
                n1.say("n2", "again");
                n2.say("n1", "again");
                return (BESIDE + " again").equals(n1.heard.poll(100, TimeUnit.MILLISECONDS))
                        && (BESIDE + " again").equals(n2.heard.poll(100, TimeUnit.MILLISECONDS));
            });
        }
    }

    /** Pekko Cluster sends nothing to a node that it does not admit. */
    @Test
    void receiverLearnsTheAddressOfTheSender() throws Exception {
        End n1 = end("", 0);
        End n2 = end("", 0);
        End n3 = end("murmuration.links.enabled = off", 0);
        n1.knows("n2", n2);
        n1.knows("n3", n3);

        n1.sayUntilHeard("n2", n2, BESIDE);
        n1.sayUntilHeard("n3", n3, ARTERY);
        n2.sayUntilHeard("n1", n1, BESIDE);
        n3.sayUntilHeard("n1", n1, ARTERY);

        assertThat(n2.addresses.whereIs("n1")).contains(n1.address);
    }

    @Test
    void announcedAddressIsUsedOnlyWhileTheClusterCannotReachTheNode() {
        NodeDirectory addresses = end("", 0).addresses;
        Address first = new Address("pekko", "murmuration", "127.0.0.1", 1);
        Address second = new Address("pekko", "murmuration", "127.0.0.1", 2);
        addresses.isAt("n9", first, true);
        addresses.learnAddress("n9", "127.0.0.1:3");
        assertThat(addresses.whereIs("n9")).contains("127.0.0.1:1");

        addresses.isAt("n9", first, false);
        assertThat(addresses.whereIs("n9")).contains("127.0.0.1:3");

        addresses.isAt("n9", second, true);
        addresses.isAt("n9", second, false);
        assertThat(addresses.whereIs("n9")).contains("127.0.0.1:2");
    }

    @Test
    void aLinkConnectsToTheAdvertisedPortAndIsAcceptedOnTheBoundOne() throws Exception {
        try (Passage to1 = new Passage();
                Passage to2 = new Passage()) {
            End n1 = end("murmuration.links { port = %d, bind-port = %d }".formatted(to1.port(), to1.exit()), 0);
            End n2 = end("murmuration.links { port = %d, bind-port = %d }".formatted(to2.port(), to2.exit()), 0);
            n1.knows("n2", n2);

            n1.sayUntilHeard("n2", n2, BESIDE);

            assertThat(to1.connections() + to2.connections()).isPositive();
        }
    }

    @Test
    void aNodeWarnsOfAPeerWithoutLinks() {
        End n1 = end("", 0);
        End n2 = end("murmuration.links.enabled = off", 0);
        n1.knows("n2", n2);
        n2.knows("n1", n1);
        List<String> warnings = new CopyOnWriteArrayList<>();

        LoggingTestKit.warn("instead of a link")
                .withCustom(event -> warnings.add(event.message()))
                .expect(
                        n1.system,
                        () -> await().atMost(Duration.ofSeconds(60))
                                .until(
                                        () -> {
                                            n1.say("n2", "hello");
                                            n2.say("n1", "hello");
                                            return warnings;
                                        },
                                        seen -> !seen.isEmpty()));

        assertThat(warnings.get(0)).startsWith("[n1] messages to n2 use Artery instead of a link: n2 offers no link.");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "murmuration.links { enabled = off, port = 25521 } | is 25521, but murmuration.links.enabled is off",
                "murmuration.links.port = 70000                    | murmuration.links.port is \"70000\". Set it to",
                "murmuration.links.bind-port = any                 | murmuration.links.bind-port is \"any\". Set it",
                "murmuration.loops.executor = fork-join-executor   | murmuration.loops does not run event loops"
            })
    void aNodeWarnsOfLinksThatItCannotUseAndUsesArtery(String config, String warning) {
        End n1 = end("", 0);
        End n2 = new End("n2", 0, ON + config);
        ends.add(n2);

        LoggingTestKit.warn(warning).expect(n2.system, n2::listen);

        n1.knows("n2", n2);
        n1.sayUntilHeard("n2", n2, ARTERY);
        n2.sayUntilHeard("n1", n1, ARTERY);
    }

    @Test
    void aNodeWarnsOfAPortThatIsTaken() throws Exception {
        try (Passage taken = new Passage()) {
            End n1 = new End("n1", 0, ON + "murmuration.links.port = " + taken.port());
            ends.add(n1);

            LoggingTestKit.warn("cannot listen on 127.0.0.1:" + taken.port()).expect(n1.system, n1::listen);
        }
    }

    @Test
    void noLinkIsOpenedWhereArteryIsEncryptedOrUsesUdp() throws Exception {
        Config links = ConfigFactory.parseString(ON).withFallback(ConfigFactory.load());
        assertThat(LinkActor.isWanted(ConfigFactory.load())).as("by default").isFalse();
        assertThat(LinkActor.isWanted(links)).isTrue();
        for (String otherwise : List.of("tls-tcp", "aeron-udp")) {
            Config config = ConfigFactory.parseString("pekko.remote.artery.transport = " + otherwise);
            assertThatThrownBy(() -> LinkActor.isWanted(config.withFallback(links)))
                    .hasMessageContainingAll("not encrypted", otherwise, "Set murmuration.links.enabled = off");
        }
    }

    private End end(String config, int port) {
        End end = new End("n" + (ends.size() + 1), port, ON + config);
        ends.add(end);
        return end.listen();
    }
}
