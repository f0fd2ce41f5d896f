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
import io.murmuration.actor.StoreMessage.Owner;
import io.murmuration.actor.Wire;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.disk.LogDiskBudget;
import io.murmuration.actor.transport.OutboundRoutes;
import io.murmuration.actor.transport.RemoteSender;
import io.murmuration.core.apply.TestCodec;
import io.murmuration.core.apply.Till;
import io.murmuration.core.log.LogView;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.InvariantViolation;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Rpc;
import io.murmuration.core.model.StoreRecord.EntriesAppended;
import io.murmuration.core.model.time.LinkWindows;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LogActorTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final UUID GROUP = new UUID(5, 5);
    private static final UUID GATEWAY_ID = new UUID(9, 9);
    private static final Peer SELF = new Peer("n1", new UUID(1, 1));
    private static final Peer OTHER = new Peer("n2", new UUID(2, 2));
    private static final Peer GATEWAY = new Peer("n3", GATEWAY_ID);
    private static final Members MEMBERS = Members.voting(List.of(SELF, OTHER));

    private final TestProbe<ElectionMessage> election = KIT.createTestProbe(ElectionMessage.class);
    private final TestProbe<MachineMessage> machine = KIT.createTestProbe(MachineMessage.class);
    private final TestProbe<StoreMessage> store = KIT.createTestProbe(StoreMessage.class);
    private final TestProbe<GatewayMessage> gateway = KIT.createTestProbe(GatewayMessage.class);
    private final TestProbe<SnapshotsMessage> snapshots = KIT.createTestProbe(SnapshotsMessage.class);
    private final TestProbe<LogMessage> otherLog = KIT.createTestProbe(LogMessage.class);
    private final TestProbe<GatewayMessage> askersGateway = KIT.createTestProbe(GatewayMessage.class);
    private final ActorRef<LogMessage> log = KIT.spawn(LogActor.create(
            context(otherLog.ref(), askersGateway.ref(), Duration.ofMillis(200), MEMBERS),
            new LinkWindows(),
            new LogDiskBudget(Long.MAX_VALUE),
            new DiskSpace(0),
            new NodeActivationHolds(),
            new TestCodec(),
            Till.machine().options(),
            false));

    @AfterEach
    void stop() {
        KIT.stop(log);
    }

    @AfterAll
    static void shutDown() {
        KIT.shutdownTestKit();
    }

    private static ReplicaContext context(
            ActorRef<LogMessage> otherLog,
            ActorRef<GatewayMessage> askersGateway,
            Duration electionTimeout,
            Members members) {
        GroupSettings settings = new GroupSettings(
                "n1",
                List.of("n1", "n2"),
                true,
                false,
                electionTimeout,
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
        Recovered recovered =
                new Recovered(SELF.incarnation(), GROUP, new Ballot(1, null), EntryId.NONE, members, List.of());
        return new ReplicaContext("till", GROUP, SELF, settings, recovered, PLENTY, new OutboundRoutes() {
            @Override
            public RemoteSender election(String node) {
                throw new AssertionError("A Log says nothing to other Elections.");
            }

            @Override
            public RemoteSender log(String node) {
                assertThat(node).isEqualTo("n2");
                return otherLog::tell;
            }

            @Override
            public RemoteSender gateway(String node) {
                assertThat(node).isEqualTo("n3");
                return askersGateway::tell;
            }

            @Override
            public RemoteSender machine(String node) {
                throw new AssertionError("A Log says nothing to other Machines.");
            }

            @Override
            public RemoteSender snapshots(String node) {
                throw new AssertionError("A Log says nothing to other Snapshots.");
            }

            @Override
            public RemoteSender group(String node) {
                throw new AssertionError("A Log says nothing to GroupActors.");
            }
        });
    }

    private ReplicaRefs refs() {
        return new ReplicaRefs(
                election.ref(),
                log,
                machine.ref(),
                store.ref(),
                snapshots.ref(),
                gateway.ref(),
                KIT.createTestProbe(GroupMessage.class).ref());
    }

    private static Wire from(Peer peer, Rpc body) {
        return new Wire(GROUP, peer, body);
    }

    private static ClientRpc.Propose propose(long batch, long sequenceNumber) {
        return new ClientRpc.Propose(
                GATEWAY_ID, batch, 1, 1, List.of(new ClientRpc.Proposal(sequenceNumber, command())));
    }

    private static Encoded command() {
        return Till.encoded(new Till.Pay("rent"));
    }

    private void lead(long term) {
        log.tell(refs());
        log.tell(new LogMessage.MachineReady(0));
        log.tell(new LogMessage.Fence(term, 1));
        election.expectMessage(new ElectionMessage.Fenced(term, 1, EntryId.NONE, MEMBERS, true));
        log.tell(new LogMessage.Lead(term));
    }

    @Test
    void dropsMessagesBeforeItIsWired() {
        log.tell(new LogMessage.Fence(1, 1));
        log.tell(refs());

        log.tell(new LogMessage.Fence(1, 2));

        election.expectMessage(new ElectionMessage.Fenced(1, 2, EntryId.NONE, MEMBERS, true));
    }

    @Test
    void sendsTheCurrentMembersToSnapshots() {
        lead(2);

        snapshots.expectMessage(new SnapshotsMessage.MembersAre(MEMBERS));
    }

    @Test
    void leadsReplicatesAndCommits() {
        lead(2);

        StoreMessage.Write write = store.expectMessageClass(StoreMessage.Write.class);
        Wire sent = (Wire) otherLog.receiveMessage();
        LogRpc.AppendEntries append = (LogRpc.AppendEntries) sent.body();
        log.tell(new StoreMessage.Written(Owner.ELECTION, write.sequence()));
        log.tell(new StoreMessage.Written(Owner.LOG, write.sequence()));
        log.tell(from(OTHER, new LogRpc.Matched(2, append.sequence(), 1)));
        MachineMessage.Committed committed = machine.expectMessageClass(MachineMessage.Committed.class);

        assertThat(write.owner()).isEqualTo(Owner.LOG);
        assertThat(write.records()).containsExactly(new EntriesAppended(append.entries()));
        assertThat(sent.group()).isEqualTo(GROUP);
        assertThat(sent.from()).isEqualTo(SELF);
        assertThat(append.entries()).extracting(Entry::payload).containsExactly(new Payload.NoOp());
        assertThat(committed).isEqualTo(new MachineMessage.Committed(append.entries(), true));
    }

    @Test
    void followsAndAcknowledges() {
        log.tell(refs());
        Entry entry = new Entry(new EntryId(1, 3), 5, new Payload.NoOp());

        log.tell(from(OTHER, new LogRpc.AppendEntries(3, 8, EntryId.NONE, List.of(entry), 0)));
        election.expectMessage(new ElectionMessage.TermSeen(3));
        log.tell(new LogMessage.Fence(3, 1));
        election.expectMessage(new ElectionMessage.Fenced(3, 1, EntryId.NONE, MEMBERS, true));
        election.expectMessage(new ElectionMessage.LeaderHeard(3, "n2"));
        StoreMessage.Write write = store.expectMessageClass(StoreMessage.Write.class);
        log.tell(new StoreMessage.Written(Owner.LOG, write.sequence()));

        assertThat(otherLog.receiveMessage())
                .isEqualTo(from(
                        SELF,
                        new LogRpc.TypesKnown(
                                3,
                                0,
                                Set.of(
                                        "feature-level=" + FeatureLevel.LATEST,
                                        "setting:murmuration.election-timeout=200 ms",
                                        "setting:murmuration.lease-reads=off"))));
        assertThat(otherLog.receiveMessage()).isEqualTo(from(SELF, new LogRpc.Matched(3, 8, 1)));
        log.tell(new LogMessage.HealthProbe());
        election.expectMessage(
                new ElectionMessage.LogHealth(new EntryId(1, 3), 0, 1, false, write.sequence(), 0, true));
    }

    @Test
    void ignoresAnotherGroupUnderTheSameName() {
        log.tell(refs());

        log.tell(new Wire(new UUID(6, 6), OTHER, new LogRpc.Outdated(9, 1)));
        log.tell(new Wire(null, OTHER, new LogRpc.Outdated(9, 1)));
        log.tell(new LogMessage.HealthProbe());

        election.expectMessage(new ElectionMessage.LogHealth(EntryId.NONE, 0, 0, false, 0, 0, true));
    }

    @Test
    void followerRefusesGatewayRequestsWithALeaderHint() {
        log.tell(refs());
        log.tell(new LogMessage.Fence(2, 1));
        log.tell(new LogMessage.Follow(2, "n2"));

        log.tell(from(GATEWAY, propose(4, 7)));
        log.tell(from(GATEWAY, new ClientRpc.Open(GATEWAY_ID, 5)));
        log.tell(from(GATEWAY, new ClientRpc.ReadIndex(GATEWAY_ID, 6)));

        ClientRpc.Refusal why = ClientRpc.Refusal.NOT_LEADER;
        askersGateway.expectMessage(from(SELF, new ClientRpc.Refused(GATEWAY_ID, 4, List.of(7L), why, "n2", true)));
        askersGateway.expectMessage(from(SELF, new ClientRpc.Refused(GATEWAY_ID, 5, List.of(), why, "n2", true)));
        askersGateway.expectMessage(from(SELF, new ClientRpc.ReadRefused(GATEWAY_ID, 6, why, "n2")));
    }

    @Test
    void asksElectionToConfirmARead() {
        lead(2);
        log.tell(new StoreMessage.Written(Owner.LOG, 1));
        log.tell(from(OTHER, new LogRpc.Matched(2, 1, 1)));

        log.tell(from(GATEWAY, new ClientRpc.ReadIndex(GATEWAY_ID, 6)));

        election.expectMessage(new ElectionMessage.ConfirmRead("n3", GATEWAY_ID, 6, 1, 2));
    }

    @Test
    void probesAgainByItself() {
        lead(2);

        LogRpc.AppendEntries first = (LogRpc.AppendEntries) ((Wire) otherLog.receiveMessage()).body();
        LogRpc.AppendEntries second = (LogRpc.AppendEntries) ((Wire) otherLog.receiveMessage()).body();
        LogRpc.AppendEntries third = (LogRpc.AppendEntries) ((Wire) otherLog.receiveMessage()).body();

        assertThat(List.of(first.sequence(), second.sequence(), third.sequence()))
                .containsExactly(1L, 2L, 3L);
        assertThat(third.entries()).isEmpty();
    }

    @Test
    void stopsWhenAnInvariantDoesNotHold() {
        lead(2);

        LoggingTestKit.error(InvariantViolation.class).expect(KIT.system(), () -> {
            log.tell(from(OTHER, new LogRpc.AppendEntries(2, 1, EntryId.NONE, List.of(), 0)));
            return null;
        });

        store.expectTerminated(log);
    }

    @Test
    void reportsItsStatus() {
        TestProbe<StatusPart> asker = KIT.createTestProbe(StatusPart.class);
        lead(2);
        log.tell(new StoreMessage.Written(Owner.LOG, 1));

        log.tell(new LogMessage.AskStatus(asker.ref()));

        LogView status = asker.expectMessageClass(StatusPart.OfLog.class).view();
        assertThat(status.last()).isEqualTo(new EntryId(1, 2));
        assertThat(status.durable()).isEqualTo(1);
        assertThat(status.commit()).isZero();
        assertThat(status.room().bytes()).isPositive();
        assertThat(status.members()).isEqualTo(MEMBERS);
        assertThat(status.matched()).containsExactly(Map.entry("n2", 0L));
    }

    /** Proposals that are in the mailbox when the first one is handled form one batch. */
    @Test
    void drainsItsMailboxIntoOneBatch() {
        TestInbox<LogMessage> far = TestInbox.create();
        TestInbox<StoreMessage> disk = TestInbox.create();
        BehaviorTestKit<LogMessage> kit = BehaviorTestKit.create(LogActor.create(
                context(
                        far.getRef(),
                        askersGateway.ref(),
                        Duration.ofMinutes(1),
                        MEMBERS.withFeatureLevel(FeatureLevel.FLOOR)),
                new LinkWindows(),
                new LogDiskBudget(Long.MAX_VALUE),
                new DiskSpace(0),
                new NodeActivationHolds(),
                new TestCodec(),
                Till.machine().options(),
                false));
        kit.run(new ReplicaRefs(
                election.ref(),
                kit.getRef(),
                machine.ref(),
                disk.getRef(),
                KIT.createTestProbe(SnapshotsMessage.class).ref(),
                gateway.ref(),
                KIT.createTestProbe(GroupMessage.class).ref()));
        kit.run(new LogMessage.Fence(2, 1));
        kit.run(new LogMessage.Lead(2));
        disk.getAllReceived();
        far.getAllReceived();
        kit.run(from(OTHER, new LogRpc.Matched(2, 1, 1)));

        for (long sequenceNumber = 1; sequenceNumber <= 5; sequenceNumber++) {
            kit.run(from(GATEWAY, propose(sequenceNumber, sequenceNumber)));
        }
        List<LogMessage> toItself = kit.selfInbox().getAllReceived();
        assertThat(disk.hasMessages()).isFalse();
        toItself.forEach(kit::run);

        assertThat(toItself).containsExactly(new LogMessage.Flush());
        EntriesAppended batch = (EntriesAppended)
                ((StoreMessage.Write) disk.receiveMessage()).records().get(0);
        assertThat(batch.entries()).hasSize(5);
        LogRpc.AppendEntries append = (LogRpc.AppendEntries) ((Wire) far.receiveMessage()).body();
        assertThat(append.entries()).isEqualTo(batch.entries());
    }
}
