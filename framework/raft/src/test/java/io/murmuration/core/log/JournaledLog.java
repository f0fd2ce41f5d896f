package io.murmuration.core.log;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.Replay;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.StoreRecord;
import io.murmuration.core.model.storage.JournalPrefix;
import io.murmuration.core.model.storage.JournalRange;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;

/** The log of node l on a journal in memory. Writes and folds end at once, reads only on request. */
final class JournaledLog {
    static final long HEAP_BYTES = 64 << 10;
    static final long T = Logs.T.toNanos();

    final ArrayDeque<Effect.Read> reads = new ArrayDeque<>();
    final List<Effect> effects = new ArrayList<>();
    final List<Entry> written = new ArrayList<>();
    final List<Entry> applied = new ArrayList<>();
    ReplicatedLog log;
    long now;
    long heapPeak;

    private final List<StoreRecord> records = new ArrayList<>();
    private final JournalPrefix prefix = new JournalPrefix();
    private final long tailBytes;
    private final List<String> acknowledging;
    private long commands;

    /** Leads term 1. Follower b acknowledges all that is written, and a is silent. */
    JournaledLog() {
        this(0);
    }

    JournaledLog(long tailBytes) {
        this(tailBytes, Logs.working("a", "b", "l"), List.of("b"));
    }

    JournaledLog(long tailBytes, Members members, List<String> acknowledging) {
        this.tailBytes = tailBytes;
        this.acknowledging = acknowledging;
        records.add(new StoreRecord.Founded(Logs.GATEWAY_ID, members));
        records.add(new StoreRecord.BallotCast(new Ballot(1, null)));
        log = recovered();
        perform(log.machineReady(0));
        perform(log.fence(1, 1, now));
        perform(log.lead(1, new Moment(now, 1)));
    }

    Recovered replay() {
        Replay replay = new Replay(0);
        // The Store would fill the ballot into each base.
        records.stream()
                .limit(prefix.obsolete())
                .filter(StoreRecord.BallotCast.class::isInstance)
                .forEach(replay::add);
        records.stream().skip(prefix.obsolete()).forEach(replay::add);
        return replay.result();
    }

    private ReplicatedLog recovered() {
        return new ReplicatedLog(Logs.peer("l"), new LogSettings(Logs.T, HEAP_BYTES, tailBytes), replay());
    }

    /** Replaces stored records, as if an older release had written them. */
    void rewrite(UnaryOperator<StoreRecord> older) {
        records.replaceAll(older);
    }

    void restart() {
        perform(log.noteCommit(now));
        applied.clear();
        log = recovered();
        perform(log.machineReady(log.base().index()));
        perform(log.fence(1, 1, now));
    }

    /** Commits commands of this size, one record each. */
    void write(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            perform(log.propose(Logs.GATEWAY, Logs.propose(++commands, bytes, commands), new Moment(now, 1)));
            perform(log.flush(now));
            acknowledging.forEach(node -> from(
                    node,
                    new LogRpc.Matched(log.fence(), Long.MAX_VALUE, log.last().index())));
        }
    }

    long snapshot(long size) {
        long index = log.commit();
        perform(log.compact(
                new SnapshotRpc.Held(new SnapshotRpc.SnapshotId(Logs.peer("l"), index, 7), log.id(index), size), now));
        return index;
    }

    void from(String node, LogRpc message) {
        perform(log.receive(Logs.peer(node), message, now));
    }

    /** Answers the oldest read from the journal. */
    void read() {
        Effect.Read read = reads.element();
        JournalRange range = Objects.requireNonNull(prefix.locate(read.first(), read.last(), read.bytesMax()));
        read(range.entries(records.subList((int) range.fromSequence() - 1, (int) range.toSequence())));
    }

    void read(List<Entry> result) {
        perform(log.entriesRead(reads.remove().number(), result, null, now));
    }

    void perform(List<Effect> next) {
        heapPeak = Math.max(heapPeak, log.bytes());
        effects.addAll(next);
        reads.addAll(Logs.all(next, Effect.Read.class));
        for (Effect.Write write : Logs.all(next, Effect.Write.class)) {
            write.records().forEach(this::store);
            perform(log.written(write.sequence(), now));
        }
        List<Effect.Committed> committed = Logs.all(next, Effect.Committed.class);
        committed.forEach(slice -> applied.addAll(slice.entries()));
        if (!committed.isEmpty()) {
            perform(log.applied(applied.get(applied.size() - 1).index()));
        }
    }

    private void store(StoreRecord record) {
        records.add(record);
        prefix.next(records.size(), record);
        if (record instanceof StoreRecord.EntriesAppended appended) {
            written.addAll(appended.entries());
        }
    }
}
