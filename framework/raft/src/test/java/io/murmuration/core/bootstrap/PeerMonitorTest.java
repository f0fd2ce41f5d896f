package io.murmuration.core.bootstrap;

import static io.murmuration.core.log.Logs.members;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.FeatureLevel;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Halt;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Notice;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.PeerNotices;
import io.murmuration.core.model.Predecessors;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PeerMonitorTest {

    private static final long T = 500;
    private static final UUID OWN = new UUID(1, 1);
    private static final UUID OTHER = new UUID(2, 2);
    private static final Halt.Fork FORK = new Halt.Fork(4, "Evidence.");

    private final List<Object> effects = new ArrayList<>();
    private List<String> reported = List.of();
    private PeerNotices notices = PeerNotices.NONE;
    private final PeerPort port = new PeerPort() {
        @Override
        public void send(String node, FoundingRpc rpc) {
            effects.add(node + " " + rpc.getClass().getSimpleName());
        }

        @Override
        public void votersReported(List<String> nodes) {
            reported = nodes;
        }

        @Override
        public void askIfDeleted(String node) {
            effects.add(node + " IsDeleted");
        }

        @Override
        public void describe(Peer peer) {
            effects.add("describe " + peer.node());
        }

        @Override
        public void described(Peer from, FoundingRpc.Leads message) {
            effects.add("described");
        }

        @Override
        public void report(PeerNotices current) {
            notices = current;
        }

        @Override
        public void haltBelow(long index, Halt.Duplicate halt) {
            effects.add("halt below " + index);
        }

        @Override
        public void halt(Halt halt) {
            effects.add(halt);
        }

        @Override
        public void deleted(long index) {
            effects.add("deleted");
        }
    };

    private static Recovered journal(Members founded, Members current) {
        return new Recovered(
                peer("n1").incarnation(),
                OWN,
                new Ballot(3, null),
                new EntryId(9, 3),
                founded,
                current.withFeatureLevel(FeatureLevel.LINEAGE),
                List.of());
    }

    private PeerMonitor monitor(Members founded, Members current) {
        return new PeerMonitor(peer("n1"), journal(founded, current), T, port, 0);
    }

    /** The same names on other disks. */
    private static Members others(String... nodes) {
        return Members.voting(
                Stream.of(nodes).map(node -> new Peer(node, OTHER)).toList());
    }

    @Test
    void aPlacedReplicaWithoutALeaderAsksEveryNodeInTurnAndNewContactsAtOnce() {
        Members former = Members.voting(List.of(peer("n1"), peer("n2")));
        List<String> cluster =
                IntStream.rangeClosed(3, 200).mapToObj(n -> "n" + n).toList();
        PeerMonitor monitor = monitor(former, former);
        long now = 0;
        for (; now < 200 * T; now += T / 2) {
            int before = effects.size();
            monitor.suggested(List.of(), now);
            monitor.tick(cluster, now);
            assertThat(effects.size() - before).isLessThan(40);
        }
        assertThat(effects)
                .containsAll(
                        cluster.stream().map(node -> node + " BootstrapProbe").toList());

        effects.clear();
        monitor.suggested(List.of("new"), now);
        monitor.tick(cluster, now);

        assertThat(effects).contains("new BootstrapProbe");
    }

    @Test
    void aReplicaWithoutALeaderTellsItsGatewayOfNewVoters() {
        Members former = members("n1", "n2", "n3");

        monitor(former, former)
                .on(peer("n4"), OWN, new FoundingRpc.GroupExists(OWN, members("n2", "n3", "n4"), former), 0);

        assertThat(reported).containsExactly("n4");
    }

    private boolean halts(Members founded, Members current, Members original) {
        effects.clear();
        FoundingRpc.Leads leads = new FoundingRpc.Leads(OTHER, original, new EntryId(5, 1), Lineage.EMPTY);
        monitor(founded, current).on(new Peer("n2", OTHER), OTHER, leads, 0);
        return effects.contains(new Halt.Duplicate(OTHER, original));
    }

    @Test
    void aGroupHaltsOnlyIfItNeverChangedAndALargerOneHasAllItsNodes() {
        Members one = members("n1");
        Members three = members("n1", "n2", "n3");

        assertThat(halts(one, one, others("n1", "n2", "n3"))).isTrue();
        assertThat(halts(three, three, others("n1", "n2", "n3", "n4", "n5"))).isTrue();
        assertThat(halts(three, three, others("n1", "n2", "n3")))
                .as("equal names")
                .isFalse();
        assertThat(halts(one, one, others("n1"))).as("equal names").isFalse();
        assertThat(halts(three, three, others("n1"))).as("a smaller group").isFalse();
        assertThat(halts(one, one, others("n2", "n3"))).as("other names").isFalse();
        assertThat(halts(one, three, others("n1", "n2", "n3", "n4")))
                .as("it has changed")
                .isFalse();
    }

    @Test
    void restoredOrRecoveredGroupNeverHaltsAsAnAccidentalBootstrap() {
        Members one = members("n1");
        for (Predecessors predecessors : List.of(
                Predecessors.restoredFrom(OTHER),
                Predecessors.NONE.recovering(OTHER),
                Predecessors.restoredFrom(new UUID(3, 3)))) {
            assertThat(halts(one, one.withPredecessors(predecessors), others("n1", "n2", "n3")))
                    .isFalse();
        }
    }

    @Test
    void nodeBeingAddedNeverHaltsItsGroupAsAnAccidentalBootstrap() {
        Members survivor = members("n2");

        assertThat(halts(survivor, survivor, others("n1", "n2", "n3"))).isFalse();
    }

    @Test
    void onlyARecoveryStopsThePredecessorsAndOnlyInReply() {
        UUID between = new UUID(3, 3);
        assertThat(supersedes(Predecessors.NONE.recovering(OTHER))).isTrue();
        assertThat(supersedes(Predecessors.NONE.recovering(OTHER).recovering(between)))
                .isTrue();
        assertThat(supersedes(Predecessors.NONE.recovering(between))).isFalse();
        assertThat(supersedes(Predecessors.restoredFrom(OTHER))).isFalse();
        assertThat(supersedes(Predecessors.restoredFrom(OTHER).recovering(between)))
                .isFalse();
    }

    @Test
    void aRecoveredGroupWithALeaderKeepsLookingForItsPredecessor() {
        PeerMonitor monitor = monitor(members("n1"), members("n1"));
        monitor.continues(Predecessors.NONE.recovering(OTHER));
        monitor.leaderKnown(true, 0);
        for (long now = 0; now < 100 * T; now += T / 2) {
            if (now == 50 * T) {
                effects.clear();
            }
            monitor.tick(List.of("n2"), now);
        }

        assertThat(monitor.needsTicks()).isTrue();
        assertThat(effects).contains("n2 BootstrapProbe");
    }

    private boolean supersedes(Predecessors predecessors) {
        effects.clear();
        PeerMonitor monitor = monitor(members("n1"), members("n1"));
        monitor.continues(predecessors);
        monitor.tick(List.of("n2"), 0);
        assertThat(effects).doesNotContain("n2 Supersedes");
        monitor.on(new Peer("n2", OTHER), OTHER, new FoundingRpc.BootstrapProbe(), 0);
        return effects.contains("n2 Supersedes");
    }

    @Test
    void haltsOnlyIfItsOwnGroupWasSuperseded() {
        PeerMonitor monitor = monitor(members("n1", "n2"), members("n1", "n2"));

        monitor.on(new Peer("n2", OTHER), OTHER, new FoundingRpc.Supersedes(new UUID(3, 3), others("n2")), 0);
        assertThat(effects).isEmpty();

        monitor.on(new Peer("n2", OTHER), OTHER, new FoundingRpc.Supersedes(OWN, others("n2")), 0);
        assertThat(effects).containsExactly(new Halt.Superseded(OTHER, others("n2")));
    }

    private PeerMonitor meeting(UUID incarnation) {
        PeerMonitor monitor = monitor(members("n1"), members("n1"));
        monitor.leaderKnown(true, 0);
        knows(monitor, incarnation, OTHER);
        return monitor;
    }

    private static void knows(PeerMonitor monitor, UUID incarnation, UUID group) {
        monitor.on(
                new Peer("n2", incarnation), group, new FoundingRpc.GroupExists(group, others("n2"), others("n2")), 0);
    }

    @Test
    void twoGroupsDoNotReplyToEachOtherForever() {
        knows(meeting(OTHER), OTHER, OTHER);

        assertThat(effects).containsExactly("n2 GroupExists", "describe n2", "describe n2");
    }

    @Test
    void aRunningGroupStaysReportedAndProbedWhileItIsSilent() {
        PeerMonitor monitor = meeting(OTHER);

        monitor.tick(List.of(), 10_000 * T);
        monitor.on(new Peer("n2", FoundingRpc.CLIENT), null, new FoundingRpc.BootstrapProbe(), 10_000 * T);

        assertThat(effects).contains("n2 BootstrapProbe");
        assertThat(notices.otherGroups())
                .singleElement()
                .extracting(Notice::sentence, STRING)
                .contains("murmuration dismiss n2")
                .doesNotContain("erase");
    }

    @Test
    void otherGroupNoticeClearsWhenThatReplicaIsErasedAddedOrStopped() {
        meeting(OTHER).on(peer("n2"), null, new FoundingRpc.Empty(OTHER), 0);
        assertThat(notices.otherGroups()).as("erased").isEmpty();

        meeting(OTHER).on(peer("n2"), OWN, new FoundingRpc.BootstrapProbe(), 0);
        assertThat(notices.otherGroups()).as("added").isEmpty();

        PeerMonitor monitor = meeting(FoundingRpc.HALTED);
        assertThat(notices.otherGroups().toString()).contains("has halted", "murmuration erase");
        monitor.tick(List.of(), 40 * T);
        assertThat(notices.otherGroups()).as("halted, and then stopped").isEmpty();
    }

    @Test
    void aDismissalLastsUntilTheNodeNamesAnotherGroup() {
        PeerMonitor monitor = meeting(OTHER);

        monitor.dismiss("n2");
        knows(monitor, OTHER, OTHER);
        assertThat(notices.otherGroups()).isEmpty();

        knows(monitor, OTHER, new UUID(3, 3));
        assertThat(notices.otherGroups()).hasSize(1);
    }

    /** What a recovery of OTHER does when it hears a leader whose group has this predecessor. */
    private List<Object> meetsRecovery(Members own, UUID theirs, UUID predecessor, Members grown) {
        PeerMonitor monitor = monitor(members("n1"), own.withPredecessors(Predecessors.NONE.recovering(OTHER)));
        Peer from = new Peer("n2", theirs);
        effects.clear();
        monitor.on(from, theirs, new FoundingRpc.Supersedes(predecessor, grown), 0);
        monitor.on(from, theirs, new FoundingRpc.Leads(theirs, grown, new EntryId(20, 4), Lineage.EMPTY), 0);
        return effects;
    }

    @Test
    void aSoleMemberYieldsToAnotherRecoveryThatHasGrownOrIsAhead() {
        UUID lower = new UUID(0, 1);
        UUID higher = new UUID(3, 3);
        Members sole = members("n1");

        assertThat(meetsRecovery(sole, higher, OTHER, others("n2"))).containsExactly("halt below 20");
        assertThat(meetsRecovery(sole, lower, OTHER, others("n2"))).containsExactly("halt below 21");
        assertThat(meetsRecovery(sole, higher, OTHER, others("n2", "n3")))
                .containsExactly("halt below " + Long.MAX_VALUE);
        assertThat(meetsRecovery(members("n1", "n4"), higher, OTHER, others("n2", "n3")))
                .as("it has grown")
                .isEmpty();
        assertThat(meetsRecovery(sole, higher, new UUID(4, 4), others("n2", "n3")))
                .as("unrelated")
                .isEmpty();
    }

    @Test
    void aRecoveryNeverYieldsToItsOwnPredecessor() {
        UUID first = new UUID(3, 3);
        Predecessors both = Predecessors.NONE.recovering(first).recovering(OTHER);
        PeerMonitor monitor = monitor(members("n1"), members("n1").withPredecessors(both));
        Peer from = new Peer("n2", OTHER);
        Members old = others("n2", "n3");

        monitor.on(from, OTHER, new FoundingRpc.Supersedes(first, old), 0);
        monitor.on(from, OTHER, new FoundingRpc.Leads(OTHER, old, new EntryId(20, 4), Lineage.EMPTY), 0);

        assertThat(effects).containsOnly("n2 Supersedes");
    }

    @Test
    void aMajorityIsLostOnlyIfItsNodesAnswerWithEmptyDisks() {
        Members three = members("n1", "n2", "n3");
        PeerMonitor monitor = monitor(three, three);

        monitor.on(new Peer("n2", OTHER), null, new FoundingRpc.BootstrapProbe(), 0);
        monitor.on(new Peer("n3", FoundingRpc.CLIENT), null, new FoundingRpc.BootstrapProbe(), 0);
        monitor.tick(List.of(), 1_000 * T);
        assertThat(notices.lostMajority()).isNull();

        monitor.on(new Peer("n3", OTHER), null, new FoundingRpc.Empty(OTHER), 0);
        assertThat(notices.lostMajority()).contains("n2, n3 answer with an empty disk", "murmuration recover");

        monitor.on(peer("n3"), OWN, new FoundingRpc.BootstrapProbe(), 0);
        assertThat(notices.lostMajority()).isNull();
    }

    @Test
    void onlyAVotersForkHaltsThisReplica() {
        PeerMonitor monitor = monitor(members("n1", "n2"), members("n1", "n2"));
        FoundingRpc.Forked forked = new FoundingRpc.Forked(FORK, new EntryId(7, 2), 5);

        monitor.on(peer("n3"), OWN, forked, 0);
        monitor.on(peer("n2"), OTHER, forked, 0);
        monitor.on(peer("n2"), OWN, forked, 0);

        assertThat(effects).containsExactly("describe n3", FORK);
    }

    @Test
    void aNodeThatReplaysOldConfigurationsIgnoresTheirVoters() {
        PeerMonitor joining = monitor(members("n2", "n3"), members("n2", "n3"));

        joining.on(peer("n2"), OWN, new FoundingRpc.Forked(FORK, new EntryId(7, 2), 5), 0);

        assertThat(effects).isEmpty();
    }

    @Test
    void onlyAMembersTombstoneOfThisGroupCounts() {
        PeerMonitor monitor = monitor(members("n1", "n2"), members("n1", "n2"));

        monitor.on(peer("n2"), OTHER, new FoundingRpc.Deleted(OTHER, 20), 0);
        monitor.on(peer("n3"), OWN, new FoundingRpc.Deleted(OWN, 20), 0);
        assertThat(effects).isEmpty();
        monitor.on(peer("n2"), OWN, new FoundingRpc.Deleted(OWN, 20), 0);
        assertThat(effects).containsExactly("deleted");
    }

    @Test
    void probesOtherNodesOnlyWhileNoLeaderIsKnown() {
        PeerMonitor monitor = monitor(members("n1", "n2"), members("n1", "n2"));

        monitor.tick(List.of("n1", "n2", "n9"), 2 * T);
        monitor.on(peer("n2"), OWN, new FoundingRpc.GroupExists(OWN, members("n2", "n4"), members("n1", "n2")), 2 * T);

        assertThat(effects)
                .containsExactly("n9 BootstrapProbe", "n2 BootstrapProbe", "n2 IsDeleted", "n4 BootstrapProbe");
        monitor.leaderKnown(true, 2 * T);
        for (long tick = 2; tick <= 5; tick++) {
            monitor.tick(List.of(), tick * 2 * T);
        }
        assertThat(monitor.needsTicks()).isFalse();
    }

    @Test
    void resumeTokenIsSpecificToOneReplicaAndMakesItTheOnlyMember() {
        Recovered journal = journal(members("n1", "n2"), members("n1", "n2"));
        StartingPoint point = new StartingPoint(journal, StartingPoint.State.SNAPSHOT, List.of());
        HaltedReplica halted = new HaltedReplica(peer("n1"), point, FORK, T, port, 0);
        halted.on(peer("n2"), OWN, new FoundingRpc.Forked(new Halt.Fork(2, "Earlier."), new EntryId(30, 4), 0x1234));

        Replay replay = new Replay();
        replay.add(new StoreRecord.PrefixDropped(new StoreRecord.Base(
                OWN,
                peer("n1").incarnation(),
                journal.founded(),
                journal.members(),
                journal.ballot(),
                journal.base())));
        halted.resume(1, 2).forEach(replay::add);

        assertThat(halted.sentence())
                .contains("from index 2 to 30", "n1 ends at 9@3; n2 ends at 30@4 on branch 1234", halted.token());
        assertThat(halted.token()).isNotEqualTo(new HaltedReplica(peer("n2"), point, FORK, T, port, 0).token());
        assertThat(replay.result().members()).isEqualTo(members("n1").withFeatureLevel(FeatureLevel.LINEAGE));
        assertThat(replay.result().commit()).isEqualTo(10);
    }

    @Test
    void aReplicaWithoutAStateCannotBeChosen() {
        StartingPoint point = StartingPoint.withoutState(journal(members("n1", "n2"), members("n1", "n2")));

        HaltedReplica halted = new HaltedReplica(peer("n1"), point, FORK, T, port, 0);

        assertThat(halted.mayResume()).isFalse();
        assertThat(halted.sentence()).doesNotContain("keep-history");
    }
}
