package io.murmuration.codec.cbor;

import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.codec.cbor.Difference.Severity;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Compares two collections or two maps for a {@link RoundTrip}. */
public final class ContainerComparison {

    private static final int HASH_DEPTH = 8;

    /** Libraries whose lists, sets and maps promise nothing beyond their interface and their order. */
    private static final List<String> PLAIN_LIBRARIES =
            List.of("org.pcollections.", "com.google.common.collect.", "kotlin.", "scala.");

    /**
     * A hash map is restored from a snapshot as a {@code LinkedHashMap}, so the order of its key set may be incidental.
     * Insisting on that order would reject, after a restart, a reply that was accepted before.
     */
    private static final Class<?> LINKED_KEYS = new LinkedHashMap<>().keySet().getClass();

    private final RoundTrip.Comparison elements;

    public ContainerComparison(RoundTrip.Comparison elements) {
        this.elements = elements;
    }

    /** Whether it is a user's subclass of a class such as {@code ArrayList} or {@code LinkedHashMap}. */
    public static boolean extendsJdkContainer(Class<?> type) {
        Class<?> base = type;
        while (!InstanceFields.isJdk(base)) {
            base = base.getSuperclass();
        }
        return base != type && base != Object.class && !Modifier.isAbstract(base.getModifiers());
    }

    public static boolean isFromLibrary(Class<?> type) {
        return PLAIN_LIBRARIES.stream().anyMatch(type.getName()::startsWith);
    }

    @Nullable
    public Difference compare(Object before, Object after) {
        boolean map = before instanceof Map;
        if (!(map ? after instanceof Map : after instanceof Collection)) {
            return Difference.ofClasses(Severity.DIFFERENT, before, after);
        }
        Collection<?> ours = map ? ((Map<?, ?>) before).entrySet() : (Collection<?>) before;
        Collection<?> theirs = map ? ((Map<?, ?>) after).entrySet() : (Collection<?>) after;
        if (ours.size() != theirs.size()) {
            return Difference.of("had " + ours.size() + " elements and came back with " + theirs.size());
        }
        ContainerOrder order = ContainerOrder.of(before);
        Difference ofKind = ofKinds(before, order, after, map ? ((Map<?, ?>) before).keySet() : ours);
        if (Difference.isFinal(ofKind)) {
            return ofKind;
        }
        ofKind = Difference.worse(ofKind, ofWrapped(before, after));
        return Difference.worse(ofKind, ofElements(ours.iterator(), theirs.iterator(), map, order.defined()));
    }

    private static @Nullable Difference ofKinds(Object before, ContainerOrder order, Object after, Collection<?> keys) {
        ContainerOrder other = ContainerOrder.of(after);
        if (order.sorted() && other.sorted() && !isSame(order.comparator(), other.comparator())) {
            return lostComparator(order);
        }
        ContainerKind kind = ContainerKind.exactly(before);
        ContainerKind decoded = ContainerKind.exactly(after);
        if (ContainerKind.ACCESS_ORDERED_MAP.equals(kind) && !ContainerKind.ACCESS_ORDERED_MAP.equals(decoded)) {
            return Difference.of("was in access order and came back in insertion order");
        }
        if (before instanceof BlockingQueue<?> one
                && after instanceof BlockingQueue<?> copy
                && one.remainingCapacity() != copy.remainingCapacity()) {
            return Difference.of("came back with a different capacity");
        }
        Severity severity = null;
        if (order.sorted() && !other.sorted()) {
            boolean natural = StockComparators.isNatural(order.comparator());
            if (!natural && !StockComparators.isReverse(order.comparator())) {
                return lostComparator(order);
            }
            severity = !order.defined() ? Severity.DIFFERENT : natural ? Severity.CLASS_ONLY : Severity.READS_ALIKE;
        } else if (kind != null && !kind.equals(decoded) && !isInterchangeable(kind)) {
            boolean persistent = kind.isPersistent() && decoded != null && decoded.isPersistent();
            severity = persistent ? Severity.DIFFERENT : Severity.CLASS_ONLY;
        }
        if (before.getClass() != after.getClass() && hasOwnBehavior(before)) {
            severity = Severity.DIFFERENT;
        } else if (order.defined() && !other.defined()) {
            // A matching hash order here carries over to other nodes only if hash codes are the same in every JVM.
            boolean stable = keys.size() <= 1
                    || before.getClass() == LINKED_KEYS
                    || keys.stream().allMatch(key -> key instanceof String || key instanceof Number);
            severity = stable && severity != Severity.DIFFERENT ? Severity.READS_ALIKE : Severity.DIFFERENT;
        } else if (before instanceof Set && !(after instanceof Set) && severity != Severity.DIFFERENT) {
            severity = Severity.READS_ALIKE;
        }
        return severity == null ? null : Difference.ofClasses(severity, before, after);
    }

    /** Finds a cache such as {@code newSetFromMap(new LinkedHashMap<>() {...})}, whose copy would evict nothing. */
    private static @Nullable Difference ofWrapped(Object before, Object after) {
        Object wrapped = Wrappers.wrappedBy(before);
        if (wrapped == null) {
            return null;
        }
        Object copy = Objects.requireNonNullElse(Wrappers.wrappedBy(after), after);
        boolean lost = (wrapped.getClass() != copy.getClass() && hasOwnBehavior(wrapped))
                || (ContainerKind.ACCESS_ORDERED_MAP.equals(ContainerKind.exactly(wrapped))
                        && !ContainerKind.ACCESS_ORDERED_MAP.equals(ContainerKind.exactly(copy)));
        return lost
                ? new Difference(
                        Severity.WRAPPED_BEHAVIOR,
                        "",
                        "",
                        "wraps a " + wrapped.getClass().getTypeName() + " and came back without its behavior (store a"
                                + " plain collection, and let the fold remove its entries)")
                : null;
    }

    /** These promise nothing beyond their interface and their order, which are checked separately. */
    private static boolean isInterchangeable(ContainerKind kind) {
        return kind.equals(ContainerKind.LIST)
                || kind.equals(ContainerKind.HASH_SET)
                || kind.equals(ContainerKind.LINKED_SET)
                || kind.equals(ContainerKind.HASH_MAP)
                || kind.equals(ContainerKind.LINKED_MAP);
    }

    private static boolean hasOwnBehavior(Object container) {
        Class<?> type = container.getClass();
        if (InstanceFields.isJdk(type)) {
            boolean specialQueue = container instanceof Queue
                    && ContainerKind.exactly(container) == null
                    && !(container instanceof Deque || container instanceof ConcurrentLinkedQueue);
            return specialQueue
                    || container instanceof BlockingQueue
                    || container instanceof IdentityHashMap
                    || container instanceof WeakHashMap;
        }
        if (isFromLibrary(type)) {
            return container instanceof Queue && ContainerKind.exactly(container) == null;
        }
        // A subclass without methods, as in double-brace initialization, behaves like its superclass.
        return !InstanceFields.isJdk(type.getSuperclass())
                || Stream.of(type.getDeclaredMethods()).anyMatch(method -> !method.isSynthetic());
    }

    /** Compares by class, because a lambda may be a new object each time. The element order is compared separately. */
    private static boolean isSame(@Nullable Comparator<?> one, @Nullable Comparator<?> other) {
        if (StockComparators.isNatural(one) || StockComparators.isNatural(other)) {
            return StockComparators.isNatural(one) && StockComparators.isNatural(other);
        }
        return one != null
                && other != null
                && one.getClass() == other.getClass()
                && StockComparators.codeOf(one) == StockComparators.codeOf(other);
    }

    private static Difference lostComparator(ContainerOrder order) {
        boolean stock = StockComparators.codeOf(order.comparator()) != StockComparators.UNKNOWN;
        return Difference.of(
                "came back without its comparator" + (stock ? "" : " (make the elements Comparable instead)"));
    }

    private @Nullable Difference ofElements(Iterator<?> ours, Iterator<?> theirs, boolean map, boolean ordered) {
        Difference worst = null;
        for (int i = 0; ours.hasNext() && !Difference.isFinal(worst); i++) {
            Object one = ours.next();
            Object other = theirs.next();
            Difference ofKey = elements.compare(key(one, map), key(other, map));
            Difference found = ofKey == null ? null : ofKey.under(map ? "[key " + i + "]" : "[" + i + "]");
            found = map && !Difference.isFinal(found) ? Difference.worse(found, ofValues(one, other)) : found;
            // A key without equals, such as an array, may occur twice with different values.
            boolean mayMatchAnother = Difference.isFinal(ofKey) || !Objects.equals(key(one, map), key(other, map));
            if (Difference.isFinal(found) && !ordered && mayMatchAnother) {
                return Difference.worse(worst, inAnyOrder(one, ours, other, theirs, map));
            }
            worst = Difference.worse(worst, found);
        }
        return worst;
    }

    /** Matches the remaining elements, of which the first of each side is already taken from its iterator. */
    private @Nullable Difference inAnyOrder(
            @Nullable Object first, Iterator<?> ours, @Nullable Object firstCopy, Iterator<?> theirs, boolean map) {
        Map<Integer, List<@Nullable Object>> byHash = new HashMap<>();
        Consumer<@Nullable Object> index =
                copy -> byHash.computeIfAbsent(elements.hash(key(copy, map), HASH_DEPTH), any -> new ArrayList<>(1))
                        .add(copy);
        index.accept(firstCopy);
        theirs.forEachRemaining(index);
        Difference worst = match(first, byHash, map);
        while (ours.hasNext() && !Difference.isFinal(worst)) {
            worst = Difference.worse(worst, match(ours.next(), byHash, map));
        }
        return worst;
    }

    private @Nullable Difference match(@Nullable Object one, Map<Integer, List<@Nullable Object>> byHash, boolean map) {
        Object key = key(one, map);
        List<@Nullable Object> candidates = byHash.getOrDefault(elements.hash(key, HASH_DEPTH), List.of());
        Difference nearest = null;
        for (int i = 0; i < candidates.size(); i++) {
            Object other = candidates.get(i);
            Difference ofKey = elements.compare(key, key(other, map));
            Difference found = ofKey == null ? null : ofKey.under(step(key));
            found = map && !Difference.isFinal(found) ? Difference.worse(found, ofValues(one, other)) : found;
            if (!Difference.isFinal(found)) {
                candidates.remove(i);
                return found;
            }
            nearest = nearest == null || !Difference.isFinal(ofKey) ? found : nearest;
        }
        return nearest != null
                ? nearest
                : Difference.of("has no match in the decoded copy").under(step(key));
    }

    private @Nullable Difference ofValues(@Nullable Object entry, @Nullable Object copy) {
        Map.Entry<?, ?> one = (Map.Entry<?, ?>) Objects.requireNonNull(entry);
        Difference found =
                elements.compare(one.getValue(), ((Map.Entry<?, ?>) Objects.requireNonNull(copy)).getValue());
        return found == null ? null : found.under(step(one.getKey()));
    }

    private static @Nullable Object key(@Nullable Object element, boolean map) {
        return map && element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element;
    }

    private static String step(@Nullable Object key) {
        return "[" + Difference.describe(key) + "]";
    }
}
