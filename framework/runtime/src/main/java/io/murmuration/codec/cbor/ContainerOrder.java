package io.murmuration.codec.cbor;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.PriorityBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * What a collection or map promises about the order of its elements.
 *
 * @param defined whether its iteration order is defined
 * @param sorted whether it orders its elements by a comparator or naturally
 * @param comparator that comparator; null for natural order, and if it is not sorted
 */
record ContainerOrder(
        boolean defined, boolean sorted, @Nullable Comparator<?> comparator) {

    private static final ContainerOrder UNDEFINED = new ContainerOrder(false, false, null);
    private static final ContainerOrder SEQUENCE = new ContainerOrder(true, false, null);

    /** Ordered, although their spliterators do not report it. */
    private static final Set<String> ORDERED_CLASSES =
            Set.of("org.pcollections.OrderedPSet", "org.pcollections.OrderedPMap", "org.pcollections.IntTreePMap");

    /** Used by {@code Collections.singleton}, and in newer JDKs by {@code Set.of} with one element. */
    private static final Class<?> SINGLETON_SPLITERATOR =
            Collections.singleton(0).spliterator().getClass();

    static ContainerOrder of(Object container) {
        if (container instanceof SortedMap<?, ?> map) {
            return new ContainerOrder(true, true, map.comparator());
        }
        if (container instanceof SortedSet<?> set) {
            return new ContainerOrder(true, true, set.comparator());
        }
        if (container instanceof PriorityQueue<?> queue) {
            return new ContainerOrder(false, true, queue.comparator());
        }
        if (container instanceof PriorityBlockingQueue<?> queue) {
            return new ContainerOrder(false, true, queue.comparator());
        }
        if (container instanceof List
                || container instanceof Queue
                || container instanceof LinkedHashMap
                || container instanceof EnumSet
                || container instanceof EnumMap
                || ORDERED_CLASSES.contains(container.getClass().getName())) {
            return SEQUENCE;
        }
        // Views such as Collections.unmodifiableSet hide their class, but hand out the spliterator of what they wrap.
        Spliterator<?> elements = spliteratorOf(container);
        boolean ordered = elements.hasCharacteristics(Spliterator.ORDERED);
        if (elements.hasCharacteristics(Spliterator.SORTED) && (container instanceof Map || container instanceof Set)) {
            return new ContainerOrder(true, true, elements.getComparator());
        }
        if (container instanceof SequencedCollection || container instanceof SequencedMap) {
            return ofSequenced(container);
        }
        // A singleton reports an order that it cannot show.
        return ordered && elements.getClass() != SINGLETON_SPLITERATOR ? SEQUENCE : UNDEFINED;
    }

    /** The spliterator of a reversed view reports no comparator, and for some classes not even an order. */
    private static ContainerOrder ofSequenced(Object container) {
        if (!container.getClass().getName().startsWith("java.util.Collections$UnmodifiableSequenced")) {
            return SEQUENCE;
        }
        Spliterator<?> backwards = switch (container) {
            case SequencedMap<?, ?> map -> spliteratorOf(map.reversed());
            case SequencedSet<?> set -> spliteratorOf(set.reversed());
            default -> Spliterators.emptySpliterator();
        };
        if (!backwards.hasCharacteristics(Spliterator.SORTED)) {
            return SEQUENCE;
        }
        Comparator<?> comparator = Collections.reverseOrder(backwards.getComparator());
        // Any other comparator would be refused, and a log in which such a value was accepted must replay alike.
        return StockComparators.codeOf(comparator) == StockComparators.UNKNOWN
                ? SEQUENCE
                : new ContainerOrder(true, true, comparator);
    }

    private static Spliterator<?> spliteratorOf(Object container) {
        return (container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container).spliterator();
    }
}
