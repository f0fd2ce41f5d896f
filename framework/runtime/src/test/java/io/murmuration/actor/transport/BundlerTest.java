package io.murmuration.actor.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.actor.format.WireSerializer;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Rpc;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends from real event loops. Messages are numbered in the order in which they are sent. */
final class BundlerTest {
    private static final Peer PEER = new Peer("n".repeat(64), new UUID(1, 2));
    private static final NodeRpc.LinkAt AT = new NodeRpc.LinkAt("n2:1", 0);
    private static final Wire CURRENT = new Wire(Bundler.READS_BUNDLES, PEER, AT);
    private static final Wire OLDER = new Wire(null, PEER, AT);

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
    private final AtomicLong numbers = new AtomicLong();
    private final BlockingQueue<Wire> frames = new LinkedBlockingQueue<>();
    private final Bundler bundler = new Bundler(PEER, frames::add, clock::get);
    private final List<EventLoop> loops = new ArrayList<>();
    private EventLoop loop;

    @BeforeEach
    void start() throws IOException {
        loop = newLoop();
    }

    @AfterEach
    void stop() {
        loops.forEach(EventLoop::end);
    }

    @Test
    void theMessagesOfOneTurnShareAFrame() {
        bundler.announced(CURRENT);

        assertThat(turn(1, 2, 2, 3)).containsExactly("[1, 2, 3, 4]");
        assertThat(turn(1, 2)).containsExactly("[5, 6]");
    }

    @Test
    void theMessagesOfASingleGroupTravelAlone() {
        bundler.announced(CURRENT);
        turn(1);

        assertThat(turn(1, 1, 2, 1)).containsExactly("2", "3", "[4, 5]");
    }

    @Test
    void peerGetsNoBundleUntilItAnnouncesSupport() {
        assertThat(turn(1, 2)).containsExactly("1", "2");

        bundler.announced(OLDER);

        assertThat(turn(1, 2)).containsExactly("3", "4");
    }

    @Test
    void anOlderProcessAtTheSameAddressGetsNoBundle() {
        bundler.announced(CURRENT);
        bundler.announced(OLDER);

        assertThat(turn(1, 2)).containsExactly("1", "2");
    }

    @Test
    void anAnnouncementExpires() {
        bundler.announced(CURRENT);
        clock.addAndGet(Bundler.VALID_NANOS - 1);
        assertThat(turn(1, 2)).containsExactly("[1, 2]");

        clock.incrementAndGet();

        assertThat(turn(1, 2)).containsExactly("3", "4");
    }

    @Test
    void aMessageThatIsTooLargeForABundleKeepsItsPlace() {
        bundler.announced(CURRENT);

        List<Wire> sent = framesOf(() -> {
            send(1, 0);
            send(2, 0);
            send(1, 128 << 10);
            send(1, 0);
        });

        assertThat(sent).map(BundlerTest::describe).containsExactly("[1, 2]", "3", "4");
    }

    @Test
    void bundlesOfAnySizesStayWithinTheLimitAndInOrder() {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        bundler.announced(CURRENT);

        List<Wire> sent = framesOf(() -> IntStream.range(0, 3_000)
                .forEach(i -> send(i % 7, i < 2_000 ? 0 : random.nextInt(1 << random.nextInt(18)))));

        assertThat(sent.stream().filter(wire -> wire.body() instanceof NodeRpc.Bundle))
                .as("seed " + seed)
                .hasSizeBetween(10, 500)
                .allMatch(bundle -> WireSerializer.size(bundle) < Bundler.BYTES_MAX + 100);
        assertThat(sent.stream().flatMap(wire -> numbersOf(wire).stream()).toList())
                .as("seed " + seed)
                .isEqualTo(LongStream.rangeClosed(1, 3_000).boxed().toList());
    }

    @Test
    void noOtherThreadWaitsForABusyLoopOrOvertakesIt() throws Exception {
        bundler.announced(CURRENT);
        EventLoop other = newLoop();

        List<Wire> sent = framesOf(() -> {
            send(1, 0);
            CompletableFuture.runAsync(() -> send(2, 0), task -> new Thread(task).start())
                    .join();
            send(1, 0);
            other.execute(() -> send(2, 0));
            await().atMost(Duration.ofSeconds(30)).until(() -> frames.size() == 3);
        });

        assertThat(sent).map(BundlerTest::describe).containsExactly("[1]", "2", "[3, 4]");
    }

    private EventLoop newLoop() throws IOException {
        EventLoop created = new EventLoop(Thread::new);
        loops.add(created);
        created.start();
        return created;
    }

    /** Sends one message for each of these groups in one turn, and describes the frames. */
    private List<String> turn(int... groups) {
        return framesOf(() -> IntStream.of(groups).forEach(group -> send(group, 0))).stream()
                .map(BundlerTest::describe)
                .toList();
    }

    /** Returns the frames that have left when the loop runs the steps of Artery that follow the task. */
    private List<Wire> framesOf(Runnable task) {
        CompletableFuture<List<Wire>> sent = CompletableFuture.runAsync(task, loop)
                .thenApplyAsync(
                        done -> {
                            List<Wire> all = new ArrayList<>();
                            frames.drainTo(all);
                            return all;
                        },
                        loop::executeRemoting);
        return sent.join();
    }

    private void send(int group, int bytes) {
        long number = numbers.incrementAndGet();
        ClientRpc.Proposal proposal = new ClientRpc.Proposal(1, new Encoded(1, "c", new byte[bytes]));
        Rpc body = new ClientRpc.Propose(PEER.incarnation(), number, 1, 1, List.of(proposal));
        bundler.send("g".repeat(63) + group + "/log", new Wire(new UUID(7, group), PEER, body), frames::add);
    }

    private static String describe(Wire wire) {
        return String.valueOf(wire.body() instanceof ClientRpc.Propose alone ? alone.batch() : numbersOf(wire));
    }

    private static List<Long> numbersOf(Wire wire) {
        Stream<Rpc> bodies = wire.body() instanceof NodeRpc.Bundle bundle
                ? bundle.parts().stream().map(NodeRpc.Part::body)
                : Stream.of(wire.body());
        return bodies.map(body -> ((ClientRpc.Propose) body).batch()).toList();
    }
}
