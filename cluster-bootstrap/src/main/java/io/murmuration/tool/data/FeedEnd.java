package io.murmuration.tool.data;

import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.table.Row;
import io.murmuration.tool.cli.CommandException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Ends the feeds of shards that are replaced, because events and offsets belong to their shard. Not thread-safe. */
final class FeedEnd {
    private final Set<String> retired = new TreeSet<>();

    /** By shard, the projection that is furthest behind among those that need every event. */
    private final Map<Integer, Item.Projection> slowest = new HashMap<>();

    private boolean hadEvents;

    /** Takes the items of the old feeds, in which projections come first, and returns false for any other. */
    boolean takes(int shard, Item item, boolean reshards) {
        if (item instanceof Item.Projection projection) {
            if (reshards || projection.retired()) {
                retired.add(projection.name());
            }
            if (!projection.loadsState() && !projection.retired()) {
                slowest.merge(shard, projection, (one, other) -> one.count() < other.count() ? one : other);
            }
            return true;
        }
        if (!reshards || !(item instanceof Item.FeedStart || item instanceof Item.Event)) {
            return false;
        }
        Item.Projection behind = slowest.get(shard);
        if (item instanceof Item.Event event
                && behind != null
                && behind.count() < event.offset().count()) {
            throw CommandException.unusable("The projection " + behind.name() + " has not had all events of shard "
                    + shard + ", and would miss them. Let it catch up, or forget it, and take the data again.");
        }
        hadEvents = true;
        return true;
    }

    void addTo(NewShard shard, Consumer<String> warnings) {
        if (hadEvents) {
            // No consumer has this offset, and one that asks for the start learns that events are missing.
            shard.feed = new FeedLoader(new FeedOffset(1, shard.id.getLeastSignificantBits()), shard::add);
            warnings.accept("The feed restarts empty. Consumers must start from the state, or from the oldest event.");
        }
        for (String name : retired) {
            Row row = FeedLoader.retired(name);
            shard.add(row.key(), row.value());
            warnings.accept("The projection " + name + " will not run. Start it under a new name.");
        }
    }
}
