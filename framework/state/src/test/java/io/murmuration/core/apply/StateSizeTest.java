package io.murmuration.core.apply;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StateSizeTest {
    private record Notes(long edits, Map<String, List<String>> byUser) {}

    static final class Node {
        final List<Node> neighbors = new ArrayList<>();
        byte[] data = {};
        transient String cache = "";
    }

    private static long growthTo(Map<String, List<String>> next) {
        return StateSize.of(new Notes(1_000, next)).bytes()
                - StateSize.of(new Notes(1, Map.of("a", List.of("one")))).bytes();
    }

    @JsonIgnoreProperties("named")
    private record Cached(
            @JsonIgnore String cache,
            String named,
            @JsonBackReference String parent,
            @JsonIgnore(false) String kept) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    private record Catalog(String text) {}

    private record Order(
            @JsonSerialize(using = ToStringSerializer.class) List<String> catalog) {}

    @Test
    void ignoredFieldsDoNotCount() {
        assertThat(StateSize.of(new Cached("aa", "bb", "cc", "d")).bytes())
                .isEqualTo(StateSize.of(new Cached("", "", "", "")).bytes() + 1);
    }

    @Test
    void onlyObjectsThatMayBeStoredAsReferencesCountOnce() {
        List<String> plain = List.of("x".repeat(1_000));
        Catalog catalog = new Catalog(plain.get(0));
        assertThat(StateSize.of(List.of(catalog, catalog, plain, plain)).bytes())
                .isBetween(3_000L, 3_100L);
        assertThat(StateSize.of(List.of(new Order(plain), new Order(plain))).bytes())
                .isBetween(1_000L, 1_100L);
    }

    @Test
    void addingAtAnyDepthIsGrowth() {
        assertThat(growthTo(Map.of("a", List.of("one"), "b", List.of()))).isPositive();
        assertThat(growthTo(Map.of("a", List.of("one", "two")))).isPositive();
        assertThat(growthTo(Map.of("a", List.of("longer")))).isPositive();
    }

    @Test
    void anObjectInACycleCountsOnceAndWithoutItsTransientFields() {
        Node node = new Node();
        node.neighbors.addAll(List.of(node, node));
        long before = StateSize.of(node).bytes();
        node.data = new byte[100];
        node.cache = "not stored";
        assertThat(StateSize.of(node).bytes()).isEqualTo(before + 100);
    }

    @Test
    void slicesReachTheLastElementOfALargeCollection() {
        List<String> texts = new ArrayList<>(Collections.nCopies(30_000, "a"));
        long before = StateSize.of(texts).bytes();
        texts.set(29_999, "ab");
        StateSize size = new StateSize(texts);
        assertThat(size.advance(20_000)).isFalse();
        assertThat(size.advance(20_000)).isTrue();
        assertThat(size.bytes()).isEqualTo(before + 1);
    }

    @Test
    void deletingAndReplacingAreNot() {
        assertThat(growthTo(Map.of())).isNegative();
        assertThat(growthTo(Map.of("a", List.of()))).isNegative();
        assertThat(growthTo(Map.of("a", List.of("two")))).isZero();
    }
}
