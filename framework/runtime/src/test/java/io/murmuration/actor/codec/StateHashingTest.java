package io.murmuration.actor.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import io.murmuration.Group;
import io.murmuration.actor.codec.CodecTypes.Circle;
import io.murmuration.actor.codec.CodecTypes.Color;
import io.murmuration.actor.codec.CodecTypes.Shape;
import io.murmuration.actor.codec.CodecTypes.Square;
import io.murmuration.codec.CodecUserTest;
import io.murmuration.codec.GroupCodec;
import io.murmuration.core.apply.TestCodec;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import java.io.Serializable;
import java.math.BigDecimal;
import java.time.Instant;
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
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.JSerializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePBag;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.OrderedPMap;
import org.pcollections.PBag;
import org.pcollections.PMap;
import org.pcollections.PSet;

/** {@link Codec#hashState} is equal for equal states, whatever their history, and differs for all others. */
class StateHashingTest {
    private static ActorSystem<Void> system;

    record Bins(Map<String, Set<Color>> colors, Set<Shape> shapes, Map<Square, List<Long>> sizes) {}

    record Persistent(PMap<Color, Long> counts, PSet<Shape> shapes, PBag<String> bag, PriorityQueue<Long> due) {}

    record Ordered(
            List<String> list,
            LinkedHashMap<String, Long> map,
            List<LinkedHashSet<String>> sets,
            PMap<String, Long> persistent,
            Deque<String> queue) {}

    record Cache(Map<String, Long> entries) {}

    @SuppressWarnings("ArrayRecordComponent")
    record Values(
            String text,
            double number,
            BigDecimal amount,
            Optional<Instant> at,
            long[] longs,
            byte[] bytes,
            BitSet bits,
            Shape shape,
            List<List<String>> rows) {}

    sealed interface Light {}

    record On() implements Light {}

    record Off() implements Light {}

    record Holder(Tags tags, Bean bean) {}

    static final class Tags {
        private final Set<String> names;

        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        Tags(Set<String> names) {
            this.names = names;
        }

        @JsonValue
        Set<String> names() {
            return names;
        }
    }

    static final class Bean {
        long total;
        transient int cached;

        @JsonIgnore
        int reads;
    }

    record Graph(Map<String, Vertex> vertices) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static final class Vertex {
        String name = "";
        List<Vertex> edges = new ArrayList<>();
    }

    /** Bound to a serializer whose bytes show hash order and capacity. */
    @SuppressWarnings("serial")
    static final class Bound implements Serializable {
        final Map<String, Long> counts;

        @Nullable
        Object extra;

        Bound(Map<String, Long> counts) {
            this.counts = counts;
        }
    }

    /** Bound too, and only the serializer can read its contents. */
    @SuppressWarnings("serial")
    static final class Dice implements Serializable {
        final Random random = new Random(1);
    }

    @SuppressWarnings("serial")
    static final class Store extends LinkedHashMap<String, Long> {
        long nextId;
    }

    record Viewed(Collection<String> names) {}

    public static final class OwnSerializer extends JSerializer {
        @Override
        public int identifier() {
            return 9_431;
        }

        @Override
        public boolean includeManifest() {
            return false;
        }

        @Override
        public byte[] toBinary(Object value) {
            return new TestCodec().encode(value).bytes();
        }

        @Override
        public Object fromBinaryJava(byte[] bytes, Class<?> manifest) {
            return new TestCodec().decode(new Encoded(1, "", bytes));
        }
    }

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("""
                pekko.actor.serializers.own = "%s"
                pekko.actor.serialization-bindings { "%s" = own, "%s" = own, "%s" = own }
                """.formatted(
                OwnSerializer.class.getName(), Bound.class.getName(), Dice.class.getName(), Store.class.getName()));
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static Codec codecOf(Object state) {
        return GroupCodec.forGroup(system, Group.of("hashed", CodecTypes.machine(state, CodecTypes.Change.class)));
    }

    private static String hash(Codec codec, Object state) {
        return HexFormat.of().formatHex(codec.hashState(state, () -> false));
    }

    /** The states, and their copies from a snapshot, all have one hash. */
    private static void assertSame(Object... states) {
        Codec codec = codecOf(states[0]);
        for (Object state : states) {
            Object restored = codec.decodeState(codec.encodeState(state, Long.MAX_VALUE));
            assertThat(List.of(hash(codec, state), hash(codec, restored)))
                    .as("%s", state)
                    .containsOnly(hash(codec, states[0]));
        }
    }

    private static void assertDistinct(Object... states) {
        Codec codec = codecOf(states[0]);
        assertThat(Stream.of(states).map(state -> hash(codec, state))).doesNotHaveDuplicates();
        Stream.of(states).forEach(StateHashingTest::assertSame);
    }

    private static <M extends Map<String, Long>> M filled(M map, String... keys) {
        Stream.of(keys).forEach(key -> map.put(key, (long) key.charAt(0)));
        return map;
    }

    private static Bins bins() {
        return new Bins(
                Map.of("a", Set.of(Color.RED, Color.GREEN), "q", Set.of()),
                Set.of(new Circle(1), new Square(2), CodecTypes.Nothing.NOTHING),
                Map.of(new Square(1), List.of(1L, 2L), new Square(17), List.of()));
    }

    @Test
    void ignoresTheClassCapacityAndOrderOfHashCollections() {
        Bins bins = bins();
        Map<String, Set<Color>> wide = new HashMap<>(4_096);
        wide.putAll(Map.of("a", EnumSet.allOf(Color.class), "q", new HashSet<>()));
        Map<String, Set<Color>> reversed = new TreeMap<>(Comparator.reverseOrder());
        reversed.putAll(Map.of("a", new LinkedHashSet<>(List.of(Color.GREEN, Color.RED)), "q", Set.of()));

        assertSame(
                bins,
                new Bins(wide, new HashSet<>(bins.shapes()), new ConcurrentHashMap<>(bins.sizes())),
                new Bins(reversed, HashTreePSet.from(bins.shapes()), HashTreePMap.from(bins.sizes())),
                new Bins(
                        Collections.unmodifiableMap(wide),
                        Collections.unmodifiableSet(new HashSet<>(bins.shapes())),
                        new LinkedHashMap<>(bins.sizes())));
    }

    /** Members on different builds and JVMs compare hashes. {@code Set.of} iterates differently in each run. */
    @Test
    void neverChanges() {
        assertThat(hash(codecOf(bins()), bins()))
                .isEqualTo("9120d87f08b865e393c3c835d0c2118de9153b2e1b29d13bf50eb69128f11aae");
    }

    @Test
    void ignoresTheHistoryOfPersistentCollectionsAndHeaps() {
        Persistent state = new Persistent(
                HashTreePMap.singleton(Color.RED, 1L).plus(Color.GREEN, 2L),
                HashTreePSet.from(bins().shapes()),
                HashTreePBag.from(List.of("Aa", "BB", "Aa")),
                new PriorityQueue<>(List.of(1L, 2L, 3L)));
        Persistent other = new Persistent(
                HashTreePMap.singleton(Color.GREEN, 2L).plus(Color.RED, 1L),
                state.shapes().plus(new Circle(9)).minus(new Circle(9)),
                HashTreePBag.from(List.of("BB", "Aa", "Aa")),
                new PriorityQueue<>(List.of(1L, 3L, 2L)));

        assertSame(state, other);
        assertDistinct(
                state,
                new Persistent(
                        state.counts(), state.shapes(), HashTreePBag.from(List.of("BB", "c", "c")), state.due()));
    }

    private static Ordered ordered(int swapped) {
        IntFunction<List<String>> keys = part -> part == swapped ? List.of("b", "a") : List.of("a", "b");
        return new Ordered(
                keys.apply(1),
                filled(new LinkedHashMap<>(), keys.apply(2).toArray(String[]::new)),
                List.of(new LinkedHashSet<>(keys.apply(3))),
                OrderedPMap.from(filled(new LinkedHashMap<>(), keys.apply(4).toArray(String[]::new))),
                new ArrayDeque<>(keys.apply(5)));
    }

    @Test
    void countsAnOrderThatIsPartOfTheValue() {
        assertDistinct(
                IntStream.rangeClosed(0, 5).mapToObj(StateHashingTest::ordered).toArray());
    }

    @Test
    void countsAccessOrderWhateverIsDeclared() {
        assertDistinct(
                new Cache(filled(new LinkedHashMap<>(16, 0.75f, true), "a", "b")),
                new Cache(filled(new LinkedHashMap<>(16, 0.75f, true), "a", "b", "a")));
    }

    @Test
    void tellsKeysAndValuesApart() {
        assertDistinct(
                new Cache(Map.of()),
                new Cache(Map.of("a", 1L)),
                new Cache(Map.of("a", 1L, "b", 2L)),
                new Cache(Map.of("a", 2L, "b", 1L)),
                new Cache(Collections.singletonMap("a", null)));
    }

    private static Values values(int changed) {
        return new Values(
                changed == 1 ? "\ud800" : "\ud801",
                changed == 2 ? -0.0 : 0.0,
                new BigDecimal(changed == 3 ? "1.00" : "1.0"),
                changed == 4 ? Optional.empty() : Optional.of(Instant.ofEpochSecond(0, changed == 5 ? 1 : 0)),
                new long[] {changed == 6 ? 1L << 40 : 0},
                new byte[changed == 7 ? 2 : 1],
                BitSet.valueOf(new long[] {changed == 8 ? 3 : 1}),
                changed == 9 ? CodecTypes.Nothing.REALLY_NOTHING : CodecTypes.Nothing.NOTHING,
                changed == 10 ? List.of(List.of("a"), List.of("b", "c")) : List.of(List.of("a", "b"), List.of("c")));
    }

    @Test
    void findsTheSmallestChangeOfEachKindOfValue() {
        assertDistinct(
                IntStream.rangeClosed(0, 10).mapToObj(StateHashingTest::values).toArray());
        assertDistinct(new On(), new Off());
        assertDistinct(1L, 2L);
        assertDistinct("a", "b", "\ud800");
    }

    private static Holder holder(long total, int reads, String... tags) {
        Bean bean = new Bean();
        bean.total = total;
        bean.cached = reads;
        bean.reads = reads;
        return new Holder(new Tags(new LinkedHashSet<>(List.of(tags))), bean);
    }

    @Test
    void readsWhatASnapshotStoresOfOtherClasses() {
        assertSame(holder(1, 0, "a", "b"), holder(1, 5, "b", "a"));
        assertDistinct(holder(1, 0, "a", "b"), holder(2, 0, "a", "b"), holder(1, 0, "a", "c"));
    }

    private static Graph complete(String... names) {
        Map<String, Vertex> vertices = new LinkedHashMap<>();
        Stream.of(names).forEach(name -> vertices.computeIfAbsent(name, any -> new Vertex()).name = name);
        vertices.values().forEach(vertex -> vertex.edges.addAll(new TreeMap<>(vertices).values()));
        return new Graph(vertices);
    }

    @Test
    void followsCyclesOfObjectsWithIds() {
        Graph changed = complete("a", "b", "c");
        Collections.reverse(changed.vertices().get("b").edges);

        assertSame(complete("a", "b", "c"), complete("c", "a", "b"));
        assertDistinct(complete("a", "b", "c"), changed);
    }

    @Test
    void ignoresHashOrderInAStateWithItsOwnSerializer() {
        assertSame(new Bound(filled(new HashMap<>(), "a", "q")), new Bound(filled(new HashMap<>(512), "q", "a")));
        assertDistinct(new Bound(filled(new HashMap<>(), "a")), new Bound(filled(new HashMap<>(), "b")));
    }

    @Test
    void usesThatSerializerIfNoHashOrderCanShow() {
        Dice rolled = new Dice();
        rolled.random.nextInt();

        assertDistinct(new Dice(), rolled);
    }

    @Test
    void refusesWhatItCannotReadInsteadOfSkippingIt() {
        Bound state = new Bound(new HashMap<>());
        Codec codec = codecOf(state);

        state.extra = new Random(1);
        assertThatThrownBy(() -> hash(codec, state)).hasMessageContaining("java.util.Random cannot be read");
        state.extra = state;
        assertThatThrownBy(() -> hash(codec, state)).hasMessageContaining("has a cycle");
    }

    @Test
    void stopsWhenItIsCancelled() {
        Cache state = new Cache(Map.of("a", 1L, "b", 2L));
        AtomicInteger polls = new AtomicInteger();

        assertThatThrownBy(() -> codecOf(state).hashState(state, () -> polls.incrementAndGet() > 3))
                .isInstanceOf(CancellationException.class);
    }

    @Test
    void countsTheFieldsAndOrderOfABoundSubclassOfAJdkMap() {
        Store advanced = filled(new Store(), "a", "b");
        advanced.nextId = 1;

        assertDistinct(filled(new Store(), "a", "b"), filled(new Store(), "b", "a"), advanced);
    }

    @Test
    void hashesAViewOfAHashCollectionLikeTheListThatASnapshotRestores() {
        assertSame(
                new Viewed(List.of("a", "b", "c")),
                new Viewed(Collections.unmodifiableCollection(new HashSet<>(List.of("a", "b", "c")))));
    }
}
