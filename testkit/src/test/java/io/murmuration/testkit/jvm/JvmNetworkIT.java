package io.murmuration.testkit.jvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** Each test begins with a connection from a to b. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class JvmNetworkIT {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int LONG_MILLIS = 30_000;
    /** How long nothing must happen to count as silence. */
    private static final int SILENCE_MILLIS = 150;

    private static final String TIMEOUT = "SocketTimeoutException";
    private static final String REFUSED = "ConnectException";
    private static final String RESET = "SocketException";
    private static final String END = "-1";

    private final JvmCluster cluster = JvmCluster.create();
    private final JvmNode a = cluster.node("a", SocketMain.class);
    private final JvmNetwork network = cluster.network();
    private final JvmNode b = cluster.node("b", SocketMain.class);
    private String at;

    @BeforeEach
    void connect() {
        network.heal();
        List<JvmNode> stopped =
                Stream.of(a, b).filter(node -> !node.isRunning()).toList();
        stopped.forEach(JvmNode::begin);
        stopped.forEach(node -> node.awaitReady(LONG));
        at = ask(b, "listen 127.0.0.1:" + FreePorts.take(1).get(0));
        open();
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void withoutAFaultAPeersDeathClosesTheConnectionAndRefusesTheNext() {
        assertThat(call(a, "peer", 0)).isEqualTo(at);
        passes(a, b);
        passes(b, a);

        b.kill();

        assertThat(call(a, "receive", LONG_MILLIS)).isEqualTo(END);
        assertThat(call(a, "connect", LONG_MILLIS)).isEqualTo(REFUSED);
    }

    @Test
    void aPartitionHoldsDataAndAttemptsUntilItHeals() {
        network.partition(List.of("a"));
        ok(a, "send", 1);
        ok(b, "send", 2);
        ok(a, "finish", 0);
        CompletableFuture<String> blocking = a.ask("dial " + at + " 1");
        CompletableFuture<String> async = a.ask("dial-async " + at);

        assertSilent(a);
        assertSilent(b);
        assertThat(call(a, "connect", SILENCE_MILLIS)).isEqualTo(TIMEOUT);
        assertThat(List.of(blocking, async)).noneMatch(CompletableFuture::isDone);

        network.heal("b");
        assertThat(call(b, "receive", LONG_MILLIS)).isEqualTo("1");
        assertThat(call(b, "receive", LONG_MILLIS)).isEqualTo(END);
        assertThat(call(a, "receive", LONG_MILLIS)).isEqualTo("2");
        passes(b, a);
        assertThat(blocking).succeedsWithin(LONG).isEqualTo("ok");
        assertThat(async).succeedsWithin(LONG).isEqualTo("ok");
    }

    @Test
    void aPartitionHidesTheDeathOfTheServer() {
        network.isolate("b");
        b.kill();
        CompletableFuture<String> attempt = a.ask("dial " + at + " 1");
        ok(a, "send", 1);

        assertSilent(a);
        assertThat(call(a, "connect", SILENCE_MILLIS)).isEqualTo(TIMEOUT);
        assertThat(attempt).isNotDone();

        network.heal();
        assertThat(call(a, "receive", LONG_MILLIS)).isIn(END, RESET);
        assertThat(attempt).succeedsWithin(LONG).isEqualTo(REFUSED);
    }

    @Test
    void aPartitionHidesTheDeathOfTheClientAndSurvivesRestarts() {
        network.isolate("a");
        ok(a, "send", 1);
        a.kill();

        assertSilent(b);
        assertThat(call(a.start(), "connect", SILENCE_MILLIS)).isEqualTo(TIMEOUT);

        network.heal("a");
        assertThat(call(b, "receive", LONG_MILLIS)).isEqualTo("1");
        assertThat(call(b, "receive", LONG_MILLIS)).isEqualTo(END);
    }

    @Test
    void aBlockHoldsOneDirectionWhoeverConnected() {
        network.block("a", "b");
        ok(a, "send", 1);
        assertSilent(b);
        passes(b, a);
        // Another port, because the relay may still complete this attempt just after the healing.
        String other = ask(b, "listen 127.0.0.1:" + FreePorts.take(1).get(0));
        assertThat(ask(a, "connect " + other + " " + SILENCE_MILLIS)).isEqualTo(TIMEOUT);
        network.heal();
        assertThat(call(b, "receive", LONG_MILLIS)).isEqualTo("1");

        network.block("b", "a");
        open();
        passes(a, b);
        ok(b, "abort", 0);
        assertSilent(a);
        network.heal();
        assertThat(call(a, "receive", LONG_MILLIS)).isEqualTo(RESET);
    }

    @Test
    void aBlockedSenderStallsAndLosesNothing() {
        int blocks = 1_000;
        network.block("a", "b");
        long before = Long.parseLong(call(a, "flooded", 0));
        CompletableFuture<String> flood = a.ask("flood " + at + " " + blocks);
        CompletableFuture<String> drain = b.ask("drain " + at + " " + blocks);

        await().during(Duration.ofMillis(400))
                .atMost(LONG)
                .until(() -> Long.parseLong(call(a, "flooded", 0)) - before, sent -> sent > 0 && sent < blocks / 2);

        network.heal();
        assertThat(flood).succeedsWithin(LONG).isEqualTo("ok");
        assertThat(drain).succeedsWithin(LONG).isEqualTo("ok");
    }

    @Test
    void aDelayPostponesOneDirectionWithoutStallingTheSender() {
        network.delay("a", "b", Duration.ofHours(1));
        ok(a, "flood", 240);
        passes(b, a);
        assertSilent(b);

        Duration delay = Duration.ofMillis(200);
        network.delay(delay);
        ok(b, "drain", 240);
        long start = System.nanoTime();
        passes(a, b);
        passes(b, a);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(delay.multipliedBy(2));
    }

    @Test
    void aThrottledDirectionDeliversEverythingAtItsRateUntilItIsHealed() {
        network.throttle("a", "b", 256 << 10);
        long start = System.nanoTime();
        ok(a, "flood", 2);
        ok(b, "drain", 2);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(490));

        network.throttle("a", "b", 1);
        ok(a, "flood", 2);
        passes(b, a);
        network.heal();
        ok(b, "drain", 2);
    }

    @Test
    void aPausedNodeObeysWhatChangedMeanwhile() {
        a.pause();
        CompletableFuture<String> sent = a.ask("send " + at + " 1");
        JvmNetwork.in(cluster.log("network")).isolate("a");
        a.resume();

        assertThat(sent).succeedsWithin(LONG).isEqualTo("ok");
        assertSilent(b);
    }

    @Test
    void faultsSpareThisProcessDatagramsAndExemptPorts() throws IOException {
        network.isolate("b");
        network.exempt(SocketMain.address(at).getPort());
        passes(a, b);
        open();
        passes(b, a);

        at = ask(b, "listen 0.0.0.0:0").replace("0.0.0.0", "127.0.0.1");
        assertThat(call(a, "connect", SILENCE_MILLIS)).isEqualTo(TIMEOUT);
        ok(b, "connect", LONG_MILLIS);
        try (Socket own = new Socket();
                DatagramSocket udp = new DatagramSocket(SocketMain.address(at))) {
            own.connect(SocketMain.address(at), LONG_MILLIS);
            ok(a, "datagram", 0);
            udp.setSoTimeout(LONG_MILLIS);
            udp.receive(new DatagramPacket(new byte[1], 1));
        }
    }

    @Test
    void aDeadNodesPortIsNotCutOffOnceAnotherProgramHasIt() throws IOException {
        at = ask(b, "listen 127.0.0.1:" + FreePorts.take(1).get(0));
        b.kill();
        network.isolate("b");

        try (ServerSocket other = new ServerSocket()) {
            other.bind(SocketMain.address(at));
            ok(a, "connect", LONG_MILLIS);
            ok(a, "send", 7);
            try (Socket accepted = other.accept()) {
                accepted.setSoTimeout(LONG_MILLIS);
                assertThat(accepted.getInputStream().read()).isEqualTo(7);
            }
        }
    }

    @Test
    void finishedAndAbandonedConnectionsLeaveNoDescriptors() {
        int count = Integer.getInteger("reconnects", 300);
        long own = SocketMain.descriptors();
        long inChild = descriptors(a);

        CompletableFuture<String> answered = b.ask("answer " + at + " " + count);
        assertThat(a.ask("dial " + at + " " + count))
                .succeedsWithin(Duration.ofMinutes(2))
                .isEqualTo("ok");
        assertThat(answered).succeedsWithin(LONG).isEqualTo("ok");
        network.isolate("b");
        for (int i = 0; i < 30; i++) {
            assertThat(call(a, "connect", 10)).isEqualTo(TIMEOUT);
        }

        await().atMost(LONG).until(SocketMain::descriptors, open -> open < own + 10);
        await().atMost(LONG).until(() -> descriptors(a), open -> open < inChild + 10);
    }

    @Test
    void theNetworkMustBeRequestedBeforeANodeStarts() {
        assertThat(cluster.network()).isSameAs(network);
        try (JvmCluster direct = JvmCluster.create()) {
            direct.node("n1", EchoMain.class).begin();

            assertThatThrownBy(direct::network)
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("Call network() before the first node starts");
        }
    }

    private void open() {
        ok(a, "connect", LONG_MILLIS);
        ok(b, "accept", 0);
    }

    private void passes(JvmNode from, JvmNode to) {
        ok(from, "send", 42);
        assertThat(call(to, "receive", LONG_MILLIS)).isEqualTo("42");
    }

    private void assertSilent(JvmNode node) {
        assertThat(call(node, "receive", SILENCE_MILLIS)).isEqualTo(TIMEOUT);
    }

    private void ok(JvmNode node, String verb, int number) {
        assertThat(call(node, verb, number)).as(verb + " on " + node.name()).isEqualTo("ok");
    }

    private String call(JvmNode node, String verb, int number) {
        return ask(node, verb + " " + at + " " + number);
    }

    private static String ask(JvmNode node, String request) {
        return node.ask(request).orTimeout(1, TimeUnit.MINUTES).join();
    }

    private long descriptors(JvmNode node) {
        return Long.parseLong(call(node, "descriptors", 0));
    }
}
