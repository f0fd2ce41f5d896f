package io.murmuration.core.log;

import static io.murmuration.core.log.ActivatedLogs.T;
import static io.murmuration.core.log.ActivatedLogs.written;
import static io.murmuration.core.log.Logs.all;
import static io.murmuration.core.log.Logs.entries;
import static io.murmuration.core.log.Logs.id;
import static io.murmuration.core.log.Logs.one;
import static io.murmuration.core.log.Logs.peer;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.JournalPrefix;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The commit index and the lineage are stored without an fsync per command. */
class MetadataWritesTest {

    private final ReplicatedLog log = ActivatedLogs.leader();

    private List<Effect> command(long sequenceNumber, long now) {
        log.propose(Logs.GATEWAY, Logs.propose(sequenceNumber, 8, sequenceNumber), new Moment(now, 1_000));
        List<Effect> effects = new ArrayList<>(log.flush(now));
        effects.addAll(log.written(one(effects, Effect.Write.class).sequence(), now));
        effects.addAll(
                log.receive(peer("f"), new LogRpc.Matched(1, 1, log.last().index()), now));
        effects.addAll(log.wake(now));
        return effects;
    }

    @Test
    void underLoadTheCommitIndexSharesAWriteWithEntries() {
        List<Effect> effects = new ArrayList<>();
        for (int sequenceNumber = 1; sequenceNumber <= 1_000; sequenceNumber++) {
            effects.addAll(command(sequenceNumber, sequenceNumber * T / 100));
        }

        assertThat(all(effects, Effect.Write.class)).hasSize(1_000);
        assertThat(written(effects))
                .filteredOn(StoreRecord.CommitNoted.class::isInstance)
                .hasSize(100);
    }

    @Test
    void anIdleLogWritesItOnce() {
        command(1, 0);

        assertThat(written(log.wake(T - 1))).isEmpty();
        assertThat(written(log.wake(T))).containsExactly(new StoreRecord.CommitNoted(2));
        log.written(3, T);
        assertThat(written(log.wake(10 * T))).isEmpty();
    }

    @Test
    void aHealthProbeReportsTheWriteUntilItCompletes() {
        command(1, 0);
        assertThat(one(log.pulse(), Effect.LogPulse.class).writing()).isFalse();

        long write = one(log.wake(T), Effect.Write.class).sequence();
        assertThat(one(log.pulse(), Effect.LogPulse.class).writing()).isTrue();

        log.written(write, T);
        assertThat(one(log.pulse(), Effect.LogPulse.class).writing()).isFalse();
    }

    @Test
    void resultsShareTheWritesOfTheCommitIndex() {
        List<Effect> effects = new ArrayList<>();
        for (int number = 1; number <= 100; number++) {
            effects.addAll(command(number, number * T / 100));
            log.noteResults(results(number + 1, number + 1, 1), false);
        }

        assertThat(all(effects, Effect.Write.class)).hasSize(100);
        assertThat(written(effects)).contains(results(2, 11, 10), results(12, 21, 10));
    }

    @Test
    void aRangeOfResultsEndsAtASnapshotAndAtAGap() {
        log.noteResults(results(1, 2, 1), false);
        log.noteResults(results(3, 3, 2), false);
        log.noteResults(results(4, 4, 4), true);
        log.noteResults(results(7, 7, 8), false);

        assertThat(written(log.noteCommit(1))).startsWith(results(1, 3, 3), results(4, 4, 4), results(7, 7, 8));
    }

    @Test
    void anIdleLogWritesResultsThatArriveAfterTheCommitIndex() {
        command(1, 0);
        log.written(one(log.wake(T), Effect.Write.class).sequence(), T);

        log.noteResults(results(1, 2, 1), false);

        assertThat(written(log.wake(2 * T))).containsExactly(results(1, 2, 1), new StoreRecord.CommitNoted(2));
    }

    private static StoreRecord.ResultsNoted results(long first, long last, long sum) {
        return new StoreRecord.ResultsNoted(first, last, sum, Map.of(7L, -sum));
    }

    @Test
    void aStopWritesItAtOnce() {
        command(1, 0);

        assertThat(written(log.noteCommit(1))).containsExactly(new StoreRecord.CommitNoted(2));
    }

    @Test
    void nothingIsWrittenBeforeTheActivation() {
        ReplicatedLog old = Logs.committed(entries(1, 1, 1), 2, 0);

        assertThat(old.wake(10 * T)).isEmpty();
        assertThat(old.noteCommit(10 * T)).isEmpty();
    }

    @Test
    void theLineageIsRepeatedBeforeEachBase() {
        command(1, 0);
        log.applied(2);
        SnapshotRpc.Held held = new SnapshotRpc.Held(new SnapshotRpc.SnapshotId(peer("l"), 2, 0), id(2, 1), 10);

        List<StoreRecord> records = written(log.compact(held, 0));

        assertThat(records).hasExactlyElementsOfTypes(StoreRecord.LineageNoted.class, StoreRecord.PrefixDropped.class);
        JournalPrefix prefix = new JournalPrefix();
        prefix.next(7, records.get(0));
        assertThat(prefix.next(8, records.get(1)))
                .as("the last record that may be deleted")
                .isEqualTo(6);
    }
}
