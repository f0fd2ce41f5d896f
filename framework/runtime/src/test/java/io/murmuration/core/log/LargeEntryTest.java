package io.murmuration.core.log;

import static io.murmuration.core.log.EvaluatingGroup.HEAP_BYTES;
import static io.murmuration.core.log.EvaluatingGroup.ON_TIME;
import static io.murmuration.core.log.EvaluatingGroup.T;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.log.EvaluatingGroup.Node;
import io.murmuration.core.log.EvaluatingGroup.Packet;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.persistence.journal.AtomicAppend;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Entries that exceed a message, and every memory limit of their logs. */
final class LargeEntryTest {
    private static final int LARGE = 3 << 20;

    private final EvaluatingGroup group = new EvaluatingGroup(Integer.MAX_VALUE);
    private final Node l = group.l;
    private final Node a = group.a;
    private final Node b = group.b;

    private static void assertApplied(Node node, List<byte[]> results) {
        assertThat(Arrays.deepEquals(node.results().toArray(), results.toArray()))
                .as("%s has applied the results", node.name)
                .isTrue();
    }

    private static void assertSettles(EvaluatingGroup group, List<byte[]> results) {
        group.runUntil(group::isSettled);
        List.of(group.l, group.a, group.b).forEach(node -> assertApplied(node, results));
    }

    private void lose(Predicate<Packet> lost) {
        group.faults = packet -> lost.test(packet) ? List.of() : ON_TIME;
    }

    @Test
    void theLargestResultIsReplicatedRecoveredAndDropped() {
        int size = Payload.Evaluated.RESULT_BYTES_MAX;
        lose(packet -> packet.to().equals(b));
        List<byte[]> results = group.propose(l, 10, size, 10);
        group.runUntil(() -> a.results().size() == 3);
        group.runFor(2 * T);
        a.restart();

        assertThat(a.readBytes).isGreaterThan(size);
        assertThat(a.pieceBytes).isEqualTo(size);
        assertThat(size + 2 * Leader.BATCH_BYTES).isLessThan(AtomicAppend.BYTES_MAX);
        group.runFor(2 * T);
        for (Node node : List.of(l, a)) {
            assertApplied(node, results);
            assertThat(node.log.chargedBytes()).isLessThan(HEAP_BYTES);
            node.perform(node.log.compact(
                    new SnapshotRpc.Held(new SnapshotRpc.SnapshotId(Logs.peer(node.name), 4, 7), node.log.last(), 1),
                    group.now));
            assertThat(node.log.retainedBytes()).isZero();
        }
        assertThat(a.heapPeak).isBetween((long) size, size + size / 8 + HEAP_BYTES);
    }

    @Test
    void piecesOnASlowLinkDelayNoHeartbeatAndCountAsProgress() {
        group.nanosPerByte = 2_000;
        List<byte[]> results = group.propose(l, LARGE);
        long progress = 0;
        for (int timeouts = 0; timeouts < 10; timeouts++) {
            group.runFor(T);
            Effect.LogPulse pulse = Logs.one(l.log.pulse(), Effect.LogPulse.class);
            assertThat(pulse.commit()).isOne();
            assertThat(pulse.pieces()).isGreaterThan(progress);
            progress = pulse.pieces();
        }

        assertSettles(group, results);
        assertThat(group.longestQueueNanos).isLessThan(T / 2);
        assertThat(a.pieceBytes).isEqualTo(LARGE);
    }

    @Test
    void aLostPieceIsSentAgainWithoutTheOthers() {
        AtomicBoolean lost = new AtomicBoolean();
        lose(packet -> packet.to().equals(a)
                && packet.message() instanceof LogRpc.EntryPiece piece
                && piece.offset() > LARGE / 2
                && !lost.getAndSet(true));

        assertSettles(group, group.propose(l, LARGE));
        assertThat(a.pieceBytes).isBetween(LARGE + 1L, LARGE * 5L / 4);
    }

    @Test
    void anEntryThatWasBegunInPiecesAndSentWholeIsNotContinued() {
        EvaluatingGroup narrow = new EvaluatingGroup(16 << 10);
        List<byte[]> results = narrow.propose(narrow.l, 10, 10, 10, 10, 10, 10, 10, 10, 10, 10);
        narrow.runUntil(narrow::isSettled);
        narrow.faults = packet -> packet.from().equals(narrow.b) ? List.of(T / 2) : ON_TIME;
        // Once it is evicted, the first one counts with the average size of those before it.
        results.addAll(narrow.propose(narrow.l, 120 << 10, LARGE));
        narrow.runUntil(() -> narrow.a.results().size() == results.size());
        assertThat(narrow.b.pieceBytes).isBetween(1L, (120L << 10) - 1);
        narrow.faults = packet -> ON_TIME;

        assertSettles(narrow, results);
    }

    @Test
    void aFollowerThatRestartsGetsThePiecesThatItHasForgotten() {
        List<byte[]> results = group.propose(l, LARGE);
        group.runUntil(() -> a.pieceBytes > LARGE / 2);
        assertThat(a.log.chargedBytes()).isGreaterThan(LARGE);
        a.restart();

        assertSettles(group, results);
    }

    @Test
    void latePiecesOfADeposedLeaderAreNotMixedWithItsSuccessors() {
        group.faults =
                packet -> packet.message() instanceof LogRpc.EntryPiece piece && piece.term() == 1 && piece.offset() > 0
                        ? List.of(T / 20, T / 10, T)
                        : ON_TIME;
        group.propose(l, 10, LARGE);
        group.runUntil(() -> b.log.chargedBytes() > LARGE && l.results().size() == 1);
        List<byte[]> results = new ArrayList<>(l.results());
        group.elect(a, 2);
        assertThat(b.log.chargedBytes()).isLessThan(HEAP_BYTES);
        results.addAll(group.propose(a, LARGE));

        assertSettles(group, results);
    }

    @Test
    void aNewLeaderCommitsALargeEntryThatFillsTheLogsOfItsFollowers() {
        lose(packet -> packet.message() instanceof LogRpc.Matched matched && matched.term() == 1);
        List<byte[]> results = group.propose(l, LARGE);
        group.runUntil(() -> a.log.last().index() == 2 && b.log.last().index() == 2);
        group.elect(a, 2);

        assertSettles(group, results);
    }

    @Test
    void aFullLeaderBeginsNoDryRunUntilItsMachineHasCaughtUp() {
        l.applies = false;
        List<byte[]> results = group.propose(l, LARGE, LARGE, LARGE);
        group.runFor(4 * T);
        assertThat(l.log.last().index()).isEqualTo(2);
        assertThat(l.log.view(group.now).leading().heldBy()).isEqualTo(HoldReason.LOG_FULL);

        l.applies = true;
        l.perform(l.log.applied(2));
        group.runFor(T / 20);
        assertThat(l.log.last().index()).isGreaterThan(2);
        assertSettles(group, results);
    }

    @Test
    void aFollowerWhoseMachineStallsAcceptsNoFurtherLargeEntry() {
        a.applies = false;
        List<byte[]> results = group.propose(l, LARGE, LARGE, LARGE, LARGE);
        group.runFor(10 * T);
        // It learns that the first is committed only with the second.
        assertThat(a.log.last().index()).isEqualTo(3);
        assertThat(a.pieceBytes).isLessThan(4L * LARGE);

        a.applies = true;
        a.perform(a.log.applied(a.applied.size()));
        assertSettles(group, results);
    }

    @Test
    void aLargeEntryHasItsOwnJournalRecord() {
        group.propose(l, 10, 10, LARGE);

        assertThat(l.records)
                .filteredOn(StoreRecord.EntriesAppended.class::isInstance)
                .extracting(record ->
                        ((StoreRecord.EntriesAppended) record).entries().size())
                .containsExactly(1, 2, 1);
    }

    @Test
    void aLeaderReadsAndSendsNothingWhileAnotherGroupHasTheTurn() {
        assertThat(l.links.largeEntriesTo("a").join(this, 16 << 20, 0, group.now + 5 * T, group.now))
                .isTrue();
        List<byte[]> results = group.propose(l, 10, LARGE);
        group.runFor(4 * T);
        assertThat(a.pieceBytes).isZero();
        assertThat(l.log.chargedBytes()).isLessThan(HEAP_BYTES);

        assertSettles(group, results);
        assertThat(l.links.largeEntriesTo("a").join(this, 16 << 20, 0, group.now, group.now))
                .isTrue();
    }

    @Test
    void aStartingReplicaReadsNoLargeEntryWhileAnotherGroupHasTheTurn() {
        List<byte[]> results = group.propose(l, 10, LARGE);
        group.runFor(3 * T);
        assertThat(a.links.applying().join(this, 16 << 20, 0, group.now + 2 * T, group.now))
                .isTrue();
        a.restart();
        group.runFor(T);
        assertThat(a.results().size()).isOne();
        assertThat(a.readBytes).isLessThan(LARGE);

        assertSettles(group, results);
        assertThat(a.links.applying().join(this, 16 << 20, 0, group.now, group.now))
                .isTrue();
    }

    @Test
    void resultsSurviveLossDuplicationReorderingAndRestarts() {
        long first = Long.getLong("seed", new Random().nextLong());
        System.out.println("seed " + first);
        for (int run = 0; run < Integer.getInteger("runs", 20); run++) {
            Random random = new Random(first + run);
            EvaluatingGroup faulty = new EvaluatingGroup(500);
            faulty.faults = packet -> random.longs(
                            random.nextInt(10) == 0 ? 0 : random.nextInt(1, 3),
                            0,
                            random.nextInt(20) == 0 ? 2 * T : T / 50)
                    .boxed()
                    .toList();
            List<byte[]> results =
                    faulty.propose(faulty.l, random.ints(10, 0, 5_000).toArray());
            faulty.runFor(random.nextLong(4 * T));
            faulty.a.restart();
            faulty.runFor(random.nextLong(4 * T));
            faulty.elect(faulty.l, 2);

            assertSettles(faulty, results);
        }
    }
}
