package io.murmuration.actor.replica;

import static io.murmuration.actor.memory.EvictionSharesTest.PLENTY;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.GroupSettings;
import io.murmuration.actor.ElectionMessage;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.LogMessage;
import io.murmuration.actor.MachineMessage;
import io.murmuration.actor.ReplicaRefs;
import io.murmuration.actor.SnapshotsMessage;
import io.murmuration.actor.StatusPart;
import io.murmuration.actor.StoreMessage;
import io.murmuration.actor.Wire;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.apply.Blueprint;
import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.Machine;
import io.murmuration.core.apply.MachineSettings;
import io.murmuration.core.apply.TestCodec;
import io.murmuration.core.apply.Till;
import io.murmuration.core.apply.leader.ManagedView;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.MachineRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class MachineActorTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final UUID GROUP = new UUID(5, 5);
    private static final UUID GATEWAY_ID = new UUID(1, 1);
    private static final UUID FAR_GATEWAY_ID = new UUID(2, 2);
    private static final Peer SELF = new Peer("n1", new UUID(7, 7));

    private final TestProbe<ElectionMessage> election = KIT.createTestProbe(ElectionMessage.class);
    private final TestProbe<LogMessage> log = KIT.createTestProbe(LogMessage.class);
    private final TestProbe<StoreMessage> store = KIT.createTestProbe(StoreMessage.class);
    private final TestProbe<SnapshotsMessage> snapshots = KIT.createTestProbe(SnapshotsMessage.class);
    private final TestProbe<GatewayMessage> gateway = KIT.createTestProbe(GatewayMessage.class);
    private final TestProbe<GatewayMessage> farGateway = KIT.createTestProbe(GatewayMessage.class);
    private final TestProbe<Wire> farMachine = KIT.createTestProbe(Wire.class);
    private ActorRef<MachineMessage> machine = KIT.spawn(
            MachineActor.create(context(), core(MachineSettings.DEFAULT, Members.voting(List.of(SELF))), null, ""));

    @AfterEach
    void stop() {
        KIT.stop(machine);
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    private ReplicaContext context() {
        GroupSettings settings = new GroupSettings(
                "n1",
                List.of("n1", "n2"),
                true,
                false,
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                1000,
                1 << 20,
                0,
                1 << 16,
                1 << 20,
                1000,
                1 << 20,
                "j",
                "s",
                "d",
                0,
                OptionalInt.empty(),
                FeatureLevel.LATEST,
                List.of(),
                false,
                List.of());
        return new ReplicaContext("till", GROUP, SELF, settings, Recovered.NOTHING, PLENTY, new OutboundRoutes() {
            @Override
            public RemoteSender election(String node) {
                throw new AssertionError("A Machine says nothing to other Elections.");
            }

            @Override
            public RemoteSender log(String node) {
                throw new AssertionError("A Machine says nothing to other Logs.");
            }

            @Override
            public RemoteSender gateway(String node) {
                assertThat(node).isEqualTo("n2");
                return farGateway.ref()::tell;
            }

            @Override
            public RemoteSender machine(String node) {
                assertThat(node).isEqualTo("n2");
                return farMachine.ref()::tell;
            }

            @Override
            public RemoteSender snapshots(String node) {
                throw new AssertionError("A Machine says nothing to other Snapshots.");
            }

            @Override
            public RemoteSender group(String node) {
                throw new AssertionError("A Machine says nothing to GroupActors.");
            }
        });
    }

    private void introduce() {
        machine.tell(new ReplicaRefs(
                election.ref(),
                log.ref(),
                machine,
                store.ref(),
                snapshots.ref(),
                gateway.ref(),
                KIT.createTestProbe(GroupMessage.class).ref()));
        log.expectMessage(new LogMessage.MachineReady(0));
    }

    private void commit(long from, Payload... payloads) {
        List<Entry> entries = new ArrayList<>();
        for (Payload payload : payloads) {
            entries.add(Till.entry(from + entries.size(), payload));
        }
        machine.tell(new MachineMessage.Committed(entries, true));
    }

    @Test
    void dropsMessagesBeforeItIsWired() {
        machine.tell(new MachineMessage.HealthProbe());

        introduce();

        machine.tell(new MachineMessage.HealthProbe());
        election.expectMessage(new ElectionMessage.MachineHealth(0));
        election.expectNoMessage(Duration.ofMillis(50));
    }

    @Test
    void answersTheGatewayOfEachSession() {
        introduce();

        commit(1, Till.open(GATEWAY_ID, "n1"), Till.open(FAR_GATEWAY_ID, "n2"));
        commit(3, Till.proposed(1, 1, 1, new Till.Pay("a")), Till.proposed(2, 1, 1, new Till.Pay("b")));

        gateway.expectMessage(new Wire(GROUP, SELF, new ClientRpc.Opened(GATEWAY_ID, Till.session(1))));
        farGateway.expectMessage(new Wire(GROUP, SELF, new ClientRpc.Opened(FAR_GATEWAY_ID, Till.session(2))));
        gateway.expectMessage(new Wire(GROUP, SELF, outcome(GATEWAY_ID, 1, 3, 0)));
        farGateway.expectMessage(new Wire(GROUP, SELF, outcome(FAR_GATEWAY_ID, 2, 4, 1)));
        assertApplied(log.receiveMessage(), 2);
        assertApplied(log.receiveMessage(), 4);
    }

    private static ClientRpc.Outcomes outcome(UUID gatewayId, long openedAt, long index, int reply) {
        return new ClientRpc.Outcomes(
                gatewayId,
                Till.session(openedAt),
                List.of(new ClientRpc.Outcome(1, index, new ClientRpc.Reply.Replied(Till.encoded(reply)))));
    }

    @Test
    void answersHealthProbesBetweenTheSlicesOfALongBacklog() {
        int slices = 200;
        List<Entry> entries = new ArrayList<>();
        for (long index = 1; index <= (long) slices * Machine.SLICE_ENTRIES; index++) {
            entries.add(Till.entry(index, new Payload.NoOp()));
        }
        AtomicLong healthProbes = new AtomicLong();
        introduce();

        machine.tell(new MachineMessage.Read(1, read -> {
            for (int pulse = 0; pulse < 3; pulse++) {
                machine.tell(new MachineMessage.HealthProbe());
            }
        }));
        machine.tell(new MachineMessage.Committed(entries, true));

        for (int pulse = 0; pulse < 3; pulse++) {
            long applied = ((ElectionMessage.MachineHealth) election.receiveMessage()).applied();
            assertThat(applied).isLessThan(entries.size());
            healthProbes.incrementAndGet();
        }
        assertThat(healthProbes).hasValue(3);
        assertApplied(log.receiveSeveralMessages(slices).get(slices - 1), entries.size());
    }

    @Test
    void aReadThatThrowsNeverHarmsTheMachine() {
        TestProbe<Object> reader = KIT.createTestProbe();
        introduce();

        machine.tell(new MachineMessage.Read(1, read -> {
            throw new IllegalStateException("a bad query");
        }));
        machine.tell(new MachineMessage.Read(1, read -> {
            throw new AssertionError("a worse query");
        }));
        machine.tell(new MachineMessage.Read(2, read -> reader.ref().tell(List.of(read.state(), read.index()))));
        commit(1, Till.open(GATEWAY_ID, "n1"));
        reader.expectNoMessage(Duration.ofMillis(50));
        commit(2, Till.proposed(1, 1, 1, new Till.Pay("a")));

        reader.expectMessage(List.of(List.of("a"), 2L));
    }

    @Test
    void stopsLoudlyAtAFoldThatThrows() {
        TestProbe<Object> watcher = KIT.createTestProbe();
        introduce();

        LoggingTestKit.error("the command io.murmuration.core.apply.Till$Burn at index 2 could not be folded")
                .expect(KIT.system(), () -> {
                    commit(1, Till.open(GATEWAY_ID, "n1"), Till.proposed(1, 1, 1, new Till.Burn()));
                    return null;
                });

        watcher.expectTerminated(machine);
        gateway.expectMessage(new Wire(GROUP, SELF, new ClientRpc.Opened(GATEWAY_ID, Till.session(1))));
        assertApplied(log.receiveMessage(), 1);
    }

    @Test
    void stopsLoudlyAtAGap() {
        TestProbe<Object> watcher = KIT.createTestProbe();
        introduce();

        LoggingTestKit.error("applied index by index").expect(KIT.system(), () -> {
            commit(2, new Payload.NoOp());
            return null;
        });

        watcher.expectTerminated(machine);
    }

    @Test
    void warnsOfALostReplyAndGoesOn() {
        introduce();

        LoggingTestKit.warn("a reply is lost").expect(KIT.system(), () -> {
            commit(1, Till.open(GATEWAY_ID, "n1"), Till.proposed(1, 1, 1, new Till.Opaque()));
            return null;
        });

        assertApplied(log.receiveMessage(), 2);
    }

    @Test
    void reportsItsStatus() {
        TestProbe<StatusPart> asker = KIT.createTestProbe(StatusPart.class);
        introduce();
        commit(1, Till.open(GATEWAY_ID, "n1"), new Payload.NoOp());

        machine.tell(new MachineMessage.AskStatus(asker.ref()));

        assertThat(asker.receiveMessage())
                .usingRecursiveComparison()
                .ignoringFields("memory")
                .isEqualTo(new StatusPart.OfMachine(2, 1, true, false, ManagedView.EMPTY));
    }

    @Test
    void sendsItsOutcomeHashToTheOtherMembers() {
        Peer other = new Peer("n2", new UUID(8, 8));
        introduceWith(4, Members.voting(List.of(SELF, other)));

        commit(1, new Payload.NoOp(), new Payload.NoOp(), new Payload.NoOp(), new Payload.NoOp());

        Wire wire = farMachine.receiveMessage();
        assertThat(wire.from()).isEqualTo(SELF);
        assertThat(wire.body())
                .isInstanceOfSatisfying(
                        MachineRpc.OutcomeHash.class,
                        hash -> assertThat(hash.index()).isEqualTo(4));
    }

    @Test
    void stopsWithAnErrorWhenItDivergesFromTheMajority() {
        TestProbe<Object> watcher = KIT.createTestProbe();
        Peer second = new Peer("n2", new UUID(8, 8));
        Peer third = new Peer("n2", new UUID(9, 9));
        introduceWith(2, Members.voting(List.of(SELF, second, third)));
        commit(1, new Payload.NoOp(), new Payload.NoOp());
        assertApplied(log.receiveMessage(), 2);

        LoggingTestKit.error("has diverged from the majority").expect(KIT.system(), () -> {
            machine.tell(new Wire(new UUID(6, 6), third, new MachineRpc.OutcomeHash(2, 1, 77)));
            machine.tell(new Wire(GROUP, second, new MachineRpc.OutcomeHash(2, 1, 77)));
            machine.tell(new Wire(GROUP, third, new MachineRpc.OutcomeHash(2, 1, 77)));
            return null;
        });

        watcher.expectTerminated(machine);
    }

    @Test
    void takesOneSnapshotAtATimeAndRestoresOnRequest() {
        introduceWith(4_096, Members.voting(List.of(SELF)));
        commit(1, Till.open(GATEWAY_ID, "n1"), Till.proposed(1, 1, 1, new Till.Pay("a")));
        assertApplied(log.receiveMessage(), 2);

        machine.tell(new SnapshotsMessage.TakeNow());
        Image<?> image = taken();
        commit(3, new Payload.NoOp());
        machine.tell(new SnapshotsMessage.TakeNow());
        snapshots.expectNoMessage(Duration.ofMillis(50));
        machine.tell(new SnapshotsMessage.TakeEnded(2, true));
        assertThat(taken().last().index()).isEqualTo(3);
        assertApplied(log.receiveMessage(), 3);

        machine.tell(new MachineMessage.Restore(new Image<>(
                Till.entry(9, new Payload.NoOp()).id(),
                image.members(),
                image.time(),
                image.shape(),
                image.chain(),
                image.sessions(),
                image.state())));
        log.expectMessage(new LogMessage.MachineReady(9));
    }

    private Image<?> taken() {
        return (Image<?>)
                snapshots.expectMessageClass(SnapshotsMessage.Take.class).image();
    }

    private void introduceWith(long hashEvery, Members members) {
        KIT.stop(machine);
        machine = KIT.spawn(MachineActor.create(
                context(), core(MachineSettings.DEFAULT.withHashEvery(hashEvery), members), null, ""));
        introduce();
    }

    private static Machine<List<String>> core(MachineSettings settings, Members members) {
        return new Machine<>(
                new Blueprint<>("till", SELF, Till.machine(), new TestCodec(), settings),
                members.withFeatureLevel(FeatureLevel.LATEST));
    }

    private static void assertApplied(LogMessage message, long index) {
        assertThat(message)
                .isInstanceOfSatisfying(
                        LogMessage.Applied.class,
                        applied -> assertThat(applied)
                                .isEqualTo(new LogMessage.Applied(index, null, applied.busyNanos())));
    }
}
