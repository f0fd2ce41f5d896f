package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.log.Logs.working;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Ballot;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Lineage;
import io.murmuration.core.model.LogOutline;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.Recovered;
import io.murmuration.core.model.ReplicaMetadata;
import io.murmuration.core.model.flow.LinkWindow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower whose log is full: no time passes, and only messages between these two are delivered. */
final class FullFollowerTest {
    private static final int BYTES = 1_000;

    private static List<Entry> many(int count) {
        List<Entry> entries = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            entries.add(new Entry(new EntryId(i, 1), 0, new Payload.Proposed(1, i, 1, Logs.command(BYTES))));
        }
        return entries;
    }

    private static ReplicatedLog log(String self, long logBytesMax, List<Entry> entries, long commit) {
        Recovered read = new Recovered(
                peer(self).incarnation(),
                Logs.GATEWAY_ID,
                new Ballot(1, null),
                EntryId.NONE,
                working("a", "b", "l"),
                working("a", "b", "l"),
                entries,
                new ReplicaMetadata(commit, Lineage.EMPTY, null, null, null));
        ReplicatedLog log = new ReplicatedLog(peer(self), new LogSettings(Logs.T, logBytesMax, 1 << 20), read);
        log.machineReady(0);
        return log;
    }

    @Test
    void aFollowerWhoseMachineLagsTakesNoMoreThanItsShareOfAFullNode() {
        List<Entry> entries = many(2_001);
        ReplicatedLog follower = log("a", 64 << 20, entries.subList(0, 1_999), 0);
        follower.fence(2, 1, 0);
        follower.share(1 << 20, true, 0);
        EntryId last = follower.last();
        long nonce = Logs.introduce(follower, "l", 2);

        // Nothing is committed, and only further entries can change that.
        follower.receive(
                peer("l"), new LogRpc.AppendEntries(2, 1, last, entries.subList(1_999, 2_000), 2_000, nonce), 0);
        LogRpc next = new LogRpc.AppendEntries(2, 2, follower.last(), entries.subList(2_000, 2_001), 2_000, nonce);
        follower.written(1, 0);
        follower.receive(peer("l"), next, 0);
        assertThat(follower.last().index()).isEqualTo(2_000);

        for (int index = 1; index <= 1_500; index++) {
            List<Effect> effects = follower.applied(index);
            while (!Logs.all(effects, Effect.Read.class).isEmpty()) {
                Effect.Read read = Logs.one(effects, Effect.Read.class);
                effects = follower.entriesRead(read.number(), Logs.read(entries, read), null, 0);
            }
        }
        follower.receive(peer("l"), next, 0);
        assertThat(follower.last().index()).isEqualTo(2_001);
    }

    @Test
    void aFollowerWithoutRoomIsNotSentTheSameAgainAndAgain() {
        ReplicatedLog leader = log("l", 64 << 20, many(2_000), 0);
        ReplicatedLog full = log("a", 50 * BYTES, many(100), 1); // twice the bound is reached; its fold hangs
        leader.fence(2, 1, 0);
        full.fence(2, 1, 0);

        long bytes = 0;
        int messages = 0;
        ArrayDeque<LogRpc> toFollower = new ArrayDeque<>();
        ArrayDeque<LogRpc> toLeader = new ArrayDeque<>();
        Logs.sent(leader.lead(2, new Moment(0, 1)), "a", LogRpc.class).forEach(toFollower::add);
        while (messages < 10_000 && !(toFollower.isEmpty() && toLeader.isEmpty())) {
            if (!toFollower.isEmpty()) {
                LogRpc next = toFollower.remove();
                if (next instanceof LogRpc.AppendEntries append) {
                    messages++;
                    bytes += append.entries().stream().mapToLong(Entry::size).sum();
                }
                Logs.sent(full.receive(peer("l"), next, 0), "l", LogRpc.class).forEach(toLeader::add);
            } else {
                Logs.sent(leader.receive(peer("a"), toLeader.remove(), 0), "a", LogRpc.class)
                        .forEach(toFollower::add);
            }
        }

        assertThat(full.last().index()).isEqualTo(100);
        assertThat(messages).as("messages at one moment, with %,d bytes", bytes).isLessThan(20);
    }

    @Test
    void aLogThatIsFullOnlyBrieflyKeepsAboutHalfOfItsWindow() {
        Progress progress = new Progress(peer("a"), new CatchUpPacer(new LinkWindow(), Logs.T.toNanos()), 101, 0, 0);
        LogTail tail = new LogTail(EntryId.NONE, LogOutline.EMPTY, many(1_000), 0);
        progress.matched(progress.sent(0, 0, 0, 0), 100, tail, Logs.T.toNanos(), 0);
        long refused = progress.sent(400, 400 * BYTES, 0, 0);
        progress.sent(400, 400 * BYTES, 0, 0);

        progress.matched(refused, 100, tail, Logs.T.toNanos(), 0);
        assertThat(progress.roomBytes()).isEqualTo(400L * BYTES);
        for (int probe = 0; probe < 2; probe++) {
            progress.matched(progress.sent(0, 0, 0, 0), 99, tail, Logs.T.toNanos(), 0);
        }

        assertThat(progress.roomBytes()).isBetween(350L * BYTES, 360L * BYTES);
    }
}
