package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import io.murmuration.actor.cbor.RoundTrip;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A replica that has restored a view or a wrapper from a snapshot agrees with one that still has it. */
@SuppressWarnings("IdentityHashMapUsage") // as users write it
class CodecViewsTest {
    record Team(Map<String, Collection<String>> byRole) implements Command<Void> {}

    record Ranking(List<String> names) implements Command<Void> {}

    record Recent(Set<String> ids, Map<String, Long> prices) implements Command<Void> {}

    /** Counts how often it is read. */
    record Name(String text) {
        static final AtomicLong READS = new AtomicLong();

        @JsonValue
        String stored() {
            READS.incrementAndGet();
            return text;
        }
    }

    @AutoClose
    private static final Codecs CODECS = new Codecs();

    private static Team team(Collection<String> names) {
        return new Team(Map.of("lead", names, "guest", List.of("bo")));
    }

    private static byte[] compared(Codec codec, Object value) {
        return codec.compared(value, codec.encode(value));
    }

    static Stream<Collection<String>> views() {
        return Stream.of(
                Collections.unmodifiableCollection(List.of("zoe", "al")),
                Collections.unmodifiableCollection(Set.of("zoe", "al")),
                new TreeMap<>(Map.of(1, "zoe", 2, "al")).values(),
                Map.of(1, "zoe", 2, "al").values());
    }

    @ParameterizedTest
    @MethodSource("views")
    void aReplyWithAStoredViewComparesLikeItsRestoredCopy(Collection<String> view) {
        Codec codec = CODECS.of(Team.class);
        Object restored = codec.decodeState(codec.encodeState(team(view), Long.MAX_VALUE));

        assertThat(compared(codec, team(view)))
                .isEqualTo(compared(codec, restored))
                .as("from the snapshot of a replica with another hash order")
                .isEqualTo(compared(codec, team(List.of("al", "zoe"))))
                .isEqualTo(compared(codec, team(List.of("zoe", "al"))));
    }

    @Test
    void otherDifferencesStillCount() {
        Codec teams = CODECS.of(Team.class);
        Codec rankings = CODECS.of(Ranking.class);

        assertThat(Stream.of(
                                team(List.of()),
                                team(List.of("al")),
                                team(List.of("al", "al")),
                                team(List.of("bo")),
                                new Team(Map.of("guest", List.of("al"), "lead", List.of("bo"))))
                        .map(team -> HexFormat.of().formatHex(compared(teams, team))))
                .doesNotHaveDuplicates();
        assertThat(compared(rankings, new Ranking(List.of("al", "zoe"))))
                .isNotEqualTo(compared(rankings, new Ranking(List.of("zoe", "al"))));
    }

    @SuppressWarnings("serial") // never serialized
    private static <V> SequencedMap<String, V> bounded() {
        return new LinkedHashMap<>() {
            @Override
            protected boolean removeEldestEntry(Map.Entry<String, V> eldest) {
                return size() > 2;
            }
        };
    }

    static Stream<Recent> caches() {
        return Stream.of(
                new Recent(Collections.newSetFromMap(bounded()), Map.of()),
                new Recent(Collections.newSequencedSetFromMap(bounded()), Map.of()),
                new Recent(Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>())), Map.of()),
                new Recent(Set.of(), Collections.synchronizedMap(bounded())),
                new Recent(Set.of(), Collections.checkedMap(bounded(), String.class, Long.class)),
                new Recent(Set.of(), Collections.synchronizedMap(new LinkedHashMap<>(16, 0.75f, true))));
    }

    @ParameterizedTest
    @MethodSource("caches")
    void aStateIsRefusedIfAWrapperHidesBehaviorThatItsCopyLacks(Recent cache) {
        Codec codec = CODECS.of(Recent.class);

        assertThatThrownBy(() -> codec.encodeState(cache, Long.MAX_VALUE))
                .hasMessageContainingAll("Recent.", "without its behavior");
        assertThat(codec.decode(codec.encodeEntity(cache)))
                .as("an entity, which no fold modifies")
                .isEqualTo(new Recent(Set.of(), Map.of()));
    }

    @Test
    void aWrapperOfAPlainCollectionIsStored() {
        Codec codec = CODECS.of(Recent.class);
        Recent plain = new Recent(
                Collections.newSetFromMap(new ConcurrentHashMap<>()),
                Collections.synchronizedMap(new TreeMap<>(Map.of("a", 1L))));
        plain.ids().add("b");

        assertThat(codec.decodeState(codec.encodeState(plain, Long.MAX_VALUE))).isEqualTo(plain);
    }

    @Test
    void aSetOfEntriesIsMatchedWithItsCopyInLinearTime() {
        RoundTrip roundTrip = CODECS.cbor().roundTrip();
        List<Object> before = new ArrayList<>();
        List<Object> after = new ArrayList<>();
        int count = 200;
        for (int at = 0; at < count; at++) {
            before.add(Map.entry(new Name("user-" + at), 1L));
            after.add(Map.entry(new Name("user-" + at), 1L));
        }
        Name.READS.set(0);

        assertThat(roundTrip.compare(new HashSet<>(before), new LinkedHashSet<>(after)))
                .isNull();
        assertThat(Name.READS).hasValueBetween(count, 10L * count);
    }
}
