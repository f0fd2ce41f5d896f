package io.murmuration.core.model.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.log.Logs;
import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.LogOutline;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.StartingPoint;
import io.murmuration.core.model.StoreRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Compares evicting replays and reads of a random journal with a replay that keeps everything. */
class JournalRangeTest {
    private static final UUID ID = new UUID(1, 1);
    private static final Members FOUNDED = Logs.members("a");

    private final List<StoreRecord> records = new ArrayList<>();
    private final JournalPrefix prefix = new JournalPrefix();
    private final Replay whole = new Replay();
    private int deleted;

    private void store(StoreRecord record) {
        records.add(record);
        whole.add(record);
        deleted = (int) Math.max(deleted, prefix.next(records.size(), record));
    }

    @Test
    void theOutlineAndTheReadsGiveTheWholeLog() {
        Random random = new Random(1);
        store(new StoreRecord.Founded(ID, FOUNDED));
        store(new StoreRecord.BallotCast(new Ballot(10_000, null)));
        for (int step = 1; step <= 2_000; step++) {
            store(next(whole.result(), random));
            if (step % 20 == 0) {
                compare(whole.result(), random);
            }
        }
    }

    private static StoreRecord next(Recovered log, Random random) {
        int kind = random.nextInt(200);
        long end = log.last().index();
        int committed = (int) (log.commit() - log.base().index());
        if (kind < 2 && committed > 1) {
            EntryId last = log.entries().get(random.nextInt(committed - 1)).id();
            var base = new StoreRecord.Base(ID, ID, FOUNDED, log.membersAt(last.index()), log.ballot(), last);
            return kind == 0
                    ? new StoreRecord.PrefixDropped(base)
                    : new StoreRecord.SnapshotInstalled(base, log.last());
        } else if (kind < 40) {
            return new StoreRecord.CommitNoted(random.nextLong(log.commit(), end + 1));
        }
        long first = kind < 50 ? random.nextLong(log.commit(), end + 1) + 1 : end + 1;
        long term = Math.max(1, log.last().term() + (kind < 50 ? 1 : 0));
        Payload payload = kind == 50
                ? new Payload.MembersSet(Logs.members("n" + first))
                : new Payload.Proposed(1, first, 1, Logs.command(random.nextInt(4_000)));
        return new StoreRecord.EntriesAppended(LongStream.range(first, first + random.nextInt(1, 5))
                .mapToObj(index -> new Entry(new EntryId(index, term), 0, payload))
                .toList());
    }

    private void compare(Recovered expected, Random random) {
        Replay replay = new Replay(random.nextInt(5_000));
        records.subList(deleted, records.size()).forEach(replay::add);
        Recovered found = replay.result();
        List<Entry> entries = new ArrayList<>();
        for (LogOutline.Span span : found.evicted().spans()) {
            long next = span.first();
            while (next <= span.last()) {
                JournalRange range = Objects.requireNonNull(prefix.locate(next, span.last(), random.nextInt(100_000)));
                List<Entry> read =
                        range.entries(records.subList((int) range.fromSequence() - 1, (int) range.toSequence()));
                assertThat(range.fromSequence()).isGreaterThan(deleted);
                assertThat(read).isNotEmpty().allMatch(entry -> entry.term() == span.term());
                entries.addAll(read);
                next += read.size();
            }
            EntryId snapshot = new EntryId(span.last(), span.term());
            assertThat(StartingPoint.of(found, snapshot, FOUNDED).records()).isEmpty();
        }
        entries.addAll(found.entries());

        assertThat(entries.equals(expected.entries()))
                .as("the log after %d records", records.size())
                .isTrue();
        assertThat(found.last()).isEqualTo(expected.last());
        assertThat(found.members()).isEqualTo(expected.members());
    }
}
