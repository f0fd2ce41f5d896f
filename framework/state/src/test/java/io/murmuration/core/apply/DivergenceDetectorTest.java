package io.murmuration.core.apply;

import static io.murmuration.core.apply.Till.SECOND;
import static io.murmuration.core.apply.Till.SELF;
import static io.murmuration.core.apply.Till.THIRD;
import static io.murmuration.core.apply.Till.entry;
import static io.murmuration.core.apply.Till.only;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Entry;
import io.murmuration.core.model.MachineRpc.OutcomeHash;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Peer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica that differs from a majority stops. Without a majority, all stop but those with the prevailing hash. */
class DivergenceDetectorTest {
    private final List<Peer> overruled = new ArrayList<>();
    private final DivergenceDetector divergence = fresh();

    /** With epochs of 640 entries. */
    private DivergenceDetector fresh() {
        return fresh(Dispute.Subject.OUTCOMES);
    }

    private DivergenceDetector fresh(Dispute.Subject subject) {
        return new DivergenceDetector(
                Till.blueprint(SELF, MachineSettings.DEFAULT.withHashEvery(10)), subject, overruled::add);
    }

    private static OutcomeHash hash(long index, long chain) {
        return new OutcomeHash(index, Till.SHAPE, chain);
    }

    private Diverged own(long index, long chain) {
        return divergence.own(hash(index, chain), Till.MEMBERS);
    }

    private Diverged says(Peer peer, long index, long chain) {
        return divergence.reported(peer, hash(index, chain));
    }

    /** A machine that has compared its outcomes at index 1. */
    private static Machine<List<String>> afterOneEntry() {
        Machine<List<String>> machine = Till.fresh(MachineSettings.DEFAULT.withHashEvery(1));
        machine.committed(List.of(entry(1, new Payload.NoOp())), false);
        return machine;
    }

    @Test
    void continuesWhenItsHashMatchesTheMajority() {
        assertThat(own(10, 7)).isNull();
        assertThat(says(SECOND, 10, 7)).isNull();
        assertThat(says(THIRD, 10, 8)).as("the other one stops itself").isNull();
        assertThat(divergence.dispute()).isNull();
    }

    @Test
    void stopsWhenAMajorityReportsAnotherHash() {
        own(10, 7);
        says(SECOND, 10, 7);
        own(20, 7);

        assertThat(says(SECOND, 20, 8)).as("one is no majority").isNull();
        Diverged diverged = says(THIRD, 20, 8);

        assertThat(diverged)
                .hasMessageContaining("after index 10, where the hashes matched, and at or before index 20")
                .hasMessageContaining("hash to 0000000000000007")
                .hasMessageContaining("of the majority to 0000000000000008")
                .hasMessageContaining("n2#0000: 0000000000000008, n3#0000: 0000000000000008")
                .hasMessageContaining("call admin().reseed() on this replica");
        assertThat(diverged.index()).isEqualTo(20);
    }

    @Test
    void comparesEarlierReportsWhenItReachesTheirIndex() {
        assertThat(says(SECOND, 10, 8)).isNull();
        assertThat(says(THIRD, 10, 8)).isNull();

        assertThat(own(10, 7)).isNotNull();
    }

    @Test
    void countsOnlyTheVotersAtThatIndex() {
        Peer formerDisk = new Peer("n3", new UUID(5, 5));
        Peer stranger = new Peer("n9", new UUID(0, 9));
        own(10, 7);

        assertThat(says(SECOND, 10, 8)).isNull();
        assertThat(says(formerDisk, 10, 8)).isNull();
        assertThat(says(stranger, 10, 8)).isNull();
        assertThat(says(SELF, 10, 8)).as("an echo").isNull();
        assertThat(divergence.dispute().complete()).isFalse();
    }

    @Test
    void needsBothMajoritiesWhileMembersChange() {
        Peer fourth = new Peer("n4", new UUID(0, 4));
        Peer fifth = new Peer("n5", new UUID(0, 5));
        Members joint = new Members(List.of(SELF, fourth, fifth), List.of(SELF, SECOND, THIRD), List.of());
        divergence.own(hash(10, 7), joint);

        assertThat(says(fourth, 10, 8)).isNull();
        assertThat(says(fifth, 10, 8)).as("the new members alone").isNull();
        assertThat(says(SECOND, 10, 8)).isNull();

        assertThat(says(THIRD, 10, 8)).isNotNull();
    }

    @Test
    void learnerDetectsItsOwnDivergenceToo() {
        Members members = new Members(List.of(SECOND, THIRD), List.of(), List.of(SELF));
        divergence.own(hash(10, 7), members);

        assertThat(says(SECOND, 10, 8)).isNull();
        assertThat(says(THIRD, 10, 8)).isNotNull();
    }

    @Test
    void withoutAMajorityAMemberThatDiffersFromTheLeaderStops() {
        own(10, 7);
        says(SECOND, 10, 8);
        assertThat(divergence.dispute()).isEqualTo(new Dispute(Dispute.Subject.OUTCOMES, 10, false));

        assertThat(says(THIRD, 10, 9)).isNull();

        assertThat(divergence.dispute()).isEqualTo(new Dispute(Dispute.Subject.OUTCOMES, 10, true));
        assertThat(divergence.breakTie("n3"))
                .hasMessageContainingAll("has diverged from n3 after", "of n3 to 0000000000000009", "reseed --group");
    }

    @Test
    void withoutAMajorityTheLeaderContinues() {
        own(10, 7);
        says(SECOND, 10, 8);
        says(THIRD, 10, 9);

        assertThat(divergence.breakTie("n1")).isNull();

        assertThat(divergence.dispute()).isNull();
        assertThat(overruled).containsExactly(SECOND, THIRD);
    }

    /** Every assignment of hashes to up to five voters, of which 0 is silent, under every leader. */
    @Test
    void theMembersThatContinueAreNeverNoneAndNeverDiffer() {
        for (int size = 2; size <= 5; size++) {
            List<Peer> voters = IntStream.rangeClosed(1, size)
                    .mapToObj(n -> new Peer("n" + n, new UUID(0, n)))
                    .toList();
            for (int digits = 1; digits < 1 << (2 * size); digits++) {
                Map<Peer, Long> hashes = new TreeMap<>();
                for (int at = 0; at < size; at++) {
                    hashes.put(voters.get(at), (digits >> (2 * at)) & 3L);
                }
                hashes.values().removeIf(value -> value == 0);
                for (Peer leader : voters) {
                    assertThat(hashes.keySet().stream()
                                    .filter(peer -> continues(peer, voters, hashes, leader))
                                    .map(hashes::get)
                                    .distinct())
                            .as("%s under %s", hashes, leader)
                            .hasSize(1);
                }
            }
        }
    }

    private static boolean continues(Peer self, List<Peer> voters, Map<Peer, Long> hashes, Peer leader) {
        DivergenceDetector detector = new DivergenceDetector(
                Till.blueprint(self, MachineSettings.DEFAULT), Dispute.Subject.STATE, peer -> {});
        hashes.forEach((peer, value) -> detector.reported(peer, hash(10, value)));
        return detector.own(hash(10, hashes.get(self)), Members.voting(voters)) == null
                && (detector.dispute() == null || detector.breakTie(leader.node()) == null);
    }

    @Test
    void aLearnerStopsNoVoter() {
        divergence.own(hash(10, 7), new Members(List.of(SELF, SECOND), List.of(), List.of(THIRD)));

        assertThat(says(THIRD, 10, 8)).isNull();
        assertThat(divergence.dispute()).isNull();
    }

    @Test
    void aLearnerStopsIfItDiffersFromTheOnlyVoterThatReports() {
        divergence.own(hash(10, 7), new Members(List.of(SECOND, THIRD), List.of(), List.of(SELF)));
        says(THIRD, 10, 8);

        assertThat(divergence.breakTie("n2")).hasMessageContaining("has diverged from n3");
    }

    @Test
    void aReplicaThatHasKnownNoLeaderLosesNoTie() {
        divergence.own(hash(10, 7), Members.voting(List.of(SELF, SECOND, THIRD, new Peer("n4", new UUID(0, 4)))));
        says(SECOND, 10, 8);
        says(THIRD, 10, 8);

        assertThat(divergence.breakTie(null)).isNull();
    }

    @Test
    void aSlowVoterStillDecidesADispute() {
        own(10, 7);
        says(SECOND, 10, 8);
        for (int more = 1; more <= 2 * DivergenceDetector.OWN_MAX; more++) {
            own(10 + more, 7);
        }

        assertThat(divergence.dispute().index()).isEqualTo(10);
        assertThat(says(THIRD, 10, 8)).hasMessageContaining("from the majority");
    }

    @Test
    void aLaterMajorityEndsADispute() {
        own(10, 7);
        says(SECOND, 10, 8);
        own(20, 7);
        says(THIRD, 20, 7);

        assertThat(divergence.dispute()).isNull();
    }

    @Test
    void theWinnerOfATieHasNoFurtherDisputeWithTheLoser() {
        Machine<List<String>> machine = afterOneEntry();
        machine.reported(SECOND, hash(1, 8));
        machine.committed(List.of(entry(2, new Payload.NoOp())), false);
        machine.reported(SECOND, hash(2, 8));

        assertThat(machine.divergence().breakTie("n1")).isEmpty();
        assertThat(machine.divergence().dispute()).isNull();
    }

    @Test
    void aVerificationWaitsForAllVotersAndCanBeRepeatedAtTheSameIndex() {
        DivergenceDetector verified = fresh(Dispute.Subject.VERIFIED_STATE);
        verified.own(hash(10, 7), Till.MEMBERS);
        verified.reported(SECOND, hash(10, 8));
        assertThat(verified.dispute()).isNull();
        assertThat(verified.reported(THIRD, hash(10, 7))).isNull();

        assertThat(verified.own(hash(10, 8), Till.MEMBERS)).isNull();
        assertThat(verified.reported(SECOND, hash(10, 7))).hasMessageContaining("its state hashes to");
    }

    @Test
    void ignoresReportsForIndicesThatItNoLongerRetains() {
        for (int index = 1; index <= DivergenceDetector.OWN_MAX + 1; index++) {
            own(index, 7);
        }

        assertThat(says(SECOND, 1, 8)).isNull();
        assertThat(says(THIRD, 1, 8)).as("it is forgotten").isNull();
        assertThat(says(SECOND, 2, 8)).isNull();
        assertThat(says(THIRD, 2, 8)).as("it is remembered").isNotNull();
    }

    @Test
    void skipsIndicesForWhichItHasNoValue() {
        says(SECOND, 10, 8);
        says(THIRD, 10, 8);
        divergence.restored(15);

        assertThat(says(SECOND, 12, 8)).isNull();
        assertThat(own(20, 7)).isNull();
        assertThat(says(SECOND, 10, 8)).isNull();
        assertThat(says(THIRD, 10, 8)).isNull();
        assertThat(divergence.dispute()).isNull();
    }

    @Test
    void discardsItsOwnHashesWhenASnapshotReplacesTheState() {
        own(10, 7);
        divergence.restored(15);

        assertThat(says(SECOND, 10, 8)).isNull();
        assertThat(says(THIRD, 10, 8)).isNull();
    }

    @Test
    void ignoresHashesOfMembersWithAnotherReplyEncoding() {
        Machine<List<String>> machine = afterOneEntry();

        assertThat(machine.reported(SECOND, new OutcomeHash(1, Till.SHAPE + 1, 8)))
                .isEmpty();
        assertThat(machine.reported(THIRD, new OutcomeHash(1, Till.SHAPE + 1, 8)))
                .as("two of another version")
                .isEmpty();
        assertThat(machine.divergence().dispute()).isNull();
    }

    @Test
    void majorityCountsAllVotersIncludingThoseWithAnotherReplyEncoding() {
        Machine<List<String>> machine = afterOneEntry();

        assertThat(machine.reported(SECOND, new OutcomeHash(1, Till.SHAPE + 1, 8)))
                .isEmpty();
        assertThat(machine.reported(THIRD, hash(1, 8)))
                .as("the only other one of this version")
                .isEmpty();
        assertThat(machine.reported(SECOND, hash(1, 8))).singleElement().isInstanceOf(Effect.Stop.class);
    }

    @Test
    void reportsForSkippedIndicesAreEvicted() {
        for (int index = 1; index <= DivergenceDetector.AHEAD_MAX; index++) {
            says(SECOND, index, 8);
            says(THIRD, index, 8);
        }
        divergence.passed(DivergenceDetector.AHEAD_MAX);

        says(SECOND, 100, 8);
        says(THIRD, 100, 8);

        assertThat(own(100, 7)).isNotNull();
    }

    private void agree(long index) {
        own(index, 7);
        says(SECOND, index, 7);
    }

    private Diverged differ(long index) {
        own(index, 7);
        says(SECOND, index, 8);
        return says(THIRD, index, 8);
    }

    @Test
    void errorCitesNoAgreementFromAnEarlierEpoch() {
        agree(630);

        assertThat(differ(660))
                .as("what came about before 640 is not in this value")
                .hasMessageContaining("after index 640, where the hash chain starts, and at or before index 660:")
                .message()
                .doesNotContain("matched");
    }

    @Test
    void anAgreementAtTheEndOfAnEpochCountsForTheNext() {
        agree(640);

        assertThat(differ(660))
                .hasMessageContaining("after index 640, where the hashes matched, and at or before index 660:");
    }

    @Test
    void errorCitesNoAgreementFromALaterEpoch() {
        own(640, 7);
        agree(650);
        says(SECOND, 640, 8);

        assertThat(says(THIRD, 640, 8))
                .hasMessageContaining("after index 0, where the hash chain starts, and at or before index 640:");
    }

    @Test
    void errorMentionsASnapshotThatWasRestoredInTheSameEpoch() {
        agree(650);
        divergence.restored(660);

        assertThat(differ(670))
                .hasMessageContaining("after index 640, where the hash chain starts, and at or before index 670 (this"
                        + " replica started at index 660 from a snapshot,"
                        + " which supplied the hash up to that index)");
        assertThat(differ(1_290))
                .as("the snapshot is no part of it")
                .hasMessageContaining("after index 1,280, where the hash chain starts, and at or before index 1,290:");
    }

    @Test
    void keepsTheLowestIndicesWhenTooManyReportsAreAhead() {
        for (int index = 2 * DivergenceDetector.AHEAD_MAX; index >= 1; index--) {
            says(SECOND, index, 8);
            says(THIRD, index, 8);
        }

        assertThat(own(DivergenceDetector.AHEAD_MAX + 1, 7))
                .as("there was no room for it")
                .isNull();
        says(SECOND, DivergenceDetector.AHEAD_MAX + 2, 8);
        says(THIRD, DivergenceDetector.AHEAD_MAX + 2, 8);
        assertThat(own(DivergenceDetector.AHEAD_MAX + 2, 7)).isNotNull();
        DivergenceDetector other = fresh();
        for (int index = 1; index <= 2 * DivergenceDetector.AHEAD_MAX; index++) {
            other.reported(SECOND, hash(index, 8));
            other.reported(THIRD, hash(index, 8));
        }
        assertThat(other.own(hash(DivergenceDetector.AHEAD_MAX, 7), Till.MEMBERS))
                .isNotNull();
    }

    @Test
    void groupWithoutVotersNeverReportsDivergence() {
        assertThat(divergence.own(hash(10, 7), Members.NONE)).isNull();
        assertThat(says(SECOND, 10, 8)).isNull();
        assertThat(divergence.dispute()).isNull();
    }

    @Test
    void machineReportsAtFixedIndicesAndStopsWithoutAnsweringOnDivergence() {
        Machine<List<String>> machine = Till.fresh(MachineSettings.DEFAULT.withHashEvery(3));
        List<Entry> log = new ArrayList<>(List.of(
                entry(1, Till.open(Till.GATEWAY_ID, "n1")),
                entry(2, Till.proposed(1, 1, 1, new Till.Pay("a"))),
                entry(3, new Payload.NoOp())));

        List<Effect> effects = machine.committed(log, true);
        assertThat(only(Effect.Report.class, effects))
                .containsExactly(new Effect.Report(hash(3, machine.chain()), Till.MEMBERS));
        assertThat(machine.reported(SECOND, hash(6, 8))).isEmpty();
        assertThat(machine.reported(THIRD, hash(6, 8))).isEmpty();
        List<Effect> last = machine.committed(
                List.of(
                        entry(4, Till.proposed(1, 2, 1, new Till.Pay("b"))),
                        entry(5, new Payload.NoOp()),
                        entry(6, new Payload.NoOp()),
                        entry(7, new Payload.NoOp())),
                true);

        assertThat(only(Effect.Answer.class, last))
                .as("answers of a diverged state")
                .isEmpty();
        assertThat(last.get(last.size() - 1))
                .isInstanceOfSatisfying(
                        Effect.Stop.class, stop -> assertThat(stop.cause()).isInstanceOf(Diverged.class));
        assertThat(machine.applied().index()).isEqualTo(6);
    }
}
