package io.murmuration.sharding.placement;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

final class PlacementMapTest {
    @Test
    void aStarvedVoterIsNeededOnlyIfADrainingLeaderHasNoOtherSuccessor() {
        assertThat(map(true, "b", "c").needsAsLeader("b")).isTrue();
        assertThat(map(true, "b").needsAsLeader("b")).isFalse();
        assertThat(map(false, "a", "b", "c").needsAsLeader("b")).isFalse();
        assertThat(map(true, "b", "c", "d").needsAsLeader("d")).isFalse();
    }

    @Test
    void votersThatOfferThemselvesAtOnceDoNotWithdraw() {
        assertThat(List.of("b", "c")).allMatch(map(true)::needsAsLeader);
    }

    /** The node a leads a shard with b and c, and d has no replica. */
    private static PlacementMap map(boolean leaderDrains, String... avoiding) {
        TreePMap<String, NodeEntry> nodes = TreePMap.empty();
        for (String name : List.of("a", "b", "c", "d")) {
            Profile profile = new Profile("", true, List.of(avoiding).contains(name));
            NodeEntry node = NodeEntry.unknown(name, Instant.EPOCH).reported(profile, 1);
            nodes = nodes.plus(name, node.withDraining(leaderDrains && name.equals("a")));
        }
        var led = new ReportedConfiguration("id", 1, 1, "a", List.of("a", "b", "c"), List.of());
        return new PlacementMap(
                PlacementMap.EMPTY.header(),
                nodes,
                TreePMap.singleton(0, ShardEntry.unknown(0).with(led)));
    }
}
