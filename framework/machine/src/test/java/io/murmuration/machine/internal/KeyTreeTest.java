package io.murmuration.machine.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyTreeTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void behavesLikeASortedMapAndStaysBalanced(long seed) {
        Random random = new Random(seed);
        TreeMap<byte[], Integer> model = new TreeMap<>(Arrays::compareUnsigned);
        KeyTree<Integer> tree = KeyTree.empty();
        for (int step = 0; step < 3_000; step++) {
            // Ascending keys are the worst case of an unbalanced tree.
            int number = step < 1_000 ? step : random.nextInt(1_500);
            byte[] key = {(byte) (number >> 8), (byte) number};
            KeyTree<Integer> before = tree;
            List<Integer> earlier = List.copyOf(model.values());
            if (step < 1_000 || random.nextInt(3) == 0) {
                model.put(key, step);
                List<KeyTree.Node<Integer>> replaced = new ArrayList<>();
                tree = tree.with(key, step, step, replaced::add);
                assertThat(replaced)
                        .isEqualTo(Stream.ofNullable(before.find(key)).toList());
                assertThat(tree.find(key).index()).isEqualTo(step);
            } else {
                model.remove(key);
                tree = tree.without(key);
                assertThat(tree.find(key)).isNull();
            }

            assertThat(values(tree, key))
                    .isEqualTo(List.copyOf(model.tailMap(key).values()));
            assertThat(values(before, new byte[0])).isEqualTo(earlier);
            assertThat(tree.height()).isLessThanOrEqualTo((int) (1.45 * Math.log(model.size() + 2) / Math.log(2)));
        }

        List<KeyTree.Node<Integer>> nodes = new ArrayList<>();
        tree.from(new byte[0]).forEachRemaining(nodes::add);
        assertThat(values(KeyTree.ofSorted(nodes), new byte[0])).isEqualTo(List.copyOf(model.values()));
    }

    private static List<Integer> values(KeyTree<Integer> tree, byte[] from) {
        List<Integer> values = new ArrayList<>();
        tree.from(from).forEachRemaining(node -> values.add(node.value()));
        return values;
    }
}
