package io.murmuration.actor.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.actor.Wire;
import io.murmuration.actor.codec.CodecUserTest;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.format.WireSamples;
import io.murmuration.actor.transport.GroupEndpoints;
import io.murmuration.actor.transport.Links;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.core.model.NodeRpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests two ActorSystems that communicate through Artery, and through links where possible. */
@Timeout(120)
class LinkActorTest {
    private static final Config DEFAULTS = ConfigFactory.load();
    private static final String BESIDE = "beside";
    private static final String ARTERY = "artery";
    private static final String SLOW = "# begins when its loop has gone on with another thread";

    private final List<End> ends = new ArrayList<>();

    @AfterEach
    void stop() {
        ends.forEach(End::stop);
    }

    @Test
    void nodesConnectWhenTheySpeakWhoeverBegins() throws Exception {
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
        assertThat(n3.heard.poll(10, TimeUnit.SECONDS)).isEqualTo(BESIDE + " at once");
    }

    /** As on a busy machine, where a new process spends a while loading classes. */
    @Test
    void aNodeThatIsSlowToBeginConnectsAllTheSame() throws Exception {
        End n1 = end("", 0);
        End n2 = end(SLOW, 0);
        n1.knows("n2", n2);

        n1.sayUntilHeard("n2", n2, BESIDE);
    }

    @Test
    void whatCannotGoBesideGoesThroughArtery() throws Exception {
        End n1 = end("", 0);
        End n2 = end("murmuration.links.enabled = off", 0);
        n1.knows("n2", n2);
        n2.knows("n1", n1);
        n1.sayUntilHeard("n2", n2, ARTERY);
        n2.sayUntilHeard("n1", n1, ARTERY);
        for (int i = 0; i < 20; i++) {
            n1.say("n2", "more");
            assertThat(n2.heard.poll(10, TimeUnit.SECONDS)).isEqualTo(ARTERY + " more");
        }
        assertThat(n1.links.other(n2.address).linked()).isFalse();
    }

    @Test
    void aNodeThatWasStartedAnewAtItsPlaceIsConnectedWithAgain() throws Exception {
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
    void whoeverIsSpokenToKnowsWhereTheSpeakerIs() throws Exception {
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
    void whatANodeSaysOfItselfCountsWhereTheClusterDoesNotReachIt() {
        NodeDirectory addresses = end("", 0).addresses;
        Address first = new Address("pekko", "murmuration", "127.0.0.1", 1);
        Address second = new Address("pekko", "murmuration", "127.0.0.1", 2);
        addresses.isAt("n9", first, true);
        addresses.told("n9", "127.0.0.1:3");
        assertThat(addresses.whereIs("n9")).contains("127.0.0.1:1");

        addresses.isAt("n9", first, false);
        assertThat(addresses.whereIs("n9")).contains("127.0.0.1:3");

        addresses.isAt("n9", second, true);
        addresses.isAt("n9", second, false);
        assertThat(addresses.whereIs("n9")).contains("127.0.0.1:2");
    }

    @Test
    void noneIsMadeWhereArteryIsEncryptedOrUsesUdp() {
        assertThat(LinkActor.wanted(DEFAULTS)).isTrue();
        for (String otherwise : List.of("tls-tcp", "aeron-udp")) {
            assertThat(LinkActor.wanted(ConfigFactory.parseString("pekko.remote.artery.transport = " + otherwise)
                            .withFallback(DEFAULTS)))
                    .isFalse();
        }
    }

    private End end(String config, int port) {
        String name = "n" + (ends.size() + 1);
        End end = new End(
                name,
                "pekko.actor.provider = cluster\n" + "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = "
                        + port + " }\n" + config);
        ends.add(end);
        return end;
    }

    /** A proxy for a node's Artery port. */
    private static final class Passage implements AutoCloseable {
        private final ExecutorService threads = Executors.newCachedThreadPool();
        private final ServerSocket entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        private final List<Socket> sockets = new CopyOnWriteArrayList<>();
        private final AtomicInteger lives = new AtomicInteger();
        private final int exit;

        Passage() throws IOException {
            try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                exit = free.getLocalPort();
            }
            var unused = threads.submit(this::take);
        }

        private boolean take() throws IOException {
            while (!entrance.isClosed()) {
                Socket in = entrance.accept();
                Socket out = new Socket(InetAddress.getLoopbackAddress(), exit);
                sockets.addAll(List.of(in, out));
                int life = lives.get();
                var unusedThere = threads.submit(() -> pass(in, out, life));
                var unusedBack = threads.submit(() -> pass(out, in, life));
            }
            return true;
        }

        private boolean pass(Socket from, Socket to, int life) throws IOException {
            byte[] buffer = new byte[8_192];
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                if (life == lives.get()) {
                    to.getOutputStream().write(buffer, 0, read);
                }
            }
            if (life == lives.get()) {
                to.close();
            }
            return true;
        }

        int port() {
            return entrance.getLocalPort();
        }

        String config() {
            return "pekko.remote.artery.bind { hostname = \"127.0.0.1\", port = " + exit + " }";
        }

        /** Drops all further data on the existing connections. */
        void forget() {
            lives.incrementAndGet();
        }

        @Override
        public void close() throws IOException {
            entrance.close();
            for (Socket socket : sockets) {
                socket.close();
            }
            threads.shutdownNow();
        }
    }

    private static final class End {
        final Links links = new Links();
        final BlockingQueue<String> heard = new LinkedBlockingQueue<>();
        final ActorSystem<Void> system;
        final NodeDirectory addresses;
        final Address artery;
        final String address;
        final OutboundRoutes routes;

        End(String name, String config) {
            system = CodecUserTest.system(config);
            artery = ((ExtendedActorSystem) system.classicSystem()).provider().getDefaultAddress();
            address = artery.getHost().get() + ":" + artery.getPort().get();
            addresses = new NodeDirectory(system, links);
            ActorRef<Object> nobody = system.ignoreRef();
            routes = addresses.of("bank", nobody, system.ignoreRef(), system.ignoreRef());
            ActorRef<Void> unused = system.systemActorOf(
                    Behaviors.setup(context -> {
                        GroupEndpoints endpoints = new GroupEndpoints(context);
                        endpoints.add("bank");
                        endpoints.leadsTo("bank/" + GroupEndpoints.LOG, context.spawn(ear(ARTERY), ARTERY));
                        links.leadsTo("bank/" + GroupEndpoints.LOG, context.spawn(ear(BESIDE), BESIDE));
                        Behavior<Object> actor = LinkActor.create(links, name, addresses::links, addresses::told);
                        context.spawn(
                                config.contains(SLOW) ? late(actor) : actor,
                                LinkActor.NAME,
                                DispatcherSelector.fromConfig("murmuration.loops"));
                        return Behaviors.empty();
                    }),
                    "murmuration",
                    Props.empty());
        }

        private static Behavior<Object> late(Behavior<Object> actor) {
            return Behaviors.setup(context -> {
                await().pollInSameThread().until(() -> EventLoop.current() == null);
                return actor;
            });
        }

        private Behavior<Wire> ear(String way) {
            return Behaviors.receiveMessage(wire -> {
                heard.add(way + " " + ((NodeRpc.Left) wire.body()).name());
                return Behaviors.same();
            });
        }

        void knows(String name, End other) {
            addresses.isAt(name, other.artery, true);
        }

        void say(String name, String what) {
            routes.log(name).tell(new Wire(null, WireSamples.N1, new NodeRpc.Left(what)));
        }

        void sayUntilHeard(String name, End other, String way) {
            await().atMost(Duration.ofSeconds(60)).until(() -> {
                say(name, "hello");
                return (way + " hello").equals(other.heard.poll(100, TimeUnit.MILLISECONDS));
            });
            await().until(() -> other.heard.poll(100, TimeUnit.MILLISECONDS) == null);
        }

        void stop() {
            ActorTestKit.shutdown(system);
        }
    }
}
