package io.murmuration.sharding.placement;

import io.murmuration.machine.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of what has changed in the map: first the nodes, then the shards.
 *
 * @param since the revision of the reader's copy
 * @param fromNode the first node to return, or null once all have been read
 * @param fromShard the first shard to return
 * @param bytes the size at which the page ends
 */
public record ReadMap(UUID lineage, long since, @Nullable String fromNode, int fromShard, int bytes)
        implements Query<ReadMap.Page> {
    /**
     * One page.
     *
     * @param next the query for the following page, or null
     */
    public record Page(
            Header header,
            List<NodeEntry> nodes,
            List<ShardEntry> shards,
            @Nullable ReadMap next) {}

    /**
     * Brings a copy of the map up to date. Each entry of the result is at least as recent as this call.
     *
     * @param query runs a linearizable query
     */
    public static CompletionStage<PlacementMap> refresh(
            PlacementMap copy, int bytes, Function<ReadMap, CompletionStage<Page>> query) {
        Header known = copy.header();
        ReadMap start = new ReadMap(known.lineage(), known.revision(), "", PlacementMap.PLACEMENT, bytes);
        return query.apply(start).thenCompose(first -> {
            Header header = first.header();
            long since = start.sinceIn(header);
            if (since != 0 && since == header.revision() && known.equals(header)) {
                return CompletableFuture.completedFuture(copy);
            }
            PlacementMap kept = new PlacementMap(
                    header,
                    header.nodesRevision() > since || since == 0 ? PlacementMap.EMPTY.nodes() : copy.nodes(),
                    since == 0 ? PlacementMap.EMPTY.shards() : copy.shards());
            return merge(kept, first, query);
        });
    }

    /** Keeps the first page's revision, so that the next refresh fetches what has changed between the pages. */
    private static CompletionStage<PlacementMap> merge(
            PlacementMap copy, Page page, Function<ReadMap, CompletionStage<Page>> query) {
        Header first = copy.header();
        if (!page.header().lineage().equals(first.lineage())) {
            return refresh(PlacementMap.EMPTY, Sizes.PAGE_MIN, query);
        }
        var nodes = copy.nodes();
        for (NodeEntry node : page.nodes()) {
            nodes = nodes.plus(node.name(), node);
        }
        var shards = copy.shards();
        for (ShardEntry shard : page.shards()) {
            shards = shards.plus(shard.number(), shard);
        }
        boolean changed = page.header().inputsRevision() != first.inputsRevision();
        PlacementMap merged = new PlacementMap(changed ? first.outdated() : first, nodes, shards);
        ReadMap next = page.next();
        return next == null
                ? CompletableFuture.completedFuture(merged)
                : query.apply(next).thenCompose(more -> merge(merged, more, query));
    }

    /** A copy of another lineage, or of a log that was lost in a recovery, is replaced as a whole. */
    private long sinceIn(Header header) {
        return lineage.equals(header.lineage()) && since <= header.revision() ? since : 0;
    }

    Page answer(PlacementMap map) {
        Header header = map.header();
        long known = sinceIn(header);
        List<NodeEntry> nodes = new ArrayList<>();
        List<ShardEntry> shards = new ArrayList<>();
        int size = 0;
        if (fromNode != null && header.nodesRevision() > known) {
            for (NodeEntry node : map.nodes().tailMap(fromNode, true).values()) {
                if (size >= bytes) {
                    return new Page(
                            header, nodes, shards, new ReadMap(header.lineage(), known, node.name(), fromShard, bytes));
                }
                nodes.add(node.withDrops(List.of()));
                size += Sizes.of(node);
            }
        }
        if (header.revision() > known) {
            for (ShardEntry shard : map.shards().tailMap(fromShard, true).values()) {
                if (shard.revision() <= known) {
                    continue;
                }
                if (size >= bytes) {
                    return new Page(
                            header, nodes, shards, new ReadMap(header.lineage(), known, null, shard.number(), bytes));
                }
                shards.add(shard);
                size += Sizes.of(shard);
            }
        }
        return new Page(header, nodes, shards, null);
    }
}
