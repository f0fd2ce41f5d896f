package io.murmuration.codec;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pcollections.ConsPStack;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.MapPSet;
import org.pcollections.OrderedPMap;
import org.pcollections.OrderedPSet;
import org.pcollections.PMap;
import org.pcollections.PSequence;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.PStack;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/** Random nestings of types, and random values of them. */
final class GeneratedValues {

    enum Tier {
        BASIC,
        SILVER {},
        GOLD
    }

    sealed interface Shape {}

    record Circle(double radius) implements Shape {}

    record Labels(Set<String> labels) implements Shape {}

    record Id(String region, long number) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            return Comparator.comparing(Id::region)
                    .thenComparingLong(Id::number)
                    .compare(this, other);
        }
    }

    record Box<T>(T content) {}

    /** A declared type, and a source of its values. */
    record Generated(JavaType type, Supplier<Object> values) {
        boolean isComparable() {
            return Comparable.class.isAssignableFrom(type.getRawClass());
        }
    }

    private final TypeFactory factory;
    private final Random random;

    GeneratedValues(TypeFactory factory, Random random) {
        this.factory = factory;
        this.random = random;
    }

    Generated nested(int depth) {
        if (depth == 0) {
            return random.nextBoolean() ? key() : leaf();
        }
        Generated inner = nested(random.nextInt(depth));
        return switch (random.nextInt(8)) {
            case 0 ->
                generic(
                        Box.class,
                        () -> new Box<>(
                                random.nextInt(8) == 0 && !inner.type().isReferenceType()
                                        ? null
                                        : inner.values().get()),
                        inner);
            case 1 ->
                inner.type().isReferenceType()
                        ? inner
                        : generic(
                                Optional.class,
                                () -> random.nextBoolean()
                                        ? Optional.empty()
                                        : Optional.of(inner.values().get()),
                                inner);
            case 2 -> sequence(inner);
            case 3 -> set(inner);
            case 4 -> set(key());
            default -> map(random.nextInt(4) == 0 ? sequence(key()) : key(), inner);
        };
    }

    private Generated key() {
        return pick(List.of(
                of(String.class, this::text),
                of(Long.class, () -> random.nextLong() >> random.nextInt(64)),
                of(Integer.class, () -> random.nextInt(100)),
                of(Tier.class, () -> pick(List.of(Tier.values()))),
                of(UUID.class, () -> new UUID(random.nextLong(), random.nextLong())),
                of(Instant.class, () -> Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000))),
                of(Id.class, () -> new Id(text(), random.nextInt(5))),
                of(
                        Shape.class,
                        () -> random.nextBoolean()
                                ? new Circle(random.nextInt(50))
                                : new Labels(new LinkedHashSet<>(List.of(text(), text()))))));
    }

    private Generated leaf() {
        return pick(List.of(
                of(Double.class, () -> pick(List.of(-0.0, Double.NaN, Double.MIN_VALUE, random.nextGaussian()))),
                of(Float.class, random::nextFloat),
                of(Short.class, () -> (short) random.nextInt()),
                of(Byte.class, () -> (byte) random.nextInt()),
                of(Character.class, () -> pick(List.of('a', 'ß', '\uD83D'))),
                of(BigDecimal.class, () -> BigDecimal.valueOf(random.nextInt(1_000) * 10L, random.nextInt(-2, 4))),
                of(BigInteger.class, () -> new BigInteger(100, random).subtract(BigInteger.ONE.shiftLeft(99))),
                of(byte[].class, () -> new byte[] {(byte) random.nextInt()}),
                of(long[].class, () -> random.longs(2).toArray()),
                of(String[].class, () -> new String[] {text(), null}),
                of(
                        BitSet.class,
                        () -> BitSet.valueOf(random.longs(random.nextInt(3)).toArray())),
                of(
                        ZoneId.class,
                        () -> pick(List.of(ZoneId.of("Europe/Berlin"), ZoneOffset.ofHours(2), ZoneId.of("UTC")))),
                of(Duration.class, () -> Duration.ofNanos(random.nextLong())),
                of(LocalDate.class, () -> LocalDate.ofEpochDay(random.nextInt(40_000))),
                of(Path.class, () -> pick(List.of(Path.of("docs/a.txt"), Path.of(""), Path.of("/var/../x y")))),
                of(File.class, () -> pick(List.of(new File("../a"), new File("/var/b")))),
                of(
                        java.sql.Timestamp.class,
                        () -> java.sql.Timestamp.from(
                                Instant.ofEpochSecond(random.nextInt(), random.nextInt(1_000_000_000))))));
    }

    @SuppressWarnings("JdkObsolete") // users have it
    private Generated sequence(Generated element) {
        return container(
                element,
                List.of(
                        new Variant<>(ArrayList::new, List.class, Collection.class, ArrayList.class),
                        new Variant<>(List::copyOf, List.class, Collection.class),
                        new Variant<>(LinkedList::new, List.class, Deque.class, LinkedList.class),
                        new Variant<>(ArrayDeque::new, Queue.class, Deque.class, Collection.class),
                        new Variant<>(TreePVector::from, List.class, PVector.class, PSequence.class, TreePVector.class),
                        new Variant<>(ConsPStack::from, List.class, PStack.class, PSequence.class)));
    }

    private Generated set(Generated element) {
        List<Variant<List<Object>>> variants = new ArrayList<>(List.of(
                new Variant<>(HashSet::new, Set.class, Collection.class, HashSet.class),
                new Variant<>(Set::copyOf, Set.class, Collection.class),
                new Variant<>(LinkedHashSet::new, Set.class, Collection.class, HashSet.class, LinkedHashSet.class),
                new Variant<>(all -> Collections.unmodifiableSet(new LinkedHashSet<>(all)), Set.class),
                new Variant<>(HashTreePSet::from, Set.class, PSet.class, MapPSet.class),
                new Variant<>(OrderedPSet::from, Set.class, PSet.class, OrderedPSet.class)));
        if (element.isComparable()) {
            Comparator<Object> order = comparator(element);
            variants.add(new Variant<>(
                    all -> filled(new TreeSet<>(order), all),
                    Set.class,
                    SortedSet.class,
                    NavigableSet.class,
                    TreeSet.class));
            variants.add(
                    new Variant<>(all -> Collections.unmodifiableSet(filled(new TreeSet<>(order), all)), Set.class));
            variants.add(new Variant<>(
                    all -> TreePSet.from(order, all), Set.class, SortedSet.class, PSortedSet.class, TreePSet.class));
            variants.add(
                    new Variant<>(all -> filled(new PriorityQueue<>(order), all), Queue.class, PriorityQueue.class));
        }
        if (element.type().hasRawClass(Tier.class)) {
            variants = List.of(
                    new Variant<>(
                            all -> filled(EnumSet.noneOf(Tier.class), all), Set.class, EnumSet.class, Collection.class),
                    pick(variants));
        }
        return container(element, variants);
    }

    private Generated container(Generated element, List<Variant<List<Object>>> variants) {
        Variant<List<Object>> variant = pick(variants);
        return generic(
                pick(variant.declared()),
                () -> variant.make()
                        .apply(Stream.generate(element.values())
                                .limit(random.nextInt(5))
                                .toList()),
                element);
    }

    private Generated map(Generated key, Generated value) {
        List<Variant<Map<Object, Object>>> variants = new ArrayList<>(List.of(
                new Variant<>(HashMap::new, Map.class, HashMap.class),
                new Variant<>(Map::copyOf, Map.class),
                new Variant<>(LinkedHashMap::new, Map.class, HashMap.class, LinkedHashMap.class),
                new Variant<>(ConcurrentHashMap::new, Map.class, ConcurrentMap.class),
                new Variant<>(HashTreePMap::from, Map.class, PMap.class, HashPMap.class),
                new Variant<>(OrderedPMap::from, Map.class, PMap.class, OrderedPMap.class)));
        if (key.isComparable()) {
            Comparator<Object> order = comparator(key);
            Function<Map<Object, Object>, Map<Object, Object>> sorted = all -> {
                Map<Object, Object> map = new TreeMap<>(order);
                map.putAll(all);
                return map;
            };
            variants.add(new Variant<>(sorted::apply, Map.class, SortedMap.class, NavigableMap.class, TreeMap.class));
            variants.add(new Variant<>(all -> Collections.unmodifiableMap(sorted.apply(all)), Map.class));
            variants.add(new Variant<>(
                    all -> TreePMap.from(order, all), Map.class, PMap.class, PSortedMap.class, TreePMap.class));
        }
        Variant<Map<Object, Object>> variant = pick(variants);
        Supplier<Object> values = () -> {
            Map<Object, Object> entries = new LinkedHashMap<>();
            for (int i = random.nextInt(5); i > 0; i--) {
                entries.put(key.values().get(), value.values().get());
            }
            return variant.make().apply(entries);
        };
        return generic(pick(variant.declared()), values, key, value);
    }

    /** A class of container, and the types that it may be declared as. */
    private record Variant<T>(Function<T, Object> make, List<Class<?>> declared) {
        Variant(Function<T, Object> make, Class<?>... declared) {
            this(make, List.of(declared));
        }
    }

    @SuppressWarnings("unchecked") // the elements are comparable, or texts
    private Comparator<Object> comparator(Generated element) {
        List<Comparator<String>> all = new ArrayList<>(List.of(
                Comparator.naturalOrder(),
                Comparator.reverseOrder(),
                Comparator.nullsLast(Comparator.<String>reverseOrder())));
        if (element.type().hasRawClass(String.class)) {
            all.addAll(List.of(String.CASE_INSENSITIVE_ORDER, Collections.reverseOrder(String.CASE_INSENSITIVE_ORDER)));
        }
        return (Comparator<Object>) (Comparator<?>) pick(all);
    }

    @SuppressWarnings("unchecked") // the elements were generated for it
    private static <C extends Collection<?>> C filled(C empty, List<Object> elements) {
        ((Collection<Object>) empty).addAll(elements);
        return empty;
    }

    private String text() {
        return pick(List.of(
                "",
                "a",
                "B",
                "b",
                "zwölf €",
                "\\u0041",
                "\uD83D\uDE00",
                "k" + random.nextInt(100),
                random.nextInt(4) == 0 ? "cut\\\uD83D" : "c"));
    }

    private Generated of(Class<?> type, Supplier<Object> values) {
        return new Generated(factory.constructType(type), values);
    }

    private Generated generic(Class<?> raw, Supplier<Object> values, Generated... arguments) {
        return new Generated(
                factory.constructParametricType(
                        raw, Stream.of(arguments).map(Generated::type).toArray(JavaType[]::new)),
                values);
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
