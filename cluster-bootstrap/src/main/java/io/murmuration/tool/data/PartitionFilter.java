package io.murmuration.tool.data;

import io.murmuration.machine.internal.Partitions;
import io.murmuration.machine.internal.TimerKey;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Passes on only the items of one partition's entities. */
record PartitionFilter(Item.Sink target, Partitions rule, String partition) implements Item.Sink {
    @Override
    public void begin(Item.Cut cut) throws IOException {
        target.begin(cut);
    }

    @Override
    public void accept(int shard, Item item, long origin) throws IOException {
        String key = keyOf(item);
        if (item instanceof Item.Dropped || (key != null && rule.ofKey(key).equals(partition))) {
            target.accept(shard, item, origin);
        }
    }

    private static @Nullable String keyOf(Item item) {
        if (item instanceof Item.Event event) {
            return event.key();
        } else if (item instanceof Item.Timer timer) {
            TimerKey parts = TimerKey.of(timer.key());
            return parts == null ? null : parts.entity();
        }
        Item.Owner owner = null;
        if (item instanceof Item.Cell cell) {
            owner = cell.owner();
        } else if (item instanceof Item.Awaited awaited) {
            owner = awaited.owner();
        } else if (item instanceof Item.Effect effect) {
            owner = effect.owner();
        } else if (item instanceof Item.Key used) {
            owner = used.owner();
        }
        return owner == null ? null : owner.key();
    }
}
