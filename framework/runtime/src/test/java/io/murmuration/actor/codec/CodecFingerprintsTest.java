package io.murmuration.actor.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.murmuration.codec.Releases;
import io.murmuration.core.model.Codec;
import io.murmuration.machine.Command;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Equal commands have equal fingerprints and canonical bytes, in whatever order their sets and maps iterate. */
class CodecFingerprintsTest {
    private static final Releases RELEASES = new Releases();

    sealed interface Change extends Command<Long> {}

    record Order(Set<String> tags, Map<String, Long> counts, Collection<String> steps) implements Change {}

    record Open(String name, Optional<String> note) implements Change {}

    record Close(String name, Optional<String> note) implements Change {}

    enum Switch implements Change {
        ON,
        OFF
    }

    record Aa() implements Change {}

    record BB() implements Change {}

    record Label(Words words) implements Change {}

    record Bound(Set<String> words) implements Change {}

    record Words(Set<String> all) {
        @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
        static Words parse(String text) {
            return new Words(inOrder(text.split(",", -1)));
        }

        @JsonValue
        String joined() {
            return String.join(",", all);
        }
    }

    public static final class Joining extends SerializerWithStringManifest {
        @Override
        public int identifier() {
            return 90_417;
        }

        @Override
        public String manifest(Object value) {
            return "b";
        }

        @Override
        public byte[] toBinary(Object value) {
            return String.join(",", ((Bound) value).words()).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Object fromBinary(byte[] bytes, String manifest) {
            return new Bound(inOrder(new String(bytes, StandardCharsets.UTF_8).split(",", -1)));
        }
    }

    private static Codec codec;

    @BeforeAll
    static void start() {
        String config = "pekko.actor { serializers.joining = \"%s\", serialization-bindings { \"%s\" = joining } }"
                .formatted(Joining.class.getName(), Bound.class.getName());
        codec = Releases.codec(RELEASES.system(config), 0L, Change.class);
    }

    @AfterAll
    static void stop() {
        RELEASES.close();
    }

    private static Set<String> inOrder(String... words) {
        return new LinkedHashSet<>(List.of(words));
    }

    private static long fingerprint(Change command) {
        long fingerprint = codec.fingerprint(command, codec.encodeForLog(command));
        assertThat(codec.fingerprint(command, codec.encode(command))).isEqualTo(fingerprint);
        return fingerprint;
    }

    private static byte[] canonical(Change command) {
        return codec.canonical(command, codec.encode(command));
    }

    private static void assertAlike(Change one, Change other) {
        assertThat(fingerprint(other)).isEqualTo(fingerprint(one));
        assertThat(canonical(other)).isEqualTo(canonical(one));
        assertThat(canonical((Change) codec.copy(other))).isEqualTo(canonical(one));
    }

    @Test
    @SuppressWarnings("JdkObsolete") // needs the tagged encoding
    void ignoresTheClassesAndTheOrderOfSetsAndMaps() {
        Map<String, Long> counts = Map.of("a", 1L, "b", 2L);
        Map<String, Long> reversed = new TreeMap<>(Comparator.reverseOrder());
        reversed.putAll(counts);
        Order order = new Order(Set.of("x", "y"), counts, List.of("1", "2"));

        assertAlike(order, new Order(inOrder("x", "y"), new HashMap<>(counts), new ArrayList<>(order.steps())));
        assertAlike(order, new Order(inOrder("y", "x"), reversed, new LinkedList<>(order.steps())));
    }

    @Test
    void ignoresTheOrderInWhichACustomSerializerWritesASet() {
        assertAlike(new Bound(inOrder("x", "y")), new Bound(inOrder("y", "x")));
        assertAlike(new Label(new Words(inOrder("x", "y"))), new Label(new Words(inOrder("y", "x"))));
        assertThat(canonical(new Bound(Set.of("x")))).isNotEqualTo(canonical(new Bound(Set.of("y"))));
    }

    @Test
    void tellsApartTypesWhoseNamesHaveTheSameHashCode() {
        assertThat(fingerprint(new Aa())).isNotEqualTo(fingerprint(new BB()));
    }

    @Test
    void tellsDifferentCommandsApart() {
        Stream<Change> commands = Stream.of(
                new Order(Set.of(), Map.of(), List.of("1", "2")),
                new Order(Set.of(), Map.of(), List.of("2", "1")),
                new Order(Set.of(), Map.of(), List.of("12")),
                new Order(Set.of("1", "2"), Map.of(), List.of()),
                new Order(Set.of(), Map.of("a", 1L, "b", 2L), List.of()),
                new Order(Set.of(), Map.of("a", 2L, "b", 1L), List.of()),
                new Open("a", Optional.empty()),
                new Open("a", Optional.of("")),
                new Close("a", Optional.empty()),
                Switch.ON,
                Switch.OFF,
                new Bound(Set.of("x")),
                new Bound(Set.of("y")),
                new Label(new Words(Set.of("x"))),
                new Label(new Words(Set.of("y"))));

        assertThat(commands.map(CodecFingerprintsTest::fingerprint)).doesNotHaveDuplicates();
    }

    /** Fingerprints are stored, and each JVM iterates {@code Set.of} in another order. */
    @Test
    void neverChanges() {
        assertThat(fingerprint(new Order(Set.of("x", "y", "z"), Map.of("a", 1L, "b", 2L), List.of("1"))))
                .isEqualTo(6894600871274335216L);
    }
}
