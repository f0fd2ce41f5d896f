package io.murmuration.codec.cbor;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.pcollections.AmortizedPQueue;
import org.pcollections.ConsPStack;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePBag;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.IntTreePMap;
import org.pcollections.MapPBag;
import org.pcollections.MapPSet;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** The {@link ContainerKind}s of PCollections 4 or later. The only class that links against that library. */
final class PersistentKinds {

    private PersistentKinds() {}

    /** Throws a {@link LinkageError} if the library is not on the class path. */
    @SuppressWarnings("unchecked") // the keys of an IntTreePMap are decoded as integers
    static List<ContainerKind> all() {
        return List.of(
                collection(16, TreePVector.class, (elements, order) -> TreePVector.from(elements)),
                collection(17, ConsPStack.class, (elements, order) -> stack(elements)),
                collection(
                        18,
                        AmortizedPQueue.class,
                        (elements, order) -> AmortizedPQueue.empty().plusAll(elements)),
                collection(19, MapPSet.class, (elements, order) -> HashTreePSet.from(elements)),
                collection(20, OrderedPSet.class, (elements, order) -> OrderedPSet.from(elements)),
                collection(21, TreePSet.class, (elements, order) -> TreePSet.from(order, elements)),
                collection(22, MapPBag.class, (elements, order) -> HashTreePBag.from(elements)),
                map(23, HashPMap.class, (entries, order) -> HashTreePMap.from(entries)),
                map(24, OrderedPMap.class, (entries, order) -> OrderedPMap.from(entries)),
                map(25, TreePMap.class, (entries, order) -> TreePMap.from(order, entries)),
                map(26, IntTreePMap.class, (entries, order) -> IntTreePMap.from((Map<Integer, ?>) entries)));
    }

    private static ContainerKind collection(
            int id, Class<?> type, BiFunction<List<?>, Comparator<Object>, Object> from) {
        return new ContainerKind(
                id,
                type,
                (order, element) -> new ArrayList<>(),
                (filled, order) -> from.apply((List<?>) filled, orNatural(order)));
    }

    private static ContainerKind map(int id, Class<?> type, BiFunction<Map<?, ?>, Comparator<Object>, Object> from) {
        return new ContainerKind(
                id,
                type,
                (order, key) -> new LinkedHashMap<>(),
                (filled, order) -> from.apply((Map<?, ?>) filled, orNatural(order)));
    }

    @SuppressWarnings("unchecked") // a container without a comparator holds comparable elements
    private static Comparator<Object> orNatural(@Nullable Comparator<Object> order) {
        return order != null ? order : (Comparator<Object>) (Comparator<?>) Comparator.naturalOrder();
    }

    /** {@code ConsPStack.from} recurses once for each element. */
    private static Object stack(List<?> elements) {
        ConsPStack<Object> stack = ConsPStack.empty();
        for (int i = elements.size() - 1; i >= 0; i--) {
            stack = stack.plus(elements.get(i));
        }
        return stack;
    }
}
