package io.murmuration.actor.gateway;

import io.murmuration.GroupSettings;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineActivity;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.dispatch.CompletionDispatcher;
import io.murmuration.actor.memory.NodeMemory;
import io.murmuration.actor.metrics.GroupRecorder;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Outcome;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.Peer;
import io.murmuration.machine.Command;
import io.murmuration.machine.Query;
import io.murmuration.machine.StateMachine;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;

/** The Gateway of n1, with probes for the Logs of n1, n2 and n3 and for n1's Election and Machine. */
public final class GatewayFixture {
    public sealed interface Change extends Command<Long> permits Add, Put, Step {}

    public record Add(long amount) implements Change {}

    record Put(String text) implements Change {}

    /** Each constant has its own class. */
    enum Step implements Change {
        UP {
            @Override
            long from(long sum) {
                return sum + 1;
            }
        },
        DOWN {
            @Override
            long from(long sum) {
                return sum - 1;
            }
        };

        abstract long from(long sum);
    }

    public sealed interface Asked extends Query<Long> permits Sum, Over {}

    public record Sum(long plus) implements Asked {}

    /** Fails in any state. */
    record Over(String what) implements Asked {}

    /** A query without a handler. */
    record Odd() implements Query<Long> {}

    /** A command without a fold. */
    public record Strange() implements Command<Long> {}

    public static final StateMachine<Long> MACHINE = StateMachine.startingFrom(0L)
            .fold(Add.class, (sum, add) -> sum + add.amount())
            .fold(Put.class, (sum, put) -> sum + put.text().length())
            .fold(Step.class, (sum, step) -> step.from(sum))
            .answering(Sum.class, (sum, asked) -> sum + asked.plus())
            .answering(Over.class, (sum, asked) -> {
                if (asked.what().equals("the heap")) {
                    throw new OutOfMemoryError("Java heap space");
                }
                throw new IllegalStateException(asked.what());
            })
            .covering(Change.class, Asked.class);

    /**
     * Numbers and commands as text; {@code -1} cannot be encoded, and what is neither a number nor a command of one
     * line cannot be decoded.
     */
    public static class TextCodec implements Codec {
        @Override
        public Encoded encode(Object value) {
            if (value.equals(new Add(-1)) || value.equals(-1L)) {
                throw new CodecException("No serializer takes it; bind one.", new IllegalArgumentException());
            }
            return new Encoded(1, "", value.toString().getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public Object decode(Encoded encoded) {
            String text = new String(encoded.bytes(), StandardCharsets.UTF_8);
            if (text.startsWith("Sum")) {
                return new Sum(3);
            } else if (text.startsWith("Over")) {
                return new Over("the limit");
            } else if (text.startsWith("Odd")) {
                return new Odd();
            } else if (text.matches("(Add|Put)\\[.*]|UP|DOWN")) {
                return new Add(0); // the Machine, which needs the real one, is a probe
            }
            try {
                return Long.valueOf(text);
            } catch (NumberFormatException noNumber) {
                throw new CodecException("\"" + text + "\" is no number.", noNumber);
            }
        }
    }

    /** Long enough that nothing is retried, however slowly a test replies. */
    private static final Duration T = Duration.ofMinutes(1);

    public final UUID groupId = new UUID(1, 2);
    final Map<String, TestProbe<Wire>> logs = new ConcurrentHashMap<>();
    final Map<String, TestProbe<Wire>> gateways = new ConcurrentHashMap<>();
    final Map<String, String> places = new ConcurrentHashMap<>();
    final TestProbe<LogMessage> ownLog;
    final TestProbe<MachineMessage> machine;
    final TestProbe<ElectionMessage> election;
    final TestProbe<SnapshotsMessage> snapshots;
    public final ActorRef<GatewayMessage> gateway;
    public final GatewayReplica<Long> replica;
    final GroupSettings settings;
    private final ActorTestKit kit;
    private final Codec codec;
    private final CompletableFuture<String> stopped = new CompletableFuture<>();

    public GatewayFixture(ActorTestKit kit, Codec codec) {
        this(kit, codec, T);
    }

    GatewayFixture(ActorTestKit kit, Codec codec, Duration electionTimeout) {
        this.kit = kit;
        this.codec = codec;
        for (String node : List.of("n1", "n2", "n3")) {
            logs.put(node, kit.createTestProbe(Wire.class));
        }
        for (String node : List.of("n2", "n3", "web")) {
            gateways.put(node, kit.createTestProbe(Wire.class));
        }
        ownLog = kit.createTestProbe(LogMessage.class);
        machine = kit.createTestProbe(MachineMessage.class);
        election = kit.createTestProbe(ElectionMessage.class);
        snapshots = kit.createTestProbe(SnapshotsMessage.class);
        settings = new GroupSettings(
                "n1",
                List.of("n1", "n2", "n3"),
                true,
                false,
                electionTimeout,
                Duration.ofSeconds(10),
                1_000,
                1 << 20,
                0,
                1 << 16,
                1 << 20,
                1 << 20,
                1 << 20,
                "journal",
                "snapshots",
                "dispatcher",
                0,
                OptionalInt.empty(),
                FeatureLevel.LATEST,
                List.of(),
                false,
                List.of());
        gateway = kit.spawn(
                Gateway.create(
                        "bank",
                        settings,
                        codec,
                        new ProbeRoutes(logs, gateways, places),
                        kit.createTestProbe(GroupMessage.class).ref(),
                        new QueryEvaluator("bank", MACHINE),
                        stopped,
                        new AtomicBoolean()),
                DispatcherSelector.fromConfig("murmuration.loops"));
        replica = another();
    }

    /** Another handle to the same Gateway. */
    GatewayReplica<Long> another() {
        return faceOf(gateway);
    }

    GatewayReplica<Long> faceOf(ActorRef<GatewayMessage> some) {
        Executor elsewhere = CompletionDispatcher.threads(kit.system());
        return new GatewayReplica<>(
                "bank",
                new GatewayHandle(new ActorPort(some), stopped, GroupRecorder.disabled(), NodeMemory.unlimited()),
                MACHINE,
                codec,
                settings,
                elsewhere);
    }

    /** The Gateway's API on a node without a replica. */
    GatewayClient client() {
        RequestSubmitter submitter = new RequestSubmitter(
                "bank",
                new GatewayHandle(new ActorPort(gateway), stopped, GroupRecorder.disabled(), NodeMemory.unlimited()),
                MACHINE.commands(),
                codec,
                settings,
                CompletionDispatcher.threads(kit.system()));
        return new GatewayClient("bank", submitter, settings);
    }

    /** Other nodes' Logs and Gateways are probes. A Gateway sends to nothing else. */
    private record ProbeRoutes(
            Map<String, TestProbe<Wire>> logs, Map<String, TestProbe<Wire>> gateways, Map<String, String> places)
            implements OutboundRoutes {
        @Override
        public void learnAddress(String node, String address) {
            places.put(node, address);
        }

        @Override
        public RemoteSender log(String node) {
            return logs.get(node).getRef()::tell;
        }

        @Override
        public RemoteSender election(String node) {
            throw new AssertionError("A Gateway says nothing to an Election of another node.");
        }

        @Override
        public RemoteSender gateway(String node) {
            return gateways.get(node).getRef()::tell;
        }

        @Override
        public RemoteSender machine(String node) {
            throw new AssertionError("A Gateway says nothing to a Machine of another node.");
        }

        @Override
        public RemoteSender snapshots(String node) {
            throw new AssertionError("A Gateway says nothing to Snapshots.");
        }

        @Override
        public RemoteSender group(String node) {
            throw new AssertionError("A Gateway says nothing to a GroupActor.");
        }
    }

    /** The replica runs, and n2 leads. */
    GatewayFixture up() {
        ActorRef<StoreMessage> store = kit.createTestProbe(StoreMessage.class).getRef();
        gateway.tell(new GatewayMessage.ReplicaUp(
                groupId,
                new ReplicaRefs(
                        election.getRef(),
                        ownLog.getRef(),
                        machine.getRef(),
                        store,
                        snapshots.getRef(),
                        gateway,
                        kit.createTestProbe(GroupMessage.class).ref()),
                new MachineActivity(System::nanoTime)));
        gateway.tell(new GatewayMessage.LeaderIs(1, "n2"));
        return this;
    }

    /** As {@link #up}, with session 40 open and sequence number 1 answered. */
    GatewayFixture inSession() {
        up();
        var first = replica.ask(new Add(1));
        ClientRpc.Open open = next("n2", ClientRpc.Open.class);
        answer("n2", new ClientRpc.Opened(open.gatewayId(), 40));
        reply(next("n2", ClientRpc.Propose.class), 1, new Reply.Replied(text("1")));
        first.toCompletableFuture().join();
        return this;
    }

    /** What a Gateway on another node receives. */
    <M extends ClientRpc> M told(String node, Class<M> kind) {
        return kind.cast(gateways.get(node).receiveMessage().body());
    }

    public <M extends ClientRpc> M next(String node, Class<M> kind) {
        return kind.cast(logs.get(node).receiveMessage().body());
    }

    public void answer(String from, ClientRpc answer) {
        gateway.tell(new Wire(groupId, new Peer(from, new UUID(3, 4)), answer));
    }

    public void reply(ClientRpc.Propose to, long sequence, Reply reply) {
        answer(
                "n2",
                new ClientRpc.Outcomes(
                        to.gatewayId(), to.session(), List.of(new Outcome(sequence, 100 + sequence, reply))));
    }

    public static Encoded text(String text) {
        return new Encoded(1, "", text.getBytes(StandardCharsets.UTF_8));
    }

    public static <T> T result(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    public static Throwable failure(CompletionStage<?> stage) {
        try {
            Object value = stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
            throw new AssertionError("It succeeded with " + value + ".");
        } catch (ExecutionException failed) {
            return failed.getCause();
        } catch (Exception failed) {
            throw new AssertionError(failed);
        }
    }

    static ReadContext stateAt(Object state, long index) {
        return new ReadContext(state, index, null, null);
    }
}
