package io.murmuration.codec.cbor;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonView;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.CodecUserTest;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializationExtension;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The fast path for plain records reads and writes the same as Jackson. */
class PlainRecordTest {
    private static ActorSystem<Void> system;
    private static ObjectMapper mapper;

    /** Has every kind of component, and the same text twice to distinguish names from values. */
    @SuppressWarnings("ArrayRecordComponent") // users may have them, and equals looks into them here
    private record Plain(
            long number,
            String text,
            @Nullable Long boxed,
            int small,
            Integer smallBoxed,
            boolean truth,
            Boolean truthBoxed,
            double real,
            Double realBoxed,
            byte[] bytes) {
        private Plain {
            if (small == 13) {
                throw new IllegalArgumentException("13 is refused");
            }
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Plain that
                    && Arrays.equals(bytes, that.bytes)
                    && number == that.number
                    && text.equals(that.text)
                    && Objects.equals(boxed, that.boxed)
                    && small == that.small
                    && smallBoxed.equals(that.smallBoxed)
                    && truth == that.truth
                    && truthBoxed.equals(that.truthBoxed)
                    && Double.doubleToRawLongBits(real) == Double.doubleToRawLongBits(that.real)
                    && realBoxed.equals(that.realBoxed);
        }

        @Override
        public int hashCode() {
            return Objects.hash(number, text);
        }
    }

    private record Renamed(
            @JsonProperty("b") long a, @JsonProperty("a") long b) {}

    private record Nested(Renamed inner) {}

    private record Text(@Nullable String text) {}

    private record AsText(
            @JsonFormat(shape = JsonFormat.Shape.STRING) long a) {}

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    private record WithoutZero(long a) {}

    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record WithoutNull(@Nullable String a) {}

    private record Hidden(long a, @JsonIgnore long b) {}

    private record More(long a) {
        @JsonProperty
        long twice() {
            return 2 * a;
        }
    }

    @JsonFilter("some")
    private record Filtered(long a) {}

    private record Viewed(@JsonView(Viewed.class) long a) {}

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    private record Identified(long a) {}

    private record Doubled(
            @JsonSerialize(converter = Doubling.class) long a) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    private record Typed(long a) {}

    private record Converted(
            @JsonDeserialize(converter = Doubling.class) long a) {}

    private static final class Doubling extends StdConverter<Long, Long> {
        @Override
        public Long convert(Long value) {
            return 2 * value;
        }
    }

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
        mapper = CborSerializer.of(SerializationExtension.get(system)).mapper();
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static @Nullable PlainRecordReader of(Class<?> type) {
        return PlainRecordReader.of(mapper, mapper.constructType(type));
    }

    private static @Nullable PlainRecordWriter writerOf(Class<?> type) {
        return PlainRecordWriter.of(mapper, mapper.constructType(type));
    }

    private static long number(Random random) {
        return random.nextLong() >> random.nextInt(64);
    }

    private static String text(Random random, int length) {
        StringBuilder text = new StringBuilder(length);
        for (int i = 0; i < length; i++) {
            text.append((char) random.nextInt(128));
        }
        return text.toString();
    }

    private static Plain plain(Random random) {
        byte[] bytes = new byte[random.nextInt(20) == 0 ? random.nextInt(70_000) : random.nextInt(40)];
        random.nextBytes(bytes);
        int small = (int) number(random);
        return new Plain(
                number(random),
                text(random, random.nextInt(20) == 0 ? random.nextInt(400) : random.nextInt(40)),
                number(random),
                small == 13 ? 14 : small,
                (int) number(random),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextGaussian(),
                (double) number(random),
                bytes);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readsWhatJacksonWrites(long seed) throws IOException {
        Random random = new Random(seed);
        PlainRecordReader read = Objects.requireNonNull(of(Plain.class));

        for (int i = 0; i < 2_000; i++) {
            Plain value = plain(random);

            assertThat(read.read(mapper.writeValueAsBytes(value)))
                    .as("seed %s, value %s", seed, i)
                    .isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void writesWhatJacksonWrites(long seed) throws IOException {
        Random random = new Random(seed);
        PlainRecordWriter writer = Objects.requireNonNull(writerOf(Plain.class));

        for (int i = 0; i < 5_000; i++) {
            Plain value = plain(random);

            assertThat(writer.write(value)).as("seed %s, value %s", seed, i).isEqualTo(mapper.writeValueAsBytes(value));
        }
    }

    @Test
    void writesEachNumberAsShortAsJackson() throws IOException {
        PlainRecordWriter writer = Objects.requireNonNull(writerOf(Renamed.class));

        for (int bits = 0; bits < 64; bits++) {
            for (long off = -2; off <= 2; off++) {
                Renamed value = new Renamed((1L << bits) + off, off - (1L << bits));

                assertThat(writer.write(value)).as(value.toString()).isEqualTo(mapper.writeValueAsBytes(value));
            }
        }
    }

    @Test
    void writesStringsLikeJacksonOrFallsBackToIt() throws IOException {
        PlainRecordWriter writer = Objects.requireNonNull(writerOf(Text.class));

        for (int length = 0; length <= PlainOutput.TEXT_MAX; length += length < 300 ? 1 : 97) {
            Text value = new Text("x".repeat(length));
            assertThat(writer.write(value)).as("%s", length).isEqualTo(mapper.writeValueAsBytes(value));
        }
        assertThat(writer.write(new Text("x".repeat(PlainOutput.TEXT_MAX + 1)))).isNull();
        assertThat(writer.write(new Text("zwölf"))).isNull();
        assertThat(writer.write(new Text("十二"))).isNull();
        assertThat(writer.write(new Text(null))).isNull();
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                Nested.class,
                Typed.class,
                AsText.class,
                WithoutZero.class,
                WithoutNull.class,
                Hidden.class,
                More.class,
                Doubled.class,
                Filtered.class,
                Viewed.class,
                Identified.class,
                String.class
            })
    void fallsBackToJacksonForCustomizedRecords(Class<?> type) {
        assertThat(writerOf(type)).isNull();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void readsCorruptBytesLikeJacksonOrFallsBackToIt(long seed) throws IOException {
        Random random = new Random(seed);
        PlainRecordReader read = Objects.requireNonNull(of(Plain.class));
        ObjectReader jackson = mapper.readerFor(Plain.class).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
        int both = 0;

        for (int i = 0; i < 30_000; i++) {
            byte[] bytes = mapper.writeValueAsBytes(plain(random));
            for (int damage = random.nextInt(3); damage >= 0; damage--) {
                bytes[random.nextInt(Math.min(bytes.length, 200))] = (byte) random.nextInt(256);
            }
            if (random.nextInt(4) == 0) {
                bytes = Arrays.copyOf(bytes, Math.max(0, bytes.length + 3 - random.nextInt(20)));
            }

            Object value = read.read(bytes);

            if (value != null) {
                both++;
                assertThat(value).as("seed %s, value %s", seed, i).isEqualTo(jackson.readValue(bytes));
            }
        }
        assertThat(both).isGreaterThan(1_000);
    }

    @Test
    void fallsBackToJacksonForValuesThatAreNotPlain() throws IOException {
        PlainRecordReader read = Objects.requireNonNull(of(Plain.class));
        Plain value = new Plain(1, "zwölf", 1L, 1, 1, true, true, 1, 1.0, new byte[0]);
        Plain without = new Plain(1, "", null, 1, 1, true, true, 1, 1.0, new byte[0]);

        assertThat(read.read(mapper.writeValueAsBytes(value))).isNull();
        assertThat(read.read(mapper.writeValueAsBytes(without))).isNull();
        assertThat(read.read(new byte[0])).isNull();
        assertThat(of(Nested.class)).isNull();
        assertThat(of(Typed.class)).isNull();
        assertThat(of(Converted.class)).isNull();
        assertThat(of(String.class)).isNull();
    }

    @Test
    void obeysNamesThatTheUserGives() throws IOException {
        Renamed value = new Renamed(1, 2);

        assertThat(Objects.requireNonNull(of(Renamed.class)).read(mapper.writeValueAsBytes(value)))
                .isEqualTo(value);
    }

    @Test
    void fallsBackToJacksonWhenAConstructorThrows() throws IOException {
        byte[] bytes = mapper.writeValueAsBytes(new Plain(1, "", 1L, 12, 1, true, true, 1, 1.0, new byte[0]));
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = bytes[i] == 12 ? 13 : bytes[i];
        }

        assertThat(Objects.requireNonNull(of(Plain.class)).read(bytes)).isNull();
    }
}
