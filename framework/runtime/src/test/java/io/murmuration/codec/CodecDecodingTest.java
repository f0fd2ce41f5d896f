package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.Group;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.math.BigInteger;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Decoding depends only on the bytes: not on the keys of a map, on earlier values, or on the node. */
class CodecDecodingTest {
    private static final long SEED = Long.getLong("seed", 20_270_104);
    private static final int KEYS = 3_000;

    /** An application may set such limits for the JSON that it accepts from outside. */
    private static final String SETTINGS = """
            pekko.serialization.jackson.read { max-document-length = 9999, max-token-count = 99, max-nesting-depth = 8 }
            pekko.serialization.jackson.jackson-cbor.read { max-document-length = -1, max-token-count = -1 }
            pekko.serialization.jackson.jackson-json.read { max-document-length = -1, max-token-count = -1 }
            pekko.actor.serialization-bindings {
              "io.murmuration.codec.CodecDecodingTest$InPekkoCbor" = jackson-cbor
              "io.murmuration.codec.CodecDecodingTest$InPekkoJson" = jackson-json
            }
            """;

    private static ActorSystem<Void> writer;
    private static ActorSystem<Void> reader;

    record Prices(SortedMap<String, Integer> byKey) implements Command<Long> {}

    public record InPekkoCbor(SortedMap<String, Integer> byKey) implements Command<Long> {}

    public record InPekkoJson(SortedMap<String, Integer> byKey) implements Command<Long> {}

    record Large(Map<String, BigInteger> numbers, String text, List<Large> parts) implements Command<Long> {}

    record Chain(Optional<Chain> next) implements Command<Long> {
        long length() {
            return Stream.iterate(this, Objects::nonNull, link -> link.next().orElse(null))
                    .count();
        }
    }

    @BeforeAll
    static void start() {
        System.out.println("seed " + SEED);
        writer = CodecUserTest.system(SETTINGS);
        reader = CodecUserTest.system(SETTINGS);
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(writer);
        ActorTestKit.shutdown(reader);
    }

    private static Codec codec(ActorSystem<Void> system, Object state, Class<?> commands) {
        return GroupCodec.forGroup(system, Group.of("g", CodecTypes.machine(state, commands)));
    }

    /** Keys as applications form them, which differ in a few characters after a common prefix. */
    private static List<SortedMap<String, Integer>> families() {
        Random random = new Random(SEED);
        int year = random.nextInt(2000, 2100);
        String tenant = new UUID(random.nextLong(), random.nextLong()).toString();
        List<IntFunction<String>> forms = List.of(
                n -> "concert-%d/row-%03d/seat-%03d".formatted(year, n / 100, n % 100),
                n -> "warehouse-eu-1/aisle-%02d/shelf-%02d/bin-%02d".formatted(n / 400, n / 20 % 20, n % 20),
                n -> "%s/orders/%08d/lines/%02d".formatted(tenant, n / 10, n % 10),
                n -> "readings/%sT%02d:00:00Z"
                        .formatted(LocalDate.of(year, 1, 1).plusDays(n / 24), n % 24),
                n -> "2001:0db8:85a3:0000:%04x:0000:%04x:7334".formatted(n / 64, n % 64),
                n -> "客户-%d/发票-%04d/行-%02d 🎫".formatted(year, n / 50, n % 50),
                n -> "10.%d.%d.%d".formatted(year % 256, n / 256, n % 256),
                n -> "\0".repeat(n % 16) + n / 16,
                n -> new UUID(random.nextLong(), random.nextLong()).toString());
        List<SortedMap<String, Integer>> families = new ArrayList<>();
        for (IntFunction<String> form : forms) {
            SortedMap<String, Integer> family = new TreeMap<>();
            for (int n = 0; n < KEYS; n++) {
                family.put(form.apply(n), n);
            }
            families.add(family);
        }
        return families;
    }

    private static <C> void assertSmallMapsDecode(Class<C> type, Function<SortedMap<String, Integer>, C> command) {
        Codec writing = codec(writer, 0L, type);
        Codec reading = codec(reader, 0L, type);
        for (SortedMap<String, Integer> family : families()) {
            List<String> keys = List.copyOf(family.keySet());
            for (int at = 0; at + 20 < keys.size(); at += 20) {
                C value = command.apply(new TreeMap<>(family.subMap(keys.get(at), keys.get(at + 20))));

                assertThat(reading.decode(writing.encodeForLog(value))).isEqualTo(value);
            }
        }
    }

    @Test
    void eachOfManySmallMapsDecodesOnAnotherNode() {
        assertSmallMapsDecode(Prices.class, Prices::new);
    }

    @Test
    void soDoThoseOfPekkosCborSerializer() {
        assertSmallMapsDecode(InPekkoCbor.class, InPekkoCbor::new);
    }

    @Test
    void soDoThoseOfPekkosJsonSerializer() {
        assertSmallMapsDecode(InPekkoJson.class, InPekkoJson::new);
    }

    @Test
    void aSnapshotDecodesOnAnotherNode() {
        Prices empty = new Prices(new TreeMap<>());
        Codec writing = codec(writer, empty, Prices.class);
        Codec reading = codec(reader, empty, Prices.class);
        for (SortedMap<String, Integer> family : families()) {
            EncodedState snapshot = writing.encodeState(new Prices(family), Long.MAX_VALUE);

            assertThat(reading.decodeState(snapshot)).isEqualTo(new Prices(family));
        }
    }

    @Test
    void valuesReadBackFromJsonAndWithoutTheirClasses() throws IOException {
        Codec codec = codec(writer, new Prices(new TreeMap<>()), Prices.class);
        ValueJson json = ValueJson.of(codec);
        ObjectMapper cbor = new ObjectMapper(Parsers.cbor());
        for (SortedMap<String, Integer> family : families()) {
            Prices value = new Prices(family);
            Encoded stored = codec.encode(value);

            assertThat(json.read(json.write(value, stored.serializer(), stored.manifest())))
                    .isEqualTo(value);
            assertThat(cbor.readTree(stored.bytes()).get("byKey")).hasSize(KEYS);
        }
    }

    @Test
    void aDeepValueDecodesWhateverStackIsLeft() throws Exception {
        Chain empty = new Chain(Optional.empty());
        Chain deep = Stream.iterate(empty, next -> new Chain(Optional.of(next)))
                .skip(990)
                .findFirst()
                .orElseThrow();
        Codec codec = codec(reader, empty, Chain.class);
        Encoded command = onStack(64 << 20, () -> codec.encode(deep));
        EncodedState state = onStack(64 << 20, () -> codec.encodeState(deep, Long.MAX_VALUE));

        assertThat(((Chain) onStack(160 << 10, () -> codec.decode(command))).length())
                .isEqualTo(991);
        assertThat(((Chain) onStack(160 << 10, () -> codec.decodeState(state))).length())
                .isEqualTo(991);
    }

    private static <T> T onStack(long bytes, Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(null, task, "stack", bytes).start();
        return task.get();
    }

    @Test
    void noDefaultLimitIsBelowWhatIsWritten() throws IOException {
        Large value =
                new Large(Map.of("é".repeat(60_000), BigInteger.TEN.pow(3_000)), "x".repeat(20_000_001), List.of());
        for (int depth = 0; depth < 50; depth++) {
            value = new Large(Map.of(), "", List.of(value));
        }
        Large empty = new Large(Map.of(), "", List.of());
        Codec reading = codec(reader, empty, Large.class);
        ValueJson json = ValueJson.of(reading);

        EncodedState snapshot = codec(writer, empty, Large.class).encodeState(value, Long.MAX_VALUE);

        // A failure must not print the value.
        assertThat(value.equals(reading.decodeState(snapshot))).isTrue();
        byte[] text = json.write(value, CborSerializer.IDENTIFIER, snapshot.manifest())
                .json();
        assertThat(new ObjectMapper(Parsers.json()).readTree(text).has("parts")).isTrue();
        assertThat(new ObjectMapper(Parsers.cbor())
                        .readTree(snapshot.bytes().joined())
                        .has("parts"))
                .isTrue();
    }
}
