package io.murmuration.tool.data;

import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.feed.FeedOffset;
import io.murmuration.core.model.table.Row;
import io.murmuration.tool.cli.CommandException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Ends the feeds of shards that are replaced, because events and offsets belong to their shard. A feed that continues
 * none begins at an offset of its own. Not thread-safe.
 */
final class FeedEnd {
    private final Set<String> retired = new TreeSet<>();
    private final Set<String> lagging = new TreeSet<>();

    /** By old shard. */
    private final Map<Integer, List<Item.Projection>> projections = new HashMap<>();

    /** The offsets of those projections, unless their events were dropped. */
    private final Map<Place, FeedOffset> offsets = new HashMap<>();

    private record Place(int shard, long count) {}

    private boolean hadEvents;
    private boolean resharded;

    /** Whether the state has changes for which there are no events. */
    boolean edited;

    /** Takes the items of the old feeds, in which projections come first, and returns false for any other. */
    boolean takes(int shard, Item item, boolean reshards) {
        resharded = reshards;
        if (item instanceof Item.Projection projection) {
            if (reshards || projection.retired()) {
                retired.add(projection.name());
            }
            if (!projection.retired()) {
                projections.computeIfAbsent(shard, any -> new ArrayList<>()).add(projection);
            }
            return true;
        }
        if (!(item instanceof Item.FeedStart || item instanceof Item.Event)) {
            return false;
        }
        FeedOffset offset = item instanceof Item.Event event ? event.offset() : ((Item.FeedStart) item).offset();
        for (Item.Projection projection : projections.getOrDefault(shard, List.of())) {
            if (projection.count() == offset.count()) {
                offsets.put(new Place(shard, offset.count()), offset);
            } else if (reshards && projection.count() < offset.count()) {
                lags(projection, shard);
            }
        }
        hadEvents |= reshards && offset.count() > 0;
        return reshards;
    }

    private void lags(Item.Projection projection, int shard) {
        if (!projection.loadsState()) {
            throw CommandException.unusable("The projection " + projection.name() + " has not had all events of shard "
                    + shard + ", and would miss them. Let it catch up, or forget it, and take the data again.");
        }
        lagging.add(projection.name());
    }

    /**
     * A record shows that the target has data even if it loses its offset, and that a resharding would drop unread
     * events. An export omits whether a projection had stopped, so one that could erase its target gets a record that
     * vouches for no offset, except in a shard without events, where only the record identifies the state.
     */
    private void keepRecords(NewShard shard) {
        long end = shard.feed == null ? 0 : shard.feed.count();
        for (Item.Projection each : projections.getOrDefault(shard.number, List.of())) {
            if (retired.contains(each.name()) || (!each.loadsState() && each.count() > end)) {
                continue;
            }
            FeedOffset offset =
                    offsets.getOrDefault(new Place(shard.number, each.count()), new FeedOffset(each.count(), 0));
            Row row = each.loadsState() && (edited || each.edited())
                    ? FeedLoader.edited(each.name(), offset)
                    : each.loadsState() && (end > 0 || each.count() != 0)
                            ? FeedLoader.unverified(each.name(), offset)
                            : FeedLoader.reached(each.name(), offset, each.loadsState());
            shard.add(row.key(), row.value());
        }
    }

    void addTo(NewShard shard, Consumer<String> warnings) {
        // The time of a shard from plain files has not begun.
        boolean beginsHistory = shard.feed == null && (resharded || shard.start.timeMillis() == 0);
        if (hadEvents) {
            // No consumer has this offset, and one that asks for the start learns that events are missing.
            shard.feed = new FeedLoader(new FeedOffset(1, shard.id.getLeastSignificantBits()), shard::add);
            warnings.accept("Entities move to other shards, so all events are dropped, and the feed restarts empty."
                    + " Consumers must start from the state, or from the oldest event.");
        } else if (beginsHistory) {
            shard.feed = new FeedLoader(new FeedOffset(0, shard.id.getLeastSignificantBits()), shard::add);
        } else {
            keepRecords(shard);
        }
        if (edited && !resharded) {
            warnings.accept("The state in the export was edited, and the feed has no events for that. Projections that"
                    + " load the state will stop until you rebuild them. Other consumers that have loaded it,"
                    + " such as browsers, must load it again.");
        }
        for (String name : retired) {
            Row row = FeedLoader.retired(name);
            shard.add(row.key(), row.value());
            warnings.accept("The projection " + name + " will not run, because entities have changed shards."
                    + " Start it under a new name, with an empty target if it loads the state, and otherwise with"
                    + " startingAt(Feed.OLDEST).");
        }
        // A record from 0.4.0 does not tell the state from the oldest or newest event.
        lagging.forEach(name -> warnings.accept("The projection " + name + " has not had all events. Unless it loads"
                + " the state, let it catch up and take the data again, or it will miss them."));
    }
}
