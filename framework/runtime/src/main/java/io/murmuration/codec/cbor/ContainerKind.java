package io.murmuration.codec.cbor;

import com.fasterxml.jackson.databind.JavaType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A class of collection or map that the tagged encoding preserves.
 *
 * @param id its number in a tag; stored, so it never changes
 * @param empty creates the collection or map that decoded elements are added to
 * @param finish converts the filled container into the result
 */
record ContainerKind(int id, Class<?> type, Factory empty, Finisher finish) {

    /** Creates an empty, modifiable collection or map. */
    @FunctionalInterface
    interface Factory {
        /** For a map, {@code elementType} is the key type. */
        Object create(@Nullable Comparator<Object> comparator, Class<?> elementType);
    }

    /** Turns a filled collection or map into the result. */
    @FunctionalInterface
    interface Finisher {
        Object apply(Object filled, @Nullable Comparator<Object> comparator);
    }

    static final ContainerKind LIST = jdk(0, ArrayList.class, (order, element) -> new ArrayList<>());
    static final ContainerKind HASH_SET = jdk(1, HashSet.class, (order, element) -> new HashSet<>());
    static final ContainerKind LINKED_SET = jdk(2, LinkedHashSet.class, (order, element) -> new LinkedHashSet<>());
    static final ContainerKind TREE_SET = jdk(3, TreeSet.class, (order, element) -> new TreeSet<>(order));
    static final ContainerKind ENUM_SET = jdk(4, EnumSet.class, (order, element) -> enumSet(element));
    static final ContainerKind LINKED_MAP = jdk(9, LinkedHashMap.class, (order, key) -> new LinkedHashMap<>());
    static final ContainerKind HASH_MAP = jdk(15, HashMap.class, (order, key) -> new HashMap<>());
    static final ContainerKind TREE_MAP = jdk(10, TreeMap.class, (order, key) -> new TreeMap<>(order));
    static final ContainerKind ENUM_MAP = jdk(11, EnumMap.class, (order, key) -> enumMap(key));
    static final ContainerKind ACCESS_ORDERED_MAP =
            jdk(12, LinkedHashMap.class, (order, key) -> new LinkedHashMap<>(16, 0.75f, true));

    /** A declared type that Jackson cannot instantiate is decoded as the first of these that fits it. */
    static final List<ContainerKind> ALL = all();

    static final int COMPARATOR_CODES = 16;

    private static final Map<Class<?>, ContainerKind> BY_CLASS = ALL.stream()
            .collect(Collectors.toUnmodifiableMap(ContainerKind::type, kind -> kind, (first, later) -> first));

    private static final Set<Class<?>> IMMUTABLE_SETS =
            Set.of(Set.of().getClass(), Set.of(1).getClass());

    /** The kind of a value whose own class is preserved, or null. */
    static @Nullable ContainerKind exactly(Object container) {
        if (container instanceof EnumSet) {
            return ENUM_SET;
        }
        ContainerKind kind = BY_CLASS.get(container.getClass());
        return LINKED_MAP.equals(kind) && isAccessOrdered((LinkedHashMap<?, ?>) container) ? ACCESS_ORDERED_MAP : kind;
    }

    /** The tag of a collection or map. An unsupported class gets the tag of the JDK class that behaves most like it. */
    static int tagOf(Object container) {
        ContainerKind kind = exactly(container);
        ContainerOrder order = ContainerOrder.of(container);
        int comparator = order.sorted() ? StockComparators.codeOf(order.comparator()) : StockComparators.NONE;
        if (comparator == StockComparators.UNKNOWN) {
            // The comparator is lost, but the value's constructor may restore it. Verification decides.
            return (container instanceof Map ? LINKED_MAP : container instanceof Set ? LINKED_SET : LIST).tag();
        }
        if (HASH_MAP.equals(kind) && !((Map<?, ?>) container).isEmpty()) {
            // The copy then iterates in the original's order on every node.
            return LINKED_MAP.tag();
        }
        if (kind != null) {
            return kind.tag() + comparator;
        }
        if (container instanceof Map) {
            return (order.sorted() ? TREE_MAP : LINKED_MAP).tag() + comparator;
        }
        if (container instanceof Set) {
            boolean unordered = IMMUTABLE_SETS.contains(container.getClass());
            return (order.sorted() ? TREE_SET : unordered ? HASH_SET : LINKED_SET).tag() + comparator;
        }
        return LIST.tag();
    }

    /** The kind in a tag, or null if its library is not on the class path. */
    static @Nullable ContainerKind ofTag(int tag) {
        int id = (tag - CborTags.FIRST_CONTAINER) / COMPARATOR_CODES;
        for (ContainerKind kind : ALL) {
            if (kind.id == id) {
                return kind;
            }
        }
        return null;
    }

    int tag() {
        return CborTags.FIRST_CONTAINER + COMPARATOR_CODES * id;
    }

    boolean isReversedView() {
        return type == SequencedSet.class || type == SequencedMap.class;
    }

    boolean isPersistent() {
        return type.getName().startsWith("org.pcollections.");
    }

    /** Whether a value of this kind can be decoded for a declared collection or map type. */
    boolean fits(JavaType declared) {
        boolean needsEnum = type == EnumSet.class || type == EnumMap.class;
        return declared.getRawClass().isAssignableFrom(type)
                && (!needsEnum || elementType(declared).isEnum());
    }

    static Class<?> elementType(JavaType declared) {
        return (declared.isMapLikeType() ? declared.getKeyType() : declared.getContentType()).getRawClass();
    }

    @SuppressWarnings("JdkObsolete") // preserves the user's choice
    private static List<ContainerKind> all() {
        List<ContainerKind> all = new ArrayList<>(List.of(
                LIST,
                HASH_SET,
                LINKED_SET,
                TREE_SET,
                ENUM_SET,
                jdk(5, ConcurrentSkipListSet.class, (order, element) -> new ConcurrentSkipListSet<>(order)),
                jdk(6, LinkedList.class, (order, element) -> new LinkedList<>()),
                jdk(7, ArrayDeque.class, (order, element) -> new ArrayDeque<>()),
                jdk(8, PriorityQueue.class, (order, element) -> new PriorityQueue<>(order)),
                LINKED_MAP,
                TREE_MAP,
                ENUM_MAP,
                ACCESS_ORDERED_MAP,
                HASH_MAP,
                jdk(13, ConcurrentHashMap.class, (order, key) -> new ConcurrentHashMap<>()),
                jdk(14, ConcurrentSkipListMap.class, (order, key) -> new ConcurrentSkipListMap<>(order))));
        all.addAll(ReversedViews.kinds());
        try {
            all.addAll(PersistentKinds.all());
        } catch (LinkageError absent) {
            // PCollections is an optional dependency.
        }
        return List.copyOf(all);
    }

    private static ContainerKind jdk(int id, Class<?> type, Factory empty) {
        return new ContainerKind(id, type, empty, (filled, comparator) -> filled);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // fits() has checked that it is an enum
    private static Object enumSet(Class element) {
        return EnumSet.noneOf(element);
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // fits() has checked that it is an enum
    private static Object enumMap(Class key) {
        return new EnumMap<>(key);
    }

    /** The JDK has no accessor for this, so it probes a clone. */
    @SuppressWarnings("unchecked") // the clone is discarded
    private static boolean isAccessOrdered(LinkedHashMap<?, ?> map) {
        Map<Object, Object> probe = (Map<Object, Object>) map.clone();
        probe.clear();
        probe.put(0, 0);
        probe.put(1, 1);
        probe.put(0, 0);
        return probe.keySet().iterator().next().equals(1);
    }
}
