package io.murmuration.core.snapshot;

import static io.murmuration.core.model.time.SlowLink.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.SnapshotRpc;
import io.murmuration.core.model.SnapshotRpc.Held;
import io.murmuration.core.model.SnapshotRpc.SnapshotChunk;
import io.murmuration.core.model.SnapshotRpc.SnapshotId;
import io.murmuration.core.model.SnapshotRpc.SnapshotPull;
import io.murmuration.core.model.time.Deadline;
import io.murmuration.core.model.time.LinkWindows;
import io.murmuration.core.model.time.SlowLink;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups download their snapshots from one node over a slow link. */
final class SlowDownloadTest {
    private static final Peer HOLDER = new Peer("n1", new UUID(1, 1));
    private static final Peer RECEIVER = new Peer("n2", new UUID(2, 2));
    private static final Duration T = Duration.ofMillis(500);

    private final LinkWindows windows = new LinkWindows();
    private SlowLink link = new SlowLink(1_000_000, 2);
    private SnapshotSettings.Table table = SnapshotSettings.Table.NONE;
    private boolean oldHolder;
    private long loadNanos;
    private long readNanos;
    private long writeNanos;

    private final class Pair {
        final Blocks bytes;
        final Snapshots holder;
        final Snapshots receiver;
        boolean done;
        int loads;

        Pair(int size) {
            byte[] content = new byte[size];
            new SplittableRandom(1).nextBytes(content);
            bytes = Blocks.of(content);
            Held held = new Held(new SnapshotId(HOLDER, 9, bytes.checksum()), new EntryId(9, 1), size);
            SnapshotSettings settings = new SnapshotSettings(1 << 20, T, 1 << 30, table);
            holder = new Snapshots(HOLDER, settings, held);
            receiver = new Snapshots(RECEIVER, settings, null, windows);
            perform(receiver.fetch(held, link.now));
            link.onTick(() -> {
                perform(holder.wake(link.now));
                perform(Deadline.due(receiver.wakeAt(), link.now) ? receiver.wake(link.now) : List.of());
            });
        }

        void perform(List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.Send send && send.node().equals(HOLDER.node())) {
                    link.sendBack(() -> atHolder(send.message()));
                } else if (effect instanceof Effect.Send send) {
                    toReceiver(send.message());
                } else if (effect instanceof Effect.Load load) {
                    loads++;
                    link.after(
                            loadNanos,
                            () -> perform(
                                    table == SnapshotSettings.Table.DISK
                                            ? holder.opened(load.id(), bytes.size(), link.now)
                                            : holder.loaded(load.id(), bytes, link.now)));
                } else if (effect instanceof Effect.Export read) {
                    Blocks piece = read.length() == 0
                            ? Blocks.of()
                            : bytes.slice(read.offset(), read.offset() + read.length());
                    link.after(
                            readNanos,
                            () -> toReceiver(new SnapshotChunk(read.id(), read.offset(), piece, read.last())));
                } else if (effect instanceof Effect.Import write) {
                    link.after(writeNanos, () -> perform(receiver.imported(write.download(), write.end(), link.now)));
                }
                done |= effect instanceof Effect.Decode || effect instanceof Effect.FinishImport;
            }
        }

        void atHolder(SnapshotRpc message) {
            if (oldHolder && message instanceof SnapshotPull pull) {
                assertThat(pull.length()).as("unreadable for 0.3.0").isZero();
                if (pull.id().index() != 9) {
                    toReceiver(new SnapshotRpc.SnapshotGone(pull.id()));
                    return;
                }
            }
            perform(holder.receive(RECEIVER, message, link.now));
        }

        void toReceiver(SnapshotRpc message) {
            link.send(
                    message instanceof SnapshotChunk chunk ? chunk.bytes().size() : 0,
                    () -> perform(receiver.receive(HOLDER, message, link.now)));
        }
    }

    private void download(int groups, int size) {
        List<Pair> pairs = Stream.generate(() -> new Pair(size)).limit(groups).toList();
        link.runUntil(() -> pairs.stream().allMatch(pair -> pair.done));
        assertThat(link.carried).isLessThan(12L * groups * size / 10);
        assertThat(pairs).as("the holder keeps serving").allMatch(pair -> pair.loads == 1);
    }

    @ParameterizedTest
    @CsvSource({
        "50000, 2, 1, 2000000",
        "50000, 2, 20, 100000",
        "1000000, 200, 1, 8000000",
        "1000000, 2, 100, 50000",
        "30000000, 20, 1, 30000000"
    })
    void downloadsFillTheLinkWithoutDuplicatesOrALongQueue(long rate, int roundTrip, int groups, int size) {
        link = new SlowLink(rate, roundTrip);

        download(groups, size);

        assertThat(link.now).isLessThan(link.nanosFor(13L * groups * size / 10));
        assertThat(link.longestQueue).isLessThan(T.toNanos());
    }

    @ParameterizedTest
    @CsvSource({"8000, 0, 0, 12", "0, 700, 0, 30", "0, 0, 20000, 25"})
    void slowDisksCauseNoDuplicates(long loadMillis, long readMillis, long writeMillis, long secondsMax) {
        link.bytesPerSecond = 10_000_000;
        table = SnapshotSettings.Table.DISK;
        loadNanos = loadMillis * MILLI;
        readNanos = readMillis * MILLI;
        writeNanos = writeMillis * MILLI;

        download(1, 10_000_000);

        assertThat(link.now).isLessThan(secondsMax * 1_000 * MILLI);
    }

    @ParameterizedTest
    @CsvSource({"SLOW, 1", "ERRATIC, 1", "ERRATIC, 16", "PAUSING, 1"})
    void aSlowNodeOnAFastLinkGetsAWideWindow(SlowLink.Receiver receiver, int groups) {
        link.bytesPerSecond = 100_000_000;
        link.after(5 * MILLI, () -> link.receiver = receiver);

        download(groups, 8_000_000 / groups);

        assertThat(link.now).isLessThan(40 * T.toNanos());
    }

    @Test
    void downloadsOfSnapshotsThatAreGoneLeaveTheLinkFree() {
        for (int failed = 0; failed < 5; failed++) {
            replaceSnapshot(new Pair(4_000));
            runFor(10 * MILLI);
        }

        long start = link.now;
        download(1, 4_000);

        assertThat(link.now - start).isLessThan(T.toNanos() / 10);
    }

    @Test
    void aSnapshotIsServedFromTheFirstProbeOn() {
        link = new SlowLink(1_000_000, 100);
        Pair pair = new Pair(20_000);
        runFor(75 * MILLI);

        replaceSnapshot(pair);
        runFor(2 * T.toNanos());

        assertThat(pair.done).isTrue();
    }

    @Test
    void aDownloadStartsAlthoughSnapshotsFollowEachOtherWithinARoundTrip() {
        link = new SlowLink(1_000_000, 100);
        Pair pair = new Pair(20_000);
        for (long index = 10; index < 100 && !pair.done; index++) {
            pair.holder.encoded(new EntryId(index, 1), pair.bytes, pair.bytes.checksum());
            pair.perform(pair.holder.saved(index));
            Held offer = pair.holder.newest();
            link.send(0, () -> pair.perform(pair.receiver.fetch(offer, link.now)));
            runFor(30 * MILLI);
        }

        assertThat(pair.done).isTrue();
    }

    private void runFor(long nanos) {
        long end = link.now + nanos;
        link.runUntil(() -> link.now >= end);
    }

    private static void replaceSnapshot(Pair pair) {
        pair.holder.encoded(new EntryId(10, 1), pair.bytes, pair.bytes.checksum());
        pair.holder.saved(10);
    }

    @Test
    void anOlderHolderIsAskedOnceForEachWholeChunk() {
        link.bytesPerSecond = 50_000;
        oldHolder = true;

        download(1, 3_000_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyLostChunksAreRequestedAgain(boolean old) {
        link.losesEvery = 10;
        oldHolder = old;

        download(1, 12_000_000);

        assertThat(link.now).isLessThan(2 * link.nanosFor(12_000_000));
    }
}
