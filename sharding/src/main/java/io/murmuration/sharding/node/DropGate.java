package io.murmuration.sharding.node;

import io.murmuration.Replica;
import io.murmuration.machine.internal.DropControl;
import io.murmuration.machine.internal.EntityState;
import io.murmuration.machine.internal.Kinds;
import io.murmuration.sharding.ShardedGroup;
import io.murmuration.sharding.placement.NodeEntry;
import io.murmuration.sharding.placement.PlacementCommand.ReportDrops;
import io.murmuration.sharding.placement.PlacementMap;
import io.murmuration.sharding.placement.ReadDrops;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Keeps this node's shards from dropping a table or kind until every node of the service is ready for it, because the
 * first drop rules out a rollback. A node is ready if its release asks for the drop, and all its voters have caught up
 * under that release. Only the rounds call it, and they do not wait for its requests.
 */
final class DropGate {
    /** The pause once all have agreed, in refresh intervals. A release may keep its drops for years. */
    private static final int AGREED_INTERVALS = 10;

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final NodeContext context;
    private final PlacementGroup group;
    private final String service;
    private final String node;
    private final List<String> names;

    /** The replicas that have served a linearizable read, by shard. Each further read would wake an idle group. */
    private final Map<Integer, Replica<?>> caughtUp = new ConcurrentHashMap<>();

    private CompletableFuture<?> checking = CompletableFuture.completedFuture(null);
    private long checkedAt;
    private volatile boolean agreed;
    private volatile String awaited = "";

    DropGate(NodeContext context, ShardedGroup<?> definition, PlacementGroup group) {
        EntityState<?> entities = EntityState.in(definition.machine().initial());
        this.context = context;
        this.group = group;
        this.service = definition.name();
        this.node = context.settings().node();
        this.names = entities == null
                ? List.of()
                : List.copyOf(Kinds.of(entities.schema()).dropping());
        this.checkedAt = context.scheduler().nanos();
    }

    /** Begins a check if one is due. One that fails is simply repeated. */
    void follow(PlacementMap map, long now) {
        NodeEntry self = map.nodes().get(node);
        long pause =
                (agreed ? AGREED_INTERVALS : 1) * context.settings().refresh().toNanos();
        if (names.isEmpty() || self == null || !checking.isDone() || now - checkedAt < pause) {
            return;
        }
        checkedAt = now;
        checking = group.slot(PlacementMap.PLACEMENT)
                .call(TIMEOUT, (client, left) -> client.query(new ReadDrops(node, names), left))
                .thenCompose(tally -> {
                    note(tally);
                    return tellVoters(map).thenCompose(ready -> report(self, tally, ready));
                })
                .toCompletableFuture();
    }

    private void note(ReadDrops.Tally tally) {
        agreed = tally.agreed();
        if (group.isLeader() && !awaited.equals(tally.awaited())) {
            awaited = tally.awaited();
            context.log()
                    .info(
                            "[{}/{}] checked which nodes are ready to drop data names={} awaited={}",
                            service,
                            node,
                            names,
                            awaited);
        }
    }

    /** Passes the verdict on, and returns whether all of them are ready. */
    @SuppressWarnings("ReferenceEquality") // another object is another replica
    private CompletionStage<Boolean> tellVoters(PlacementMap map) {
        caughtUp.entrySet().removeIf(each -> group.slot(each.getKey()).replica() != each.getValue());
        List<CompletableFuture<Boolean>> answers = map.shards().values().stream()
                .filter(shard -> shard.number() != PlacementMap.PLACEMENT
                        && shard.voters().contains(node))
                .map(shard -> tell(shard.number()).toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> map.allShardsExist() && answers.stream().allMatch(CompletableFuture::join));
    }

    private CompletionStage<Boolean> tell(int shard) {
        Replica<?> replica = group.slot(shard).replica();
        if (replica == null) {
            return CompletableFuture.completedFuture(false);
        }
        CompletionStage<Void> read = caughtUp.containsKey(shard)
                ? CompletableFuture.completedFuture(null)
                : replica.readIndexed(state -> true, TIMEOUT).thenRun(() -> caughtUp.put(shard, replica));
        return read.thenCompose(done -> ((DropControl) replica).permitDrops(agreed))
                .exceptionally(down -> {
                    caughtUp.remove(shard);
                    return false;
                });
    }

    private CompletionStage<Void> report(NodeEntry self, ReadDrops.Tally tally, boolean ready) {
        if (ready == tally.counted()) {
            return CompletableFuture.completedFuture(null);
        }
        return group.ask(new ReportDrops(node, self.version(), ready ? names : List.of()), TIMEOUT);
    }
}
