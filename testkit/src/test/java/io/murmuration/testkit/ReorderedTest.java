package io.murmuration.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

final class ReorderedTest {
    private static final Set<Integer> HASHED = new HashSet<>(List.of(1, 2, 3));

    @Test
    void reversesHashCollectionsAtAnyDepth() {
        Basket basket = new Basket(Map.of("a", List.of(HASHED)));

        Basket reordered = (Basket) Reordered.of(basket);

        assertThat(reordered).isEqualTo(basket);
        assertThat(reordered.items().get("a").get(0)).containsExactly(3, 2, 1);
    }

    @Test
    void leavesOrderedCollectionsUnchanged() {
        Map<Integer, Integer> sorted = new TreeMap<>(Map.of(1, 1, 2, 2));
        Map<Integer, Integer> linked = new LinkedHashMap<>(sorted);

        assertThat(Reordered.of(sorted)).isSameAs(sorted);
        assertThat(Reordered.of(linked)).isSameAs(linked);
    }

    /** A fold that declares a CopyOnWriteArrayList would fail with any other list. */
    @Test
    void keepsTheConcreteCollectionClass() {
        List<Set<Integer>> declared = new CopyOnWriteArrayList<>(List.of(HASHED));

        assertThat(Reordered.of(declared)).isInstanceOf(CopyOnWriteArrayList.class);
    }

    private record Basket(Map<String, List<Set<Integer>>> items) {}
}
