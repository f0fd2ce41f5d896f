package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Sequenced collections and their views keep their order, and hash like the copies that a snapshot restores. */
class CodecSequencedTest {
    private static final List<String> NAMES = List.of("m", "Z", "a", "q");

    @AutoClose
    private static final Codecs CODECS = new Codecs();

    record Line(SequencedCollection<String> names) implements Command<Void> {}

    record Members(SequencedSet<String> names) implements Command<Void> {}

    record Scores(SequencedMap<String, Long> byName) implements Command<Void> {}

    record Recent(Set<String> ids, Map<String, Long> prices) implements Command<Void> {
        String afterWrites() {
            ids.add("new");
            prices.put("new", 2L);
            prices.put("Z", 3L);
            return toString();
        }
    }

    record Abstract(AbstractSet<String> ids) implements Command<Void> {}

    private static <T> T copy(T value, Class<T> type) {
        return type.cast(CODECS.of(type).copy(value));
    }

    private static <M extends SequencedMap<String, Long>> M filled(M map) {
        NAMES.forEach(name -> map.put(name, 1L));
        return map;
    }

    private static NavigableSet<String> sorted(Comparator<String> order) {
        TreeSet<String> set = new TreeSet<>(order);
        set.addAll(NAMES);
        return set;
    }

    static Stream<Object> values() {
        LinkedHashSet<String> linked = new LinkedHashSet<>(NAMES);
        linked.addFirst("q");
        TreeMap<String, Long> tree = filled(new TreeMap<>());
        return Stream.of(
                new Line(NAMES.reversed()),
                new Line(linked.reversed()),
                new Line(Collections.unmodifiableSequencedCollection(linked).reversed()),
                new Line(Collections.unmodifiableSequencedCollection(new TreeSet<>(NAMES))
                        .reversed()),
                new Members(linked),
                new Members(linked.reversed()),
                new Members(Collections.unmodifiableSequencedSet(linked).reversed()),
                new Members(new TreeSet<>(NAMES).reversed()),
                new Members(Collections.unmodifiableSequencedSet(sorted(Comparator.comparing(name -> name)))
                        .reversed()),
                new Scores(filled(new LinkedHashMap<>()).reversed()),
                new Scores(tree.reversed()),
                new Scores(Collections.unmodifiableSequencedMap(
                        Collections.unmodifiableSortedMap(tree).reversed())));
    }

    @ParameterizedTest
    @MethodSource("values")
    void aCopyHasTheSameOrderAndHash(Object value) throws IOException {
        Codec codec = CODECS.of(value.getClass());
        Object restored = codec.decodeState(codec.encodeState(value, Long.MAX_VALUE));
        Encoded encoded = codec.encode(value);
        ValueJson json = ValueJson.of(codec);

        assertThat(List.of(
                        restored,
                        codec.decode(encoded),
                        json.read(json.write(value, encoded.serializer(), encoded.manifest()))))
                .allSatisfy(copy -> assertThat(copy).hasToString(value.toString()));
        assertThat(codec.hashState(restored, () -> false)).isEqualTo(codec.hashState(value, () -> false));
        assertThat(codec.compared(restored, codec.encode(restored)))
                .as("what members compare if it is a reply")
                .isEqualTo(codec.compared(value, encoded));
    }

    static Stream<Recent> reversed() {
        SequencedSet<String> fromMap = Collections.newSequencedSetFromMap(new LinkedHashMap<>());
        fromMap.addAll(NAMES);
        SequencedMap<String, Long> large = new LinkedHashMap<>();
        LongStream.range(0, 6_000).forEach(at -> large.put("product-" + at, at));
        return Stream.of(
                new Recent(
                        new LinkedHashSet<>(NAMES).reversed(),
                        filled(new LinkedHashMap<>()).reversed()),
                new Recent(new LinkedHashSet<String>().reversed(), new LinkedHashMap<String, Long>().reversed()),
                new Recent(new LinkedHashSet<>(large.keySet()).reversed(), large.reversed()),
                new Recent(
                        fromMap.reversed(),
                        filled(new LinkedHashMap<>(16, 0.75f, true)).reversed()),
                new Recent(
                        Collections.synchronizedSet(new LinkedHashSet<>(NAMES).reversed()),
                        Collections.synchronizedMap(
                                filled(new LinkedHashMap<>()).reversed())));
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("reversed")
    void aRestoredReversedViewAddsAtTheSameEnd(Recent state) {
        Codec codec = CODECS.of(Recent.class);
        Object once = codec.decodeState(codec.encodeState(state, Long.MAX_VALUE));
        Recent twice = (Recent) codec.decodeState(codec.encodeState(once, Long.MAX_VALUE));

        assertThat(twice.afterWrites()).isEqualTo(state.afterWrites());
    }

    @Test
    void commandsAndEntitiesStoreAReversedViewAsItsCopy() {
        Codec codec = CODECS.of(Recent.class);
        Recent view = reversed().findFirst().orElseThrow();
        Recent copy = new Recent(new LinkedHashSet<>(view.ids()), new LinkedHashMap<>(view.prices()));

        assertThat(codec.encode(view)).isEqualTo(codec.encode(copy));
        assertThat(codec.encodeEntity(view)).isEqualTo(codec.encodeEntity(copy));
    }

    @Test
    void aReversedViewKeepsItsOrderInAFieldThatIsDeclaredAsAClass() {
        Codec codec = CODECS.of(Abstract.class);
        Abstract state = new Abstract((AbstractSet<String>) new LinkedHashSet<>(NAMES).reversed());

        assertThat(codec.decodeState(codec.encodeState(state, Long.MAX_VALUE))).hasToString(state.toString());
    }

    @Test
    void keepsAComparatorBehindAReversedUnmodifiableView() {
        Members members = new Members(Collections.unmodifiableSequencedSet(sorted(String.CASE_INSENSITIVE_ORDER))
                .reversed());
        Scores scores =
                new Scores(Collections.unmodifiableSequencedMap(filled(new TreeMap<>(String.CASE_INSENSITIVE_ORDER)))
                        .reversed());

        assertThat(copy(members, Members.class).names().contains("z")).isTrue();
        assertThat(copy(scores, Scores.class).byName().get("z")).isOne();
        assertThat(copy(members, Members.class).names()).containsExactly("Z", "q", "m", "a");
    }

    @Test
    void namesTheClassesIfAnInitialStateDiffersOnlyInThem() {
        assertThatThrownBy(() -> CODECS.of(new Line(Collections.unmodifiableSequencedCollection(NAMES)), Line.class))
                .hasMessageContainingAll("Line.names", "UnmodifiableSequencedCollection", "ArrayList");
    }
}
