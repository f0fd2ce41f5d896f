package io.murmuration.sharding.page;

import io.murmuration.NotAppliedException;
import io.murmuration.machine.KeyRange;
import io.murmuration.machine.internal.PageQuery;
import io.murmuration.machine.internal.PageSource;
import io.murmuration.sharding.page.PageRequests.ReadRows;
import io.murmuration.sharding.page.PageRequests.Rows;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Merges the pages of shards, in any order, into the page that one table of all their entities would return. It keeps
 * only one page, because more rows can only make it end earlier. Not thread-safe.
 */
final class PageMerge {
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Row(int shard, String key, byte[] value, int bytes) {}

    private final PageSource source;
    private final KeyRange range;
    private final NavigableMap<String, Row> rows = new TreeMap<>(KeyRange::compare);
    private Optional<String> next = Optional.empty();

    PageMerge(PageSource source, KeyRange range) {
        this.source = source;
        this.range = range;
    }

    /** The part of the range in which another shard's rows can still be on the page. */
    ReadRows wanted() {
        return new ReadRows(source, range.from(), next.or(range::until), range.limit());
    }

    void add(int shard, String group, Rows page) {
        if (page.refusal().isPresent()) {
            throw new NotAppliedException.QueryFailed("Shard " + shard + " cannot return its part of a page. "
                    + page.refusal().get().replace("<group>", group));
        }
        for (int at = 0; at < page.keys().size(); at++) {
            String key = page.keys().get(at);
            Row other = rows.put(
                    key, new Row(shard, key, page.values().get(at), page.sizes().get(at)));
            if (other != null) {
                throw new NotAppliedException.QueryFailed(
                        "The entity " + key + " exists in the shards " + other.shard() + " and " + shard
                                + ", so their pages cannot be merged. Use queryAll,"
                                + " or route all commands of an entity by one key.");
            }
        }
        // What the shard holds from there on is unknown.
        page.next().ifPresent(this::endBefore);
        int count = 0;
        long bytes = 0;
        for (Row row : rows.values()) {
            bytes += row.bytes();
            if (PageQuery.isFull(count++, bytes, range.limit())) {
                endBefore(row.key());
                break;
            }
        }
        next.ifPresent(end -> rows.tailMap(end).clear());
    }

    private void endBefore(String key) {
        if (next.isEmpty() || KeyRange.compare(key, next.get()) < 0) {
            next = Optional.of(key);
        }
    }

    List<Row> rows() {
        return List.copyOf(rows.values());
    }

    Optional<String> next() {
        return next;
    }
}
