package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.apply.rows.RowLoader;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Gives the effects and idempotency keys that arrive in new shards their order there. Not thread-safe. */
final class PendingOrder implements Closeable {
    private static final byte EFFECT = 0;
    private static final byte KEY = 1;

    /** Effects by index, and keys by name. */
    private final Sorter first;

    /** Keys by age, and effects by queue. */
    private final Sorter second;

    PendingOrder(Path directory, long heapBytes) throws IOException {
        first = new Sorter(directory, heapBytes);
        second = new Sorter(directory, heapBytes);
    }

    /** Effects keep their order, because the indices of their former shard have it. */
    void add(NewShard shard, Item.@Nullable Owner owner, ManagedState.Effect effect) {
        first.add(
                shard.number,
                ByteBuffer.allocate(1 + Long.BYTES)
                        .put(EFFECT)
                        .putLong(effect.index())
                        .array(),
                RowFormat.ofEffect(Item.Owner.cellOf(owner), effect),
                0);
    }

    /** The uses of a key are sorted from the latest. */
    void add(NewShard shard, Item.@Nullable Owner owner, ManagedState.Key key) {
        byte[] name = key.key().getBytes(UTF_8);
        byte[] place = ByteBuffer.allocate(2 + name.length + Long.BYTES)
                .put(KEY)
                .put(name)
                .put(Row.NOT_AN_ENTITY)
                .putLong(~key.elapsedMillis())
                .array();
        first.add(shard.number, place, RowFormat.ofKey(Item.Owner.cellOf(owner), key, false), 0);
    }

    void moveInto(List<NewShard> shards) throws IOException {
        first.sort();
        List<Object> name = List.of();
        Set<Long> commands = new HashSet<>();
        for (Sorter.Entry each = first.next(); each != null; each = first.next()) {
            if (each.key()[0] == EFFECT) {
                Row queued = shards.get(each.shard()).managed.effect(each.value());
                second.add(each.shard(), queued.key(), queued.value(), 0);
                continue;
            }
            ManagedState.Key key = RowFormat.key(each.value());
            if (!name.equals(List.of(each.shard(), key.key()))) {
                name = List.of(each.shard(), key.key());
                commands.clear();
            }
            // The copies of a key without an owner meet again here.
            if (commands.add(key.fingerprint())) {
                addUse(each, key, commands.size() - 1);
            }
        }
        second.sort();
        for (Sorter.Entry each = second.next(); each != null; each = second.next()) {
            RowLoader loader = shards.get(each.shard()).managed;
            if (each.key()[0] == KEY) {
                loader.key(each.value());
            } else {
                loader.queued(new Row(each.key(), each.value()));
            }
        }
    }

    private void addUse(Sorter.Entry entry, ManagedState.Key key, int later) {
        ManagedState.Key use = new ManagedState.Key(
                later == 0 ? key.key() : IdempotencyKeys.earlierUse(key.key(), later),
                key.fingerprint(),
                key.index(),
                key.elapsedMillis(),
                key.reply(),
                key.contents());
        byte[] place = ByteBuffer.allocate(1 + 3 * Long.BYTES)
                .put(KEY)
                .putLong(key.elapsedMillis())
                .putLong(~later)
                .putLong(key.index())
                .array();
        second.add(entry.shard(), place, RowFormat.ofKey(RowFormat.owner(entry.value()), use, false), 0);
    }

    @Override
    public void close() throws IOException {
        try (first) {
            second.close();
        }
    }
}
