package io.murmuration.core.log;

import static io.murmuration.core.log.Logs.peer;
import static io.murmuration.core.model.time.SlowLink.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.LogRpc;
import io.murmuration.core.model.LogRpc.AppendEntries;
import io.murmuration.core.model.Payload;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LinkWindows;
import io.murmuration.core.model.time.SlowLink;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader l replicates to a over a slow link, while b acknowledges everything at once. */
final class LogCatchUpTest {
    private static final long T = Logs.T.toNanos();

    private LinkWindows windows = new LinkWindows();
    private SlowLink link = new SlowLink(1_000_000, 2);
    private long fsync = MILLI;

    private final class Pair {
        final ReplicatedLog leader;
        final ReplicatedLog follower = Logs.closed("a", Logs.working("a", "b", "l"), List.of());
        final List<Entry> entries;
        boolean down;
        long proposed;

        Pair(int count, int bytes) {
            Encoded command = Logs.command(bytes);
            entries = LongStream.rangeClosed(1, count)
                    .mapToObj(index -> new Entry(Logs.id(index, 1), 0, new Payload.Proposed(2, index, 1, command)))
                    .toList();
            leader = Logs.closed("l", Logs.working("a", "b", "l"), entries);
            leader.shareLinks(windows);
            leader.fence(2, 1, link.now);
            follower.fence(2, 1, link.now);
            fromLeader(leader.lead(2, new Moment(link.now, 0)));
            link.onTick(() -> fromLeader(Deadline.due(leader.wakeAt(), link.now) ? leader.wake(link.now) : List.of()));
        }

        void propose(int bytes) {
            proposed++;
            fromLeader(leader.propose(Logs.GATEWAY, Logs.propose(proposed, bytes, proposed), new Moment(link.now, 0)));
            fromLeader(leader.flush(link.now));
        }

        boolean caughtUp() {
            return follower.commit() == leader.last().index();
        }

        void fromLeader(List<Effect> effects) {
            for (Effect.Write write : Logs.all(effects, Effect.Write.class)) {
                link.after(0, () -> fromLeader(leader.written(write.sequence(), link.now)));
            }
            for (AppendEntries append : Logs.sent(effects, "b", AppendEntries.class)) {
                LogRpc reply = new LogRpc.Matched(
                        2, append.sequence(), append.verified().index());
                link.after(0, () -> fromLeader(leader.receive(peer("b"), reply, link.now)));
            }
            for (LogRpc message : Logs.sent(effects, "a", LogRpc.class)) {
                link.send(
                        message instanceof AppendEntries append ? Entry.size(append.entries()) : 0,
                        () -> fromFollower(down ? List.of() : follower.receive(peer("l"), message, link.now)));
            }
        }

        void fromFollower(List<Effect> effects) {
            for (Effect.Read read : Logs.all(effects, Effect.Read.class)) {
                fromFollower(follower.entriesRead(read.number(), Logs.read(entries, read), null, link.now));
            }
            for (Effect.Write write : Logs.all(effects, Effect.Write.class)) {
                link.after(fsync, () -> fromFollower(follower.written(write.sequence(), link.now)));
            }
            for (LogRpc reply : Logs.sent(effects, "l", LogRpc.class)) {
                link.sendBack(() -> fromLeader(leader.receive(peer("a"), reply, link.now)));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "50000, 2, 1, 1000, 1000",
        "50000, 2, 1, 10, 120000",
        "50000, 2, 10, 100, 1000",
        "1000000, 2, 1, 800, 10000",
        "1000000, 200, 1, 160, 50000",
        "1000000, 2, 100, 8, 10000",
        "1000000, 2, 20, 4, 120000",
        "50000000, 20, 50, 80, 50000"
    })
    void groupsFillTheLinkWithoutDuplicatesOrALongQueue(long rate, int roundTrip, int groups, int count, int bytes) {
        link = new SlowLink(rate, roundTrip);
        List<Pair> pairs =
                Stream.generate(() -> new Pair(count, bytes)).limit(groups).toList();
        long missing = (long) groups * count * pairs.get(0).leader.entry(1).size();

        link.runUntil(() -> pairs.stream().allMatch(Pair::caughtUp));

        assertThat(link.carried).isLessThan(missing * 12 / 10);
        assertThat(link.now).isLessThan(link.nanosFor(missing) * 13 / 10);
        assertThat(link.longestQueue).isLessThan(T * 7 / 10 + link.nanosFor(bytes));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 400, 3_000})
    void aSlowDiskGetsNoDuplicatesAndLargeBatches(int fsyncMillis) {
        link.bytesPerSecond = 100_000_000;
        fsync = fsyncMillis * MILLI;

        link.runUntil(new Pair(800, 10_000)::caughtUp);

        assertThat(link.carried).isLessThan(8_400_000);
        assertThat(link.now / fsync).isLessThan(25);
    }

    @ParameterizedTest
    @CsvSource({
        "SLOW, 1, 1",
        "SLOW, 16, 1",
        "ERRATIC, 1, 1",
        "ERRATIC, 16, 1",
        "ERRATIC, 16, 400",
        "PAUSING, 1, 1",
        "PAUSING, 16, 1"
    })
    void aSlowFollowerOnAFastLinkGetsAWideWindow(SlowLink.Receiver receiver, int groups, int fsyncMillis) {
        link.bytesPerSecond = 100_000_000;
        fsync = fsyncMillis * MILLI;
        List<Pair> pairs = Stream.generate(() -> new Pair(8_000 / groups, 1_000))
                .limit(groups)
                .toList();
        link.runUntil(() -> link.carried > 30_000);
        link.receiver = receiver;

        link.runUntil(() -> pairs.stream().allMatch(Pair::caughtUp));

        assertThat(link.carried).isLessThan(10_000_000);
        assertThat(link.now).isLessThan(40 * T);
    }

    @ParameterizedTest
    @CsvSource({
        "SLOW, 50000, 1",
        "SLOW, 500000, 16",
        "ERRATIC, 50000, 1",
        "ERRATIC, 500000, 16",
        "PAUSING, 50000, 16",
        "PAUSING, 500000, 1"
    })
    void aSlowFollowerOnANarrowLinkGetsNoLongQueue(SlowLink.Receiver receiver, int rate, int groups) {
        link.bytesPerSecond = rate;
        link.receiver = receiver;
        List<Pair> pairs = Stream.generate(() -> new Pair(rate / 50 / groups, 1_000))
                .limit(groups)
                .toList();

        link.runUntil(() -> pairs.stream().allMatch(Pair::caughtUp));

        // A pause hides the queue that drains during it.
        assertThat(link.longestQueue).isLessThan(T * (receiver == SlowLink.Receiver.PAUSING ? 25 : 13) / 10);
    }

    @Test
    void nodesThatShareANarrowLinkDoNotTakeEachOthersQueuesForASlowFollower() {
        link.bytesPerSecond = 200_000;
        List<Pair> pairs = Stream.generate(() -> {
                    windows = new LinkWindows();
                    return new Pair(2_000, 1_000);
                })
                .limit(4)
                .toList();

        link.runUntil(() -> pairs.stream().allMatch(Pair::caughtUp));

        assertThat(link.longestQueue).isLessThan(T);
    }

    @Test
    void theQueueOfASlowFollowerShrinksWhenTheBandwidthFalls() {
        link.bytesPerSecond = 10_000_000;
        Pair pair = new Pair(2_500, 2_000);
        link.runUntil(() -> link.carried > 30_000);
        link.receiver = SlowLink.Receiver.SLOW;
        link.runUntil(() -> link.carried > 2_000_000);
        assertThat(link.now).as("the window has grown").isLessThan(20 * T);
        link.bytesPerSecond = 100_000;
        long oneWindowLater = link.now + link.nanosFor(1_400_000);
        link.runUntil(() -> link.now > oneWindowLater);
        link.longestQueue = 0;

        link.runUntil(pair::caughtUp);

        assertThat(link.longestQueue).isPositive().isLessThan(T);
    }

    @Test
    void anEntryThatWaitsForTheDiskIsSentOnce() {
        Pair pair = new Pair(1, 10);
        link.runUntil(pair::caughtUp);
        fsync = 4 * T;
        pair.propose(100_000);

        link.runUntil(() -> pair.leader.matched().get("a") == 3);

        assertThat(link.carried).isBetween(100_000L, 110_000L);
    }

    @Test
    void aFollowerWhoseDiskStallsIsStillHeard() {
        Pair pair = new Pair(1, 10);
        link.runUntil(pair::caughtUp);
        fsync = 100 * T;
        pair.propose(500);

        link.runUntil(() -> link.now > 20 * T);

        assertThat(pair.leader.view(link.now).leading().followers().get(0).silence())
                .isLessThan(2 * T);
    }

    @ParameterizedTest
    @ValueSource(ints = {10_000, 100_000})
    void aFollowerWithASlowFoldIsSentLittleThatItRefuses(int bytes) {
        link.bytesPerSecond = 100_000_000;
        Pair pair = new Pair(8_000_000 / bytes, bytes);
        pair.follower.share(1 << 20, true, 0);
        link.onTick(() -> pair.fromFollower(
                pair.follower.applied(Math.min(pair.follower.commit(), 100 * link.now / MILLI / bytes))));

        link.runUntil(pair::caughtUp);

        assertThat(link.carried).isLessThan(8_000_000 * 3 / 2);
        assertThat(link.now).as("the fold takes 80 s").isBetween(60_000 * MILLI, 80_000 * MILLI);
    }

    @Test
    void loadBeyondTheBandwidthDelaysNeitherCommitsNorHeartbeats() {
        link.bytesPerSecond = 50_000;
        Pair pair = new Pair(1, 10);
        link.runUntil(pair::caughtUp);
        link.onTick(() -> {
            assertThat(pair.leader.commit()).isEqualTo(2 + pair.proposed);
            if (pair.proposed < 200) {
                pair.propose(5_000);
            }
        });

        link.runUntil(() -> pair.proposed == 200 && pair.caughtUp());

        assertThat(link.carried).isLessThan(1_200_000);
        assertThat(link.longestQueue).isLessThan(T);
    }

    @Test
    void theQueueShrinksWhenTheBandwidthFalls() {
        link.bytesPerSecond = 10_000_000;
        Pair pair = new Pair(2_000, 2_000);
        link.runUntil(() -> link.carried > 2_000_000);
        link.bytesPerSecond = 100_000;
        link.runUntil(() -> link.carried > 3_500_000);
        link.longestQueue = 0;

        link.runUntil(pair::caughtUp);

        assertThat(link.carried).isLessThan(4_400_000);
        assertThat(link.longestQueue).isLessThan(T / 2);
    }

    @Test
    void aFollowerThatReturnsOverASlowerLinkGetsNoLongQueue() {
        link.bytesPerSecond = 10_000_000;
        Pair pair = new Pair(2_500, 2_000);
        link.runUntil(() -> link.carried > 2_000_000);
        pair.down = true;
        long returnsAt = link.now + 2 * T;
        link.runUntil(() -> link.now > returnsAt);

        pair.down = false;
        link.bytesPerSecond = 100_000;
        link.longestQueue = 0;
        link.runUntil(pair::caughtUp);

        assertThat(link.longestQueue).isLessThan(T);
    }

    @Test
    void aLostLastMessageIsSentAgainWithinATimeout() {
        Pair pair = new Pair(1, 10);
        link.runUntil(pair::caughtUp);
        long began = link.now;
        pair.down = true;
        pair.propose(10_000);
        link.after(T / 4, () -> pair.down = false);

        link.runUntil(pair::caughtUp);

        assertThat(link.now - began).isLessThan(T);
    }

    @Test
    void catchUpContinuesOverALossyLink() {
        link.losesEvery = 20;

        link.runUntil(new Pair(400, 10_000)::caughtUp);

        assertThat(link.now).isLessThan(2 * link.nanosFor(4_000_000));
    }

    @Test
    void aReplicaThatStopsDoesNotKeepTheWindowFromOtherGroups() {
        Pair stopping = new Pair(50, 100_000);
        link.runUntil(() -> stopping.follower.commit() > 5);
        stopping.down = true;
        long began = link.now;

        link.runUntil(new Pair(10, 10_000)::caughtUp);

        assertThat(link.now - began).isLessThan(2 * T);
    }
}
