package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JavaType;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Codec;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Generated nestings of types. The values are compared by descriptions that do not use {@code RoundTrip}. */
class CodecPropertyTest {

    private static final int SEEDS = Integer.getInteger("codec.seeds", 2_000);

    private static ActorSystem<Void> system;
    private static CborSerializer cbor;

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
        cbor = CborSerializer.of(SerializerBindings.of(system).serialization());
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    @Test
    void theTaggedEncodingPreservesEveryValue() {
        forAllSeeds((type, value) -> {
            CborEncoder encoder = new CborEncoder(cbor.form(type), cbor.roundTrip());
            ValueEncoder.Checked checked = encoder.encode(value, true);

            assertThat(behavior(checked.copy())).isEqualTo(behavior(value));
            assertThat(checked.difference()).isNull();
            assertThat(encoder.encodeState(value, Long.MAX_VALUE).difference()).isNull();
            assertThat(encoder.form().canonical(checked.copy(), encoder.form().write(checked.copy(), WriteMode.TAGGED)))
                    .as("the bytes that replicas compare")
                    .isEqualTo(encoder.form().canonical(value, checked.encoded().bytes()));
        });
    }

    @Test
    void theBaseEncodingWritesAndReadsExactlyAsJacksonAloneDoes() {
        AtomicInteger compared = new AtomicInteger();
        forAllSeeds((type, value) -> {
            byte[] bytes;
            Object expected;
            try {
                bytes = cbor.plainMapper().writerFor(type).writeValueAsBytes(value);
                expected = cbor.plainMapper().readerFor(type).readValue(bytes);
            } catch (IOException | UnsupportedOperationException unsupportedWithoutTags) {
                return;
            }
            CborMapping form = cbor.form(type);

            assertThat(form.write(value, WriteMode.BASE)).isEqualTo(bytes);
            assertThat(exactly(form.read(bytes))).isEqualTo(exactly(expected));
            compared.incrementAndGet();
        });
        assertThat(compared).hasValueGreaterThan(SEEDS / 4);
    }

    @Test
    void roundTripCheckDetectsEveryValueThatTheBaseEncodingChanges() {
        AtomicInteger changed = new AtomicInteger();
        forAllSeeds((type, value) -> {
            ValueEncoder.Checked checked;
            try {
                checked = new CborEncoder(cbor.form(type), cbor.roundTrip()).encode(value, false);
            } catch (Codec.CodecException refused) {
                return;
            }
            if (!behavior(checked.copy()).equals(behavior(value))) {
                assertThat(checked.difference()).isNotNull();
                changed.incrementAndGet();
            }
        });
        assertThat(changed).hasValueGreaterThan(SEEDS / 10);
    }

    private interface Property {
        void check(JavaType type, Object value) throws IOException;
    }

    private static void forAllSeeds(Property property) {
        for (int seed = 0; seed < SEEDS; seed++) {
            GeneratedValues.Generated generated =
                    new GeneratedValues(cbor.mapper().getTypeFactory(), new Random(seed)).nested(1 + seed % 4);
            Object value = generated.values().get();
            try {
                property.check(generated.type(), value);
            } catch (AssertionError | IOException | RuntimeException e) {
                throw new AssertionError(
                        "Seed " + seed + ": " + e.getMessage() + " for "
                                + generated.type().toCanonical() + " " + exactly(value),
                        e);
            }
        }
    }

    /** Every class, and the elements in their order where it is the same in every run. */
    private static String exactly(Object value) {
        return describe(value, true);
    }

    /** What a program can rely on. */
    private static String behavior(Object value) {
        return describe(value, false);
    }

    private static String describe(Object value, boolean exact) {
        if (value instanceof Map<?, ?> || value instanceof Collection<?>) {
            Stream<String> parts = value instanceof Map<?, ?> map
                    ? map.entrySet().stream()
                            .map(each -> describe(each.getKey(), exact) + "=" + describe(each.getValue(), exact))
                    : ((Collection<?>) value).stream().map(each -> describe(each, exact));
            String name = value.getClass().getSimpleName();
            boolean hashed = name.matches("HashSet|Set12|SetN|MapPSet|HashPMap|ConcurrentHashMap|PriorityQueue");
            return (exact ? name : kind(value))
                    + (hashed || (!exact && isPlainMap(value)) ? parts.sorted() : parts).toList();
        }
        if (value instanceof Optional<?> optional) {
            return optional.map(each -> "Optional " + describe(each, exact)).orElse("empty");
        }
        if (value instanceof GeneratedValues.Box<?> box) {
            return "Box " + describe(box.content(), exact);
        }
        if (value instanceof GeneratedValues.Labels labels) {
            return "Labels " + describe(labels.labels(), exact);
        }
        return value == null ? "null" : value.getClass().getSimpleName() + Arrays.deepToString(new Object[] {value});
    }

    /** These all come back as a LinkedHashMap or a HashMap. CodecFidelityTest checks insertion order. */
    private static boolean isPlainMap(Object value) {
        return value.getClass().getSimpleName().matches("HashMap|LinkedHashMap|Map1|MapN");
    }

    private static String kind(Object container) {
        String name = container.getClass().getSimpleName();
        if (name.startsWith("Unmodifiable")) {
            Spliterator<?> keys =
                    (container instanceof Map<?, ?> map ? map.keySet() : (Set<?>) container).spliterator();
            boolean sorted = keys.hasCharacteristics(Spliterator.SORTED);
            return container instanceof Map
                    ? "TreeMap" + order(keys.getComparator())
                    : sorted ? "TreeSet" + order(keys.getComparator()) : "LinkedHashSet";
        }
        Comparator<?> comparator = container instanceof SortedMap<?, ?> map
                ? map.comparator()
                : container instanceof SortedSet<?> set
                        ? set.comparator()
                        : container instanceof PriorityQueue<?> queue ? queue.comparator() : null;
        return (isPlainMap(container)
                        ? "Map"
                        : name.replaceAll("List12|ListN", "ArrayList").replaceAll("Set12|SetN", "HashSet"))
                + order(comparator);
    }

    @SuppressWarnings("unchecked") // every generated comparator takes texts
    private static String order(Comparator<?> comparator) {
        Comparator<String> texts = (Comparator<String>) comparator;
        return comparator == null || comparator.equals(Comparator.naturalOrder())
                ? ""
                : " by " + comparator.getClass().getSimpleName()
                        + Stream.of("a", "B", "c").sorted(texts).toList();
    }
}
