package io.murmuration.sharding.placement;

import java.time.Duration;
import java.util.List;

/**
 * The settings that folds depend on. The placement leader logs its own, so that all replicas use the same.
 *
 * @param initialMembers the nodes that the creation waits for; empty until the first leader has logged its settings
 * @param replaceAfter how long a node may be unreachable before it is dead
 * @param reportLease how long its own report keeps a node alive that the Pekko cluster does not see
 * @param moveInterval the minimum time between the starts of two replica moves
 */
public record Rules(
        List<String> initialMembers,
        Duration replaceAfter,
        Duration reportLease,
        int concurrentMoves,
        int concurrentMovesPerNode,
        int concurrentTransfers,
        Duration moveInterval) {
    static final Rules NONE =
            new Rules(List.of(), Duration.ofMinutes(5), Duration.ofSeconds(10), 0, 0, 0, Duration.ZERO);

    public Rules {
        initialMembers = List.copyOf(initialMembers);
    }
}
