package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.Replica;
import io.murmuration.testkit.jvm.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SpawnProtocol;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.artery.TestManagementCommands;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scala.concurrent.ExecutionContext;

/** Tests that a node stops whatever holds it up, and that the next one can take its ports and its data directory. */
@Timeout(180)
final class NodeStopTest {
    private final List<Integer> ports = FreePorts.take(2);

    private LocalNodes nodes;

    @BeforeEach
    void create(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    @Tag("extended")
    void stopsAlthoughAProxyNeverClosesItsSide() throws IOException {
        try (LingeringProxy proxy = startPeerBehindProxy()) {
            MurmurationNode node = start("n1,n2");
            add(node.start(nodes.counter("bank")));
            // In a shutdown, the inbound streams end before the outbound ones only by chance.
            var provider = ((ExtendedActorSystem) node.system().classicSystem()).provider();
            ((RemoteActorRefProvider) provider)
                    .transport()
                    .managementCommand(new TestManagementCommands.FailInboundStreamOnce(new IOException("Planned")));
            await().atMost(LONG).until(proxy::sawHalfClose);

            result(node.stop());

            assertThat(add(start("n1,n2").start(nodes.counter("bank")))).isEqualTo(2);
        }
    }

    @Test
    @Tag("slow")
    void stopsAlthoughItsPeersAndClientsNeitherReadNorClose() throws IOException {
        try (LingeringProxy proxy = startPeerBehindProxy()) {
            MurmurationNode node = start("n1,n2");
            add(node.start(nodes.counter("bank")));
            proxy.stopReading();
            var peer = node.system()
                    .classicSystem()
                    .actorSelection("pekko://murmuration@127.0.0.1:" + nodes.remotingPort("n2") + "/user/absent");
            for (int i = 0; i < 200; i++) {
                peer.tell(new byte[100_000], ActorRef.noSender());
            }
            try (Socket artery = connect(nodes.remotingPort("n1"));
                    Socket link = connect(ports.get(1));
                    Socket management = connect(nodes.managementPort())) {
                artery.getOutputStream().write('A');
                link.getOutputStream().write(0);
                String request = "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n";
                management.getOutputStream().write(request.repeat(500).getBytes(US_ASCII));
                await().atMost(LONG).until(() -> management.getInputStream().available() > 0);

                result(node.stop());

                assertThat(add(start("n1").start(nodes.counter("other")))).isEqualTo(1);
            }
        }
    }

    @Test
    @Tag("extended")
    void stopsAlthoughAFoldAndAnActorNeverReturn() {
        MurmurationNode node = start("n1");
        Replica<Long> bank = node.start(nodes.counter("bank"));
        add(bank);
        bank.ask(new LocalNodes.Hang(), LONG);
        node.system()
                .tell(new SpawnProtocol.Spawn<>(
                        Behaviors.setup(context -> nodes.block(Behaviors.empty())),
                        "blocked",
                        Props.empty(),
                        node.system().ignoreRef()));
        nodes.awaitBlocked(2);

        result(node.stop());

        assertThat(node.system().getWhenTerminated()).isCompleted();
        assertThat(add(start("n1").start(nodes.counter("other")))).isEqualTo(1);
    }

    @Test
    @Tag("extended")
    void stopCompletesOnlyAfterTheSystemReportsItsTermination() {
        MurmurationNode node = start("n1");
        CompletableFuture<Done> terminated = node.system().getWhenTerminated().toCompletableFuture();
        CompletableFuture<Boolean> terminatedAtStop = new CompletableFuture<>();
        // Scala runs the newest callback first, so this delays the typed system's future but not the classic system's.
        node.system()
                .whenTerminated()
                .onComplete(
                        done -> terminatedAtStop
                                .copy()
                                .completeOnTimeout(true, 1, SECONDS)
                                .join(),
                        ExecutionContext.fromExecutor(Runnable::run));

        result(node.stop().thenRun(() -> terminatedAtStop.complete(terminated.isDone())));

        assertThat(terminatedAtStop).isCompletedWithValue(true);
    }

    @Test
    @Tag("slow")
    void stopsAlthoughAShutdownTaskNeverReturns() {
        MurmurationNode node = start("n1");
        add(node.start(nodes.counter("bank")));
        CoordinatedShutdown.get(node.system())
                .addTask(
                        CoordinatedShutdown.PhaseServiceUnbind(),
                        "blocked",
                        () -> nodes.block(CompletableFuture.completedFuture(Done.done())));

        result(node.stop());

        assertThat(add(start("n1").start(nodes.counter("bank")))).isEqualTo(2);
    }

    private MurmurationNode start(String members) {
        return nodes.start(
                "n1",
                members,
                // The watchdog would end a hung connection, though only to a peer that groups have just used.
                "-Dmurmuration.reset-silent-connections=off",
                "-Dmurmuration.links.enabled=on",
                "-Dmurmuration.links.port=" + ports.get(1),
                "-Dpekko.remote.artery.advanced.test-mode=on",
                "-Dpekko.remote.artery.advanced.shutdown-flush-timeout=50ms",
                "-Dpekko.coordinated-shutdown.phases.service-stop.timeout=500ms",
                "-Dpekko.coordinated-shutdown.phases.actor-system-terminate.timeout=500ms");
    }

    private LingeringProxy startPeerBehindProxy() throws IOException {
        nodes.start("n2", "n1,n2", "--bind", "127.0.0.1:" + ports.get(0)).start(nodes.counter("bank"));
        return new LingeringProxy(nodes.remotingPort("n2"), ports.get(0));
    }

    private static Socket connect(int port) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), port);
    }
}
