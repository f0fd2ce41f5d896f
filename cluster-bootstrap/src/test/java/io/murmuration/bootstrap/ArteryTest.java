package io.murmuration.bootstrap;

import static io.murmuration.bootstrap.LocalNodes.LONG;
import static io.murmuration.bootstrap.LocalNodes.add;
import static io.murmuration.bootstrap.LocalNodes.result;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.Group;
import io.murmuration.Murmuration;
import io.murmuration.Replica;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.EventLoop;
import io.murmuration.machine.Command;
import io.murmuration.machine.StateMachine;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.Dropped;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.remote.artery.RemoteInstrument;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how two nodes use Artery, the default transport. */
@Timeout(120)
@Tag("extended")
final class ArteryTest {
    private static final AtomicInteger SENT_ON_LOOP = new AtomicInteger();
    private static final AtomicInteger RECEIVED_ON_LOOP = new AtomicInteger();

    private LocalNodes nodes;

    @SuppressWarnings("ArrayRecordComponent") // Encoded, never compared.
    record Put(byte[] bytes) implements Command<Long> {}

    @BeforeEach
    void create(@TempDir Path folder) {
        nodes = new LocalNodes(folder);
        SENT_ON_LOOP.set(0);
        RECEIVED_ON_LOOP.set(0);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    @Test
    void arteryRunsOnTheEventLoopsAndOutlastsAFoldThatBlocksThem() {
        List<MurmurationNode> both = start(
                "-Dmurmuration.loops.loops.parallelism-max=1",
                "-Dpekko.remote.artery.advanced.instruments.0=" + Threads.class.getName());
        Replica<Long> bank = start(both, nodes.counter("bank"));
        Replica<Long> hanging = start(both, nodes.counter("hanging"));
        add(hanging);
        IntStream.range(0, 100).forEach(i -> add(bank));
        assertThat(SENT_ON_LOOP).hasValueGreaterThan(100);
        assertThat(RECEIVED_ON_LOOP).hasValueGreaterThan(100);

        hanging.ask(new LocalNodes.Hang(), LONG);
        nodes.awaitBlocked(2);

        assertThat(add(bank)).isEqualTo(101);
        assertThat(add(start(both, nodes.counter("fresh")))).isEqualTo(1);
    }

    @Test
    void anApplicationsOwnSystemCanRunArteryOnTheEventLoops() {
        Config config = ConfigFactory.parseResources("loops-system.conf")
                .withValue(
                        "pekko.remote.artery.advanced.instruments",
                        ConfigValueFactory.fromIterable(List.of(Threads.class.getName())));
        Replica<Long> bank = Murmuration.get(nodes.startPlain("n1", config)).start(nodes.counter("bank"));
        Murmuration.get(nodes.startPlain("n2", config)).start(nodes.counter("bank"));

        IntStream.range(0, 100).forEach(i -> add(bank));

        assertThat(SENT_ON_LOOP).hasValueGreaterThan(100);
        assertThat(RECEIVED_ON_LOOP).hasValueGreaterThan(100);
    }

    @Test
    void largeCommandsOfSeveralGroupsApplyOnceAlthoughArteryDropsMessages() {
        List<MurmurationNode> both = start("-Dpekko.remote.artery.advanced.outbound-message-queue-size=8");
        StateMachine<Long> sizes = StateMachine.startingFrom(0L)
                .fold(Put.class, (sum, put) -> sum + put.bytes().length)
                .covering(Put.class);
        List<Replica<Long>> groups = IntStream.range(0, 10)
                .mapToObj(i -> start(both, Group.of("g" + i, sizes)))
                .toList();
        groups.forEach(group -> result(group.ask(new Put(new byte[0]), LONG)));
        CompletableFuture<Dropped> dropped = firstDrop(both);
        int bytes = 120 << 10;

        List<CompletionStage<Long>> asked = IntStream.range(0, 200)
                .mapToObj(i -> groups.get(i % 10).ask(new Put(new byte[bytes]), LONG))
                .toList();

        asked.forEach(LocalNodes::result);
        assertThat(groups.stream().map(group -> result(group.read(sum -> sum)))).containsOnly(20L * bytes);
        assertThat(result(dropped).reason()).contains("overflow of send queue");
    }

    private static CompletableFuture<Dropped> firstDrop(List<MurmurationNode> both) {
        CompletableFuture<Dropped> first = new CompletableFuture<>();
        Behavior<Dropped> listener = Behaviors.receiveMessage(dropped -> {
            first.complete(dropped);
            return Behaviors.same();
        });
        for (MurmurationNode node : both) {
            var drops = node.system().systemActorOf(listener, "drops", Props.empty());
            node.system().eventStream().tell(new EventStream.Subscribe<>(Dropped.class, drops));
        }
        return first;
    }

    private List<MurmurationNode> start(String... options) {
        return List.of(nodes.start("n1", "n1,n2", options), nodes.start("n2", "n1,n2", options));
    }

    private static Replica<Long> start(List<MurmurationNode> both, Group<Long> group) {
        return both.stream().map(node -> node.start(group)).toList().get(0);
    }

    /** Counts the messages between groups that Artery encodes and decodes on an event loop. */
    public static final class Threads extends RemoteInstrument {
        @Override
        public byte identifier() {
            return 9;
        }

        @Override
        public void remoteWriteMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

        @Override
        public void remoteReadMetadata(ActorRef recipient, Object message, ActorRef sender, ByteBuffer buffer) {}

        @Override
        public void remoteMessageSent(ActorRef recipient, Object message, ActorRef sender, int size, long time) {
            count(message, SENT_ON_LOOP);
        }

        @Override
        public void remoteMessageReceived(ActorRef recipient, Object message, ActorRef sender, int size, long time) {
            count(message, RECEIVED_ON_LOOP);
        }

        private static void count(Object message, AtomicInteger counter) {
            if (message instanceof Wire && EventLoop.current() != null) {
                counter.incrementAndGet();
            }
        }
    }
}
