package io.murmuration.actor.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.murmuration.core.apply.Image;
import io.murmuration.core.apply.LogTime;
import io.murmuration.core.apply.Sessions;
import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.Members;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.core.model.table.TableEnvelope;
import io.murmuration.core.model.table.TableWriter;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** The file of a restore has 1,000 events of 1 KB, which their entries have published in fours. */
final class RestoredFeedTest implements TableSnapshots.Heads {
    private static final Blocks HEAD = Blocks.of(new byte[] {1});

    @Test
    void aHeapLoadsOnlyTheNewestWholeEntriesThatItWouldKeep() {
        List<Row> rows = load(8 * 50_000, 100_000);

        assertThat(rows).hasSize(1 + 44);
        assertThat(FeedLoader.offsetOf(rows.get(0))).isEqualTo(new FeedOffset(956, 7 * 955));
        assertThat(FeedLoader.offsetOf(rows.get(44))).isEqualTo(new FeedOffset(1_000, 7 * 999));
    }

    @Test
    void theEventsOfTheLastEntryStayHoweverSmallTheHeapIs() {
        assertThat(load(8, 100_000)).hasSize(1 + 4);
    }

    @Test
    void aLargeHeapLoadsAll() {
        assertThat(load(Long.MAX_VALUE, Long.MAX_VALUE)).hasSize(1 + 1_000);
    }

    private List<Row> load(long shareBytes, long freeBytes) {
        ArrayDeque<Row> stored = new ArrayDeque<>();
        FeedLoader feed = new FeedLoader(FeedOffset.START, (key, value) -> stored.add(new Row(key, value)));
        for (int count = 0; count < 1_000; count++) {
            feed.add(7L * count, count / 4, count / 4, "key", new Encoded(1, "event", new byte[1_000]));
        }
        TableEnvelope envelope = new TableEnvelope(0, bytesOf(stored), "", HEAD);
        byte[] file =
                new TableWriter(envelope, stored::poll).rest(Long.MAX_VALUE).joined();
        var settings = new TableSnapshots.Settings(
                "", answering(Codec.class, null), null, 1 << 30, 0, rows -> {}, () -> shareBytes);
        RowTable table = new TableSnapshots(
                        settings, this, answering(TableFiles.class, fileOf(file)), (bytes, spare) -> bytes < freeBytes)
                .decode(envelope.withSource("restored.rows").toBlocks())
                .feed();
        List<Row> loaded = new ArrayList<>();
        try (RowCursor cursor = table.cursor()) {
            for (Row row = cursor.next(); row != null; row = cursor.next()) {
                loaded.add(row);
            }
        }
        assertThat(table.rowBytes()).isEqualTo(bytesOf(loaded));
        return loaded;
    }

    private static long bytesOf(Collection<Row> rows) {
        return rows.stream().mapToLong(row -> Row.size(row.key(), row.value())).sum();
    }

    private static TableFiles.File fileOf(byte[] bytes) {
        return new TableFiles.File() {
            @Override
            public int read(long offset, byte[] into) {
                int some = (int) Math.min(into.length, bytes.length - offset);
                System.arraycopy(bytes, (int) offset, into, 0, some);
                return some == 0 ? -1 : some;
            }

            @Override
            public void close() {}
        };
    }

    private static <T> T answering(Class<T> type, Object answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> method.getReturnType() == boolean.class ? false : answer));
    }

    @Override
    public Blocks encode(Image<?> withoutTable) {
        return HEAD;
    }

    @Override
    public Image<?> decode(Blocks head, UnaryOperator<Image<?>> complete) {
        return complete.apply(new Image<>(
                new EntryId(1, 1), Members.NONE, LogTime.START, 0, 0, Sessions.Table.EMPTY, "", ManagedState.EMPTY));
    }
}
