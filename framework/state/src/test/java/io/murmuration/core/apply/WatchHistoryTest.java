package io.murmuration.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.machine.Changed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class WatchHistoryTest {
    /** Includes the overhead of {@link Encoded#size}. */
    private static final int OVERHEAD = WatchHistory.OVERHEAD + 16;

    private static final int SIZE = OVERHEAD + 10;

    /** Commands and replies of any length. */
    private static final Codec CODEC = new Codec() {
        @Override
        public Encoded encode(Object value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Object decode(Encoded encoded) {
            return new Till.Pay(Arrays.hashCode(encoded.bytes()) + " of " + encoded.bytes().length);
        }
    };

    private static Encoded command(long index, int bytes) {
        byte[] content = new byte[bytes];
        Arrays.fill(content, (byte) index);
        return new Encoded(1, "", content);
    }

    private static void add(WatchHistory history, long index, int bytes) {
        history.add(new EntryId(index, 1), LogTime.START, command(index, bytes), new Reply.Declined(""));
    }

    private static WatchHistory of(long bytesMax, long... indices) {
        WatchHistory history = new WatchHistory(CODEC, new UUID(0, 0), bytesMax);
        for (long index : indices) {
            add(history, index, 10);
        }
        return history;
    }

    private static List<Long> all(WatchHistory history, long from) {
        return history.from(from, Integer.MAX_VALUE, Long.MAX_VALUE).stream()
                .map(Changed::index)
                .toList();
    }

    @Test
    void keepsLargeCommandsWithoutCopyingThem() {
        WatchHistory history = of(100_000);
        Encoded large = command(2, Entry.SHARED_BYTES_MIN);
        add(history, 1, 10);
        history.add(new EntryId(2, 1), LogTime.START, large, new Reply.Replied(command(7, 3)));
        add(history, 3, Entry.SHARED_BYTES_MIN - 1);
        large.bytes()[0]++;

        List<Changed> read = history.from(1, 3, Long.MAX_VALUE);

        assertThat(read)
                .<Object>extracting(Changed::command)
                .containsExactly(
                        CODEC.decode(command(1, 10)),
                        CODEC.decode(large),
                        CODEC.decode(command(3, Entry.SHARED_BYTES_MIN - 1)));
        assertThat(read.get(1).outcome()).isEqualTo(new Changed.Replied(CODEC.decode(command(7, 3))));
    }

    @Test
    void readsFromAnyIndexIncludingThoseBetweenCommands() {
        WatchHistory history = of(10_000, 2, 3, 7);

        assertThat(history.oldest()).isEqualTo(1);
        assertThat(all(history, 1)).containsExactly(2L, 3L, 7L);
        assertThat(all(history, 4)).containsExactly(7L);
        assertThat(all(history, 8)).isEmpty();
    }

    @Test
    void returnsEachCommandWithItsMetadataAndOutcome() {
        WatchHistory history = new WatchHistory(Till.CODEC, new UUID(0, 0), 100_000);
        LogTime time = new LogTime(1_700_000_000_123L, 4_500);
        Till.Pay pay = new Till.Pay("at 5");
        history.add(new EntryId(5, 2), time, Till.encoded(pay), new Reply.Replied(Till.encoded(17L)));
        history.add(new EntryId(6, 2), time, Till.encoded(new Till.Refuse("six")), new Reply.Declined("no"));
        history.add(new EntryId(7, 3), time, Till.encoded(new Till.Ask()), new Reply.Unencodable("too large"));

        assertThat(history.from(5, 9, Long.MAX_VALUE))
                .containsExactly(
                        new Changed(time.meta(5, 2), pay, new Changed.Replied(17L)),
                        new Changed(time.meta(6, 2), new Till.Refuse("six"), new Changed.Rejected("no")),
                        new Changed(time.meta(7, 3), new Till.Ask(), new Changed.ReplyLost("too large")));
    }

    @Test
    void evictsTheOldestAtItsLimitAndReportsTheFirstRetainedIndex() {
        WatchHistory history = of(3 * SIZE, 2, 3, 7, 8);

        assertThat(history.oldest()).isEqualTo(3);
        assertThat(history.bytes()).isEqualTo(3 * SIZE);
        assertThat(all(history, 3)).containsExactly(3L, 7L, 8L);
        assertThat(history.folded(2)).isTrue();
    }

    @Test
    void shrinksOnRequestButKeepsRoomForOneCommand() {
        WatchHistory history = new WatchHistory(CODEC, new UUID(0, 0), 1 << 20);
        for (long index = 1; index <= 4; index++) {
            add(history, index, 100 << 10);
        }

        history.markWatched();
        history.keep(1);
        assertThat(all(history, 1)).containsExactly(3L, 4L);

        history.keep(Long.MAX_VALUE);
        add(history, 5, 100 << 10);
        assertThat(all(history, 1)).containsExactly(3L, 4L, 5L);
    }

    /** As on a node with many groups that are busy in turn. */
    @Test
    void shrinkingReleasesCapacity() {
        WatchHistory history = new WatchHistory(CODEC, new UUID(0, 0), 16 << 20);
        for (long index = 1; index <= 100_000; index++) {
            add(history, index, 10);
        }
        assertThat(history.room()).isGreaterThanOrEqualTo(100_000);

        history.markWatched();
        history.keep(1);

        List<Long> kept = all(history, history.oldest());
        assertThat(kept).startsWith(history.oldest()).endsWith(100_000L).hasSizeBetween(1_000, 2_000);
        assertThat(history.room()).isLessThanOrEqualTo(2 * kept.size());
        add(history, 100_001, 10);
        assertThat(all(history, 100_000)).containsExactly(100_000L, 100_001L);
    }

    @Test
    void forgetsTheOldestOfAnySizeUntilTheBoundHolds() {
        WatchHistory history = of(3 * SIZE, 2, 3, 7);

        add(history, 8, 2 * SIZE - OVERHEAD);

        assertThat(history.oldest()).isEqualTo(4);
        assertThat(all(history, 4)).containsExactly(7L, 8L);
    }

    @Test
    void endsABatchAtItsCountOrItsBytes() {
        WatchHistory history = of(10_000, 1, 2, 3, 4);

        assertThat(history.from(1, 2, Long.MAX_VALUE))
                .extracting(Changed::index)
                .containsExactly(1L, 2L);
        assertThat(history.from(2, 9, SIZE)).extracting(Changed::index).containsExactly(2L);
        assertThat(history.from(2, 9, SIZE + 1)).extracting(Changed::index).containsExactly(2L, 3L);
    }

    @Test
    void tracksOnlyTheNewestIndexWhenDisabled() {
        WatchHistory history = of(0, 2, 3);

        assertThat(history.newest()).isEqualTo(3);
        assertThat(all(history, 1)).isEmpty();
    }

    @Test
    void restartsAfterASnapshot() {
        WatchHistory history = of(10_000, 2, 3);

        history.restart(90);
        add(history, 92, 10);

        assertThat(history.oldest()).isEqualTo(91);
        assertThat(history.folded(90)).isFalse();
        assertThat(history.folded(91)).isTrue();
        assertThat(all(history, 91)).containsExactly(92L);
        assertThat(history.bytes()).isEqualTo(SIZE);
    }

    @Test
    void keepsTheNewestCommandsThatFitUnderRandomInput() {
        long seed = Long.getLong("murmuration.seed", System.nanoTime());
        System.out.println("HistoryTest seed " + seed);
        Random random = new Random(seed);
        long bytesMax = 60_000L + random.nextInt(60_000);
        WatchHistory history = new WatchHistory(CODEC, new UUID(0, 0), bytesMax);
        List<long[]> model = new ArrayList<>();
        long oldest = 1;
        long index = 0;
        long bytes = 0;

        for (int step = 0; step < 5_000; step++) {
            index += 1 + random.nextInt(3);
            int size = random.nextInt(random.nextInt(50) == 0 ? 20_000 : 200);
            add(history, index, size);
            model.add(new long[] {index, OVERHEAD + size});
            bytes += OVERHEAD + size;
            while (bytes > bytesMax) {
                long[] gone = model.remove(0);
                bytes -= gone[1];
                oldest = gone[0] + 1;
            }
            long from = oldest + random.nextInt((int) (index - oldest) + 2);

            assertThat(history.oldest()).as("seed %d", seed).isEqualTo(oldest);
            assertThat(all(history, from))
                    .as("seed %d", seed)
                    .isEqualTo(model.stream()
                            .map(each -> each[0])
                            .filter(each -> each >= from)
                            .toList());
            long[] any = model.get(random.nextInt(model.size()));
            assertThat(history.from(any[0], 1, Long.MAX_VALUE).get(0).command())
                    .as("seed %d", seed)
                    .isEqualTo(CODEC.decode(command(any[0], (int) any[1] - OVERHEAD)));
        }
    }

    @Test
    void hasNoMinimumUntilItIsWatched() {
        WatchHistory history = new WatchHistory(CODEC, new UUID(0, 0), 1 << 20);
        history.keep(1_000);
        add(history, 1, 100 << 10);
        assertThat(history.bytes()).isZero();

        history.markWatched();
        add(history, 2, 100 << 10);
        assertThat(all(history, 2)).containsExactly(2L);
    }
}
