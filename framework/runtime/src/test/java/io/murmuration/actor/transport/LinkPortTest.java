package io.murmuration.actor.transport;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.format.BinaryOutput;
import io.murmuration.actor.format.WireSamples;
import io.murmuration.core.model.NodeRpc;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests both ends of a link in one process, over real sockets. */
@Timeout(180)
@Tag("extended")
class LinkPortTest {
    private static final String A = "127.0.0.1:1111";
    private static final String B = "127.0.0.1:2222";
    private static final String PATH = "bank/log";

    private final ActorTestKit kit = ActorTestKit.create();
    private final TestProbe<Wire> atA = kit.createTestProbe(Wire.class);
    private final TestProbe<Wire> atB = kit.createTestProbe(Wire.class);
    private End a;
    private End b;

    @BeforeEach
    void start() throws Exception {
        a = new End(A);
        b = new End(B);
        a.links.leadsTo(PATH, atA.getRef());
        b.links.leadsTo(PATH, atB.getRef());
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        kit.shutdownTestKit();
    }

    @Test
    void messagesArriveInOrderInBothDirections() {
        assertThat(a.send(B, wire("nobody there yet"))).isFalse();
        connect();
        for (int i = 0; i < 1_000; i++) {
            assertThat(a.send(B, wire("to b " + i))).isTrue();
            assertThat(b.send(A, wire("to a " + i))).isTrue();
        }
        for (int i = 0; i < 1_000; i++) {
            assertThat(atB.receiveMessage()).isEqualTo(wire("to b " + i));
            assertThat(atA.receiveMessage()).isEqualTo(wire("to a " + i));
        }
    }

    @Test
    void messagesSentInOneEventLoopTurnArriveInOrder() {
        connect();
        for (int turn = 0; turn < 100; turn++) {
            int first = 10 * turn;
            a.loop.execute(() -> {
                for (int i = first; i < first + 10; i++) {
                    assertThat(a.send(B, wire("to b " + i))).isTrue();
                }
            });
        }
        for (int i = 0; i < 1_000; i++) {
            assertThat(atB.receiveMessage()).isEqualTo(wire("to b " + i));
        }
    }

    @Test
    void singleMessageOfABusyEventLoopIsFlushed() {
        connect();
        CompletableFuture<Void> arrived = new CompletableFuture<>();

        a.loop.execute(new Runnable() {
            private boolean sent;

            @Override
            public void run() {
                sent = sent || (a.loop.isBehind() && a.send(B, wire("alone")));
                if (!arrived.isDone()) {
                    a.loop.execute(this);
                }
            }
        });

        try {
            assertThat(atB.receiveMessage()).isEqualTo(wire("alone"));
        } finally {
            arrived.complete(null);
        }
    }

    /** A fold may be slow, and other groups' heartbeats use the same connection. */
    @Test
    void unflushedMessagesOfABlockedLoopDoNotDelayOtherLoops() throws Exception {
        connect();
        EventLoop busy = loop("busy");
        EventLoop other = loop("other");
        CompletableFuture<Void> sent = new CompletableFuture<>();
        CompletableFuture<Void> go = new CompletableFuture<>();
        busy.execute(() -> {
            a.send(B, wire("at once"));
            a.send(B, wire("at the end of the turn"));
            sent.complete(null);
            go.join();
        });
        sent.get(30, SECONDS);

        other.execute(() -> {
            a.send(B, wire("of the other loop"));
            a.send(B, wire("at the end of its turn"));
        });

        for (String name :
                List.of("at once", "at the end of the turn", "of the other loop", "at the end of its turn")) {
            assertThat(atB.receiveMessage()).isEqualTo(wire(name));
        }
        go.complete(null);
        busy.end();
        other.end();
    }

    @Test
    void messagesOfAllKindsAndSizesArrive() {
        connect();
        List<Wire> sent = WireSamples.wires().values().stream().collect(Collectors.toList());
        for (int bytes : new int[] {1, 100, 65_536, 131_072, 1 << 20, 4 << 20}) {
            sent.add(wire("x".repeat(bytes)));
        }
        sent.forEach(wire -> assertThat(a.send(B, wire)).isTrue());
        sent.forEach(
                wire -> assertThat(atB.receiveMessage(Duration.ofSeconds(10))).isEqualTo(wire));
    }

    @Test
    void messagesForUnknownRecipientsAreDroppedAndOthersArrive() {
        connect();
        Links.Other other = a.links.other(B);
        assertThat(a.links.send(other, Link.path("bank/machine"), wire("for nobody")))
                .isTrue();
        b.links.leadsTo(PATH, null);
        a.send(B, wire("for nobody any more"));
        a.send(B, wire("to be known when the last was lost"));
        b.links.leadsTo("known", atB.getRef());
        a.links.send(other, Link.path("known"), wire("arrives"));
        assertThat(atB.receiveMessage()).isEqualTo(wire("arrives"));
        atB.expectNoMessage(Duration.ofMillis(50));
    }

    @Test
    void aMessageThatIsTooLongHarmsNoOther() {
        connect();
        assertThat(a.send(B, wire("x".repeat(Link.FRAME_MAX)))).isTrue();
        a.send(B, wire("next"));
        assertThat(atB.receiveMessage()).isEqualTo(wire("next"));
    }

    @Test
    void stalledReceiverDoesNotBlockTheSenderAndGetsBufferedMessagesLater() throws Exception {
        connect();
        CountDownLatch go = new CountDownLatch(1);
        CompletableFuture<Void> blocked = new CompletableFuture<>();
        b.loop.execute(() -> {
            blocked.complete(null);
            try {
                go.await();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        blocked.get(30, SECONDS);
        String mebibyte = "x".repeat(1 << 20);
        // More than the kernel and the buffer keep.
        for (int i = 0; i < 64; i++) {
            assertThat(a.send(B, wire(i + mebibyte))).isTrue();
        }
        go.countDown();
        assertThat(atB.receiveMessage()).isEqualTo(wire(0 + mebibyte));
        // Some of them are lost, and so is what follows until the buffer has drained.
        await().atMost(30, SECONDS).until(() -> {
            a.send(B, wire("later"));
            return atB.receiveMessage().equals(wire("later"));
        });
    }

    @Test
    void connectionWithoutTheTokenIsRejected() throws Exception {
        a.port.dial(B, b.at(), UUID.randomUUID());
        try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), b.at().getPort())) {
            stranger.getOutputStream().write(frame(new byte[50]));
            assertThat(closed(stranger)).isTrue();
        }
        try (Socket babbler = new Socket(InetAddress.getLoopbackAddress(), b.at().getPort())) {
            babbler.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertThat(closed(babbler)).isTrue();
        }
        try (Socket mute = new Socket(InetAddress.getLoopbackAddress(), b.at().getPort())) {
            assertThat(closed(mute)).isTrue();
        }
        assertThat(b.send(A, wire("to nobody"))).isFalse();
        connect();
    }

    @Test
    void idleConnectionsTakeNoDirectMemoryAndKeepNoPeerOut() throws Exception {
        BufferPoolMXBean direct = ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .findFirst()
                .orElseThrow();
        long before = direct.getTotalCapacity();
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 3 * LinkPort.HANDSHAKES_MAX; i++) {
                idle.add(new Socket(InetAddress.getLoopbackAddress(), b.at().getPort()));
            }

            try (Socket peer = new Socket(InetAddress.getLoopbackAddress(), b.at().getPort())) {
                peer.getOutputStream().write(frame(new LinkGreeting(b.links.token, A).encode()));

                assertThat(closed(peer)).as("closed instead of greeted").isFalse();
            }
            assertThat(closed(idle.get(0))).isTrue();
            assertThat(direct.getTotalCapacity() - before).isLessThan(4 << 20);
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }

    @Test
    void linkIsClosedWhenThePeerStopsResponding() throws Exception {
        // It completes the handshake and then falls silent.
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            UUID token = UUID.randomUUID();
            a.port.dial(B, new InetSocketAddress(InetAddress.getLoopbackAddress(), silent.getLocalPort()), token);
            try (Socket taken = silent.accept()) {
                InputStream in = taken.getInputStream();
                int length = ByteBuffer.wrap(in.readNBytes(Integer.BYTES)).getInt();
                ByteBuffer greeting = ByteBuffer.wrap(in.readNBytes(length));
                ByteBuffer answer = ByteBuffer.allocate(200);
                BinaryOutput out = BinaryOutput.into(answer);
                out.fixed(greeting.getLong());
                out.uuid(token);
                out.text(B);
                byte[] bytes = new byte[answer.position()];
                answer.flip().get(bytes);
                taken.getOutputStream().write(frame(bytes));
                await().atMost(Duration.ofSeconds(30))
                        .until(() -> a.links.other(B).linked());
                // No reply is due, so silence is not a failure.
                atA.expectNoMessage(Duration.ofSeconds(4));
                assertThat(a.send(B, wire("are you there?"))).isTrue();
                await().atMost(10, SECONDS).until(() -> !a.links.other(B).linked());
                assertThat(a.send(B, wire("goes through Artery"))).isFalse();
            }
        }
    }

    @Test
    void linkToAHealthyPeerThatSendsNothingStaysOpen() {
        connect();
        a.send(B, wire("one way"));
        assertThat(atB.receiveMessage()).isEqualTo(wire("one way"));
        atB.expectNoMessage(Duration.ofSeconds(6));
        assertThat(a.send(B, wire("again"))).isTrue();
        assertThat(atB.receiveMessage()).isEqualTo(wire("again"));
    }

    @Test
    void reconnectsToARestartedPeer() throws Exception {
        connect();
        b.close();
        await().atMost(10, SECONDS).until(() -> !a.links.other(B).linked());
        b = new End(B);
        b.links.leadsTo(PATH, atB.getRef());
        connect();
        a.send(B, wire("to its next life"));
        assertThat(atB.receiveMessage()).isEqualTo(wire("to its next life"));
    }

    /**
     * As when the process is out of file descriptors: the connection waits in the backlog, and the socket stays ready.
     */
    @Test
    void failedAcceptIsRetriedLaterWithoutSpinning() throws Exception {
        AtomicBoolean full = new AtomicBoolean(true);
        AtomicInteger tries = new AtomicInteger();
        b.close();
        b = new End(B, server -> {
            tries.incrementAndGet();
            if (full.get()) {
                throw new IOException("Too many open files");
            }
            return server.accept();
        });
        a.port.dial(B, b.at(), b.links.token);
        await().atMost(10, SECONDS).until(() -> tries.get() > 0);

        // The loop polls its sockets after each of these.
        for (int i = 0; i < 1_000; i++) {
            CompletableFuture.runAsync(() -> {}, b.loop).get(30, SECONDS);
        }
        assertThat(tries).hasValueLessThan(100);

        full.set(false);
        connect();
    }

    @Test
    void aSecondConnectionTakesThePlaceOfTheFirst() {
        connect();
        // As if a had forgotten the first.
        a.loop.execute(() -> a.links.closed(a.links.other(B).link()));
        await().atMost(Duration.ofSeconds(30)).until(() -> !a.links.other(B).linked());
        connect();
        List<String> names = IntStream.range(0, 100).mapToObj(i -> "after " + i).toList();
        names.forEach(name -> b.send(A, wire(name)));
        names.forEach(name -> assertThat(atA.receiveMessage()).isEqualTo(wire(name)));
    }

    private void connect() {
        await().atMost(30, SECONDS).until(() -> {
            // Reconnects each time, because a connection that stays unanswered is abandoned.
            a.port.dial(B, b.at(), b.links.token);
            return a.links.other(B).linked() && b.links.other(A).linked();
        });
    }

    private static EventLoop loop(String name) throws IOException {
        EventLoop loop = new EventLoop(task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        loop.start();
        return loop;
    }

    private static Wire wire(String name) {
        return new Wire(null, WireSamples.N1, new NodeRpc.Left(name));
    }

    private static byte[] frame(byte[] bytes) {
        return ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    private static boolean closed(Socket socket) throws IOException {
        socket.setSoTimeout(20_000);
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException reset) {
            return true;
        }
    }

    /** One node's end of the link. */
    private static final class End {
        final Links links = new Links();
        final EventLoop loop;
        final LinkPort port;

        End(String address) throws Exception {
            this(address, ServerSocketChannel::accept);
        }

        End(String address, LinkPort.Acceptor acceptor) throws Exception {
            loop = loop(address);
            CompletableFuture<LinkPort> made = new CompletableFuture<>();
            loop.execute(() -> {
                try {
                    made.complete(new LinkPort(
                            links,
                            address,
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            loop,
                            acceptor));
                } catch (IOException e) {
                    made.completeExceptionally(e);
                }
            });
            port = made.get(30, SECONDS);
        }

        boolean send(String address, Wire wire) {
            return links.send(links.other(address), Link.path(PATH), wire);
        }

        InetSocketAddress at() {
            try {
                return new InetSocketAddress(InetAddress.getLoopbackAddress(), port.port());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void close() {
            port.close();
            loop.end();
        }
    }
}
