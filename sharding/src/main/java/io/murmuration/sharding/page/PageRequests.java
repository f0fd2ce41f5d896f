package io.murmuration.sharding.page;

import io.murmuration.machine.KeyRange;
import io.murmuration.machine.Page;
import io.murmuration.machine.Query;
import io.murmuration.machine.RowCount;
import io.murmuration.machine.StateMachine;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.PageSource;
import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.StoredRows;
import io.murmuration.machine.internal.ValueCodec;
import io.murmuration.machine.spi.EntityRefused;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The queries with which a node reads a shard's part of a page. The names of the records are a wire format. */
public final class PageRequests {
    private PageRequests() {}

    /** Reads the first page of a range without decoding it. */
    record ReadRows(PageSource source, String from, Optional<String> until, int limit) implements Query<Rows> {
        KeyRange positions() {
            return new KeyRange(from, until, limit);
        }

        static ReadRows only(PageSource source, String key) {
            return new ReadRows(source, key, Optional.of(key + '\0'), 1);
        }
    }

    /**
     * A shard's page. It has a list for each column, because field names in each row could exceed a message.
     *
     * @param values the stored entities; empty for one that exceeds a page, because it may not fit into a message
     * @param sizes what each row counts toward the size of a page
     * @param checksum covers the keys, all entities and {@code next}
     * @param refusal why the shard cannot read its source, such as an index that is being built
     */
    record Rows(
            List<String> keys,
            List<byte[]> values,
            List<Integer> sizes,
            Optional<String> next,
            long checksum,
            Optional<String> refusal) {}

    /** Reads only {@link Rows#checksum}, so that a parked wait holds no entities. */
    record ReadChecksum(ReadRows rows) implements Query<Checksum>, Partitions.RangeRead {
        @Override
        public PageSource source() {
            return rows.source();
        }

        @Override
        public KeyRange positions() {
            return rows.positions();
        }
    }

    record Checksum(long value) {}

    /** Counts a range. */
    record CountRows(PageSource source, String from) implements Query<Counted>, Partitions.RangeRead {
        @Override
        public KeyRange positions() {
            return KeyRange.all().continuingAt(Optional.of(from));
        }
    }

    /** A shard's count, or as in {@link Rows} why it has none. */
    record Counted(long value, boolean exact, Optional<String> refusal) {}

    /** Answers the application's query on the shard of an entity that has a page to itself. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record AnswerOne(byte[] query, String key, Optional<String> next) implements Query<Answered> {}

    /** Answers the application's query from a merged page, which the asking node's release cannot decode. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record AnswerPage(byte[] query, List<String> keys, List<byte[]> values, Optional<String> next)
            implements Query<Answered> {}

    /** The encoded answer, for {@link AnswerOne} with the checksum of {@link ReadRows#only} that entity. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Answered(byte[] answer, long checksum) {}

    /** Lets the shards of an application's machine of entities answer these queries. */
    public static <S> void addTo(StateMachine.Builder<S> shard, StateMachine<?> application) {
        shard.answering(ReadRows.class, (state, range) -> read(entitiesOf(state), range))
                .answering(
                        ReadChecksum.class,
                        (state, asked) -> new Checksum(
                                read(entitiesOf(state), asked.rows()).checksum()))
                .answering(CountRows.class, (state, asked) -> count(entitiesOf(state), asked))
                .answering(AnswerPage.class, (state, asked) -> answerPage(application, entitiesOf(state), asked))
                .answering(AnswerOne.class, (state, asked) -> answer(application, entitiesOf(state), asked));
    }

    private static EntityState<?> entitiesOf(@Nullable Object state) {
        return Objects.requireNonNull(EntityState.in(state));
    }

    private static Rows read(EntityState<?> entities, ReadRows range) {
        Collector collector = new Collector(range);
        if (range.source().equals(PageSource.ENTITIES)) {
            ((StoredRows) entities.table()).scanRows(range.from(), collector);
            return collector.rows();
        }
        try {
            range.source()
                    .scan(
                            entities,
                            range.positions(),
                            (position, cell, bytes) -> collector.visit(position, cell.stored(), bytes))
                    .ifPresent(collector::endAt);
            return collector.rows();
        } catch (EntityRefused refused) {
            return new Rows(
                    List.of(),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    -1,
                    Optional.of(String.valueOf(refused.getMessage())));
        }
    }

    private static Counted count(EntityState<?> entities, CountRows asked) {
        try {
            RowCount count = asked.source().count(entities, asked.positions());
            return new Counted(count.atLeast(), count.exact(), Optional.empty());
        } catch (EntityRefused refused) {
            return new Counted(0, false, Optional.of(String.valueOf(refused.getMessage())));
        }
    }

    private static Answered answer(StateMachine<?> application, EntityState<?> entities, AnswerOne asked) {
        ValueCodec codec = ((StoredRows) entities.table()).values();
        Query<?> query = (Query<?>) codec.decode(asked.query());
        ReadRows only = ReadRows.only(sourceOf(application, query), asked.key());
        // The entity may have been deleted since its key was read.
        List<Page.Entry<Object>> entry =
                only.source().page(entities, only.positions()).entries();
        Object answer = answer(application, query, new Page<>(entry, asked.next()));
        return new Answered(
                codec.encodeAnswer(answer, query), read(entities, only).checksum());
    }

    private static Answered answerPage(StateMachine<?> application, EntityState<?> entities, AnswerPage asked) {
        ValueCodec codec = ((StoredRows) entities.table()).values();
        Query<?> query = (Query<?>) codec.decode(asked.query());
        List<Page.Entry<Object>> entries = new ArrayList<>();
        for (int at = 0; at < asked.keys().size(); at++) {
            String key = asked.keys().get(at);
            try {
                entries.add(new Page.Entry<>(key, codec.decode(asked.values().get(at))));
            } catch (RuntimeException undecodable) {
                // With the sentence of RefusalCause.VALUE_UNREADABLE, so that the other members are asked.
                throw new EntityRefused(
                        "The entity " + key + " cannot be read. " + undecodable.getMessage(), undecodable);
            }
        }
        return new Answered(
                codec.encodeAnswer(answer(application, query, new Page<>(entries, asked.next())), query), 0);
    }

    static <R> PageSource sourceOf(StateMachine<?> application, Query<R> query) {
        return Objects.requireNonNull(PageQuery.of(application, query), "This release reads no page for the query.")
                .source()
                .apply(query);
    }

    /** Applies the application's answer function. */
    static <R> R answer(StateMachine<?> application, Query<R> query, Page<Object> page) {
        return requireAnswer(
                Objects.requireNonNull(PageQuery.of(application, query), "This release reads no page for the query.")
                        .answer()
                        .apply(asDeclared(application, query, page), query));
    }

    static <R> R requireAnswer(@Nullable R answer) {
        return Objects.requireNonNull(answer, "The answer is null; answer with a value, for example an Optional.");
    }

    /** The values have been decoded without their cells, so a bare number may have its stored class. */
    private static Page<Object> asDeclared(StateMachine<?> application, Query<?> query, Page<Object> page) {
        if (page.entries().stream().noneMatch(entry -> entry.entity() instanceof Number)) {
            return page;
        }
        Kinds kinds = Kinds.of(
                Objects.requireNonNull(EntityState.in(application.initial())).schema());
        PageSource source = sourceOf(application, query);
        return new Page<>(
                page.entries().stream()
                        .map(entry -> new Page.Entry<>(entry.key(), kinds.asDeclared(source, entry.entity())))
                        .toList(),
                page.next());
    }

    private static final class Collector implements StoredRows.RowVisitor {
        private final ReadRows range;
        private final List<String> keys = new ArrayList<>();
        private final List<byte[]> values = new ArrayList<>();
        private final List<Integer> sizes = new ArrayList<>();

        // Two polynomials give 64 bits.
        private final CRC32 high = new CRC32();
        private final CRC32C low = new CRC32C();

        private Optional<String> next = Optional.empty();
        private long size;

        Collector(ReadRows range) {
            this.range = range;
        }

        @Override
        public boolean visit(String key, byte[] value, int bytes) {
            if (range.until().isPresent() && KeyRange.compare(key, range.until().get()) >= 0) {
                return false;
            }
            hash((bytes + " " + key).getBytes(StandardCharsets.UTF_8));
            size += bytes;
            if (PageQuery.isFull(keys.size(), size, range.limit())) {
                next = Optional.of(key);
                return false;
            }
            hash(value);
            keys.add(key);
            values.add(bytes > PageQuery.BYTES_MAX ? new byte[0] : value);
            return sizes.add(bytes);
        }

        void endAt(String position) {
            next = Optional.of(position);
            hash(position.getBytes(StandardCharsets.UTF_8));
        }

        private void hash(byte[] bytes) {
            high.update(bytes);
            low.update(bytes);
        }

        Rows rows() {
            return new Rows(
                    List.copyOf(keys),
                    List.copyOf(values),
                    List.copyOf(sizes),
                    next,
                    high.getValue() << Integer.SIZE | low.getValue(),
                    Optional.empty());
        }
    }
}
