package io.murmuration.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.codec.cbor.WriteMode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.TreePMap;

/** Stored bytes are never converted to a changed type with a loss or a guess. */
class CodecConversionTest {

    private static ActorSystem<Void> system;
    private static CborSerializer cbor;

    record Pay<T>(T amount) {}

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
        cbor = CborSerializer.of(SerializerBindings.of(system).serialization());
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    /** Writes a component without tags, and reads it as another type. */
    private static Object readAs(Object stored, Class<?> raw, Class<?>... arguments) throws IOException {
        TypeFactory factory = cbor.mapper().getTypeFactory();
        JavaType component =
                arguments.length == 0 ? factory.constructType(raw) : factory.constructParametricType(raw, arguments);
        byte[] bytes = cbor.plainMapper().writeValueAsBytes(new Pay<>(stored));
        return ((Pay<?>) cbor.form(factory.constructParametricType(Pay.class, component))
                        .read(bytes))
                .amount();
    }

    static Stream<Arguments> lossy() {
        return Stream.of(
                Arguments.of(19.99, Long.class),
                Arguments.of(19.99, Integer.class),
                Arguments.of(19.99, BigInteger.class),
                Arguments.of(19.99, Float.class),
                Arguments.of(19.99, String.class),
                Arguments.of(19.99, OptionalLong.class),
                Arguments.of(new BigDecimal("19.99"), Long.class),
                Arguments.of(new BigDecimal("0.1234567890123456789"), Double.class),
                Arguments.of(Long.MAX_VALUE - 1, Double.class),
                Arguments.of(200, Byte.class),
                Arguments.of(2, Boolean.class),
                Arguments.of(65, Character.class),
                Arguments.of(1, DayOfWeek.class),
                Arguments.of(1_700_000_000_000L, Instant.class),
                Arguments.of(5, Duration.class),
                Arguments.of("007", Long.class),
                Arguments.of("", Long.class),
                Arguments.of("1", DayOfWeek.class),
                Arguments.of(" MONDAY", DayOfWeek.class),
                Arguments.of("", LocalDate.class),
                Arguments.of("", Character.class),
                Arguments.of("true", Boolean.class),
                Arguments.of("abcd", byte[].class),
                Arguments.of(true, String.class),
                Arguments.of(new UUID(1, 2), String.class),
                Arguments.of(Instant.parse("2024-03-01T10:00:00Z"), LocalDate.class),
                Arguments.of(Instant.parse("2024-03-01T10:00:00Z"), LocalDateTime.class),
                Arguments.of(OffsetDateTime.parse("2024-03-01T10:00:00+02:00"), Instant.class),
                Arguments.of(19.99, AtomicLong.class),
                Arguments.of(Instant.ofEpochSecond(1, 5), Date.class),
                Arguments.of(LocalDateTime.of(2024, 3, 1, 10, 0), Date.class),
                Arguments.of(5L, java.sql.Timestamp.class),
                Arguments.of(new double[] {1, 2.5}, long[].class),
                Arguments.of(new double[] {0.1}, float[].class));
    }

    @ParameterizedTest
    @MethodSource("lossy")
    void refusesAConversionWithThePathOfItsField(Object stored, Class<?> declared) {
        assertThatThrownBy(() -> readAs(stored, declared)).hasMessageContainingAll("/amount", "would change");
    }

    @Test
    void refusesConversionsInsideContainers() {
        assertThatThrownBy(() -> readAs(List.of(1.0, 2.5), List.class, Long.class))
                .hasMessageContaining("/amount/0");
        assertThatThrownBy(() -> readAs(Map.of("a", 2.5), Map.class, String.class, Long.class))
                .hasMessageContaining("/amount/a");
        assertThatThrownBy(() -> readAs(List.of(7), List.class, String.class)).hasMessageContaining("/amount/0");
        assertThatThrownBy(() -> readAs(2.5, Optional.class, Long.class)).hasMessageContaining("/amount");
        assertThatThrownBy(() -> readAs(List.of("a", "a"), Set.class, String.class))
                .hasMessageContaining("duplicates");
    }

    enum Source {
        @JsonAlias("VOUCHER")
        GIFT
    }

    record Name(String text) {
        Name {
            text = text.strip();
        }
    }

    @SuppressWarnings("serial") // never serialized
    static final class Names extends HashSet<Name> {}

    @Test
    void refusesKeysAndElementsThatBecomeEqual() throws IOException {
        List<?> names = List.of(Map.of("text", "a"), Map.of("text", "a "));
        for (Class<?> map : List.of(Map.class, EnumMap.class, TreeMap.class, PMap.class, TreePMap.class)) {
            assertThatThrownBy(() -> readAs(Map.of("GIFT", 1, "VOUCHER", 2), map, Source.class, Long.class))
                    .hasMessageContainingAll("/amount", "duplicates");
            assertThat(readAs(Map.of("VOUCHER", 2), map, Source.class, Long.class))
                    .isEqualTo(Map.of(Source.GIFT, 2L));
        }
        for (Class<?> set : List.of(Set.class, LinkedHashSet.class, PSet.class)) {
            assertThatThrownBy(() -> readAs(names, set, Name.class)).hasMessageContaining("duplicates");
            assertThat(readAs(names.subList(0, 1), set, Name.class)).isEqualTo(Set.of(new Name("a")));
        }
        assertThatThrownBy(() -> readAs(names, Names.class)).hasMessageContaining("duplicates");
        assertThatThrownBy(() -> readAs(List.of("GIFT", "VOUCHER"), EnumSet.class, Source.class))
                .hasMessageContaining("duplicates");
    }

    record Credit(@JsonAlias("voucher") long gift, Optional<Credit> rest) {}

    @Test
    void refusesTwoStoredFieldsForOneComponent() throws IOException {
        assertThatThrownBy(() -> readAs(Map.of("gift", 1, "voucher", 2), Credit.class))
                .hasMessageContaining("aliases of one component");
        assertThat(readAs(Map.of("gift", 1, "rest", Map.of("voucher", 2)), Credit.class))
                .isEqualTo(new Credit(1, Optional.of(new Credit(2, Optional.empty()))));
    }

    @Test
    void refusesAMapKeyThatWouldChange() throws IOException {
        assertThatThrownBy(() -> readAs(Map.of("007", List.of()), Map.class, Long.class, List.class))
                .hasMessageContaining("key \"007\"");
        assertThatThrownBy(() -> readAs(Map.of((1L << 53) + 1, 1), Map.class, Double.class, Long.class))
                .hasMessageContaining("9007199254740993");
        assertThatThrownBy(() -> readAs(Map.of(0.123456789012, 1), Map.class, Float.class, Long.class))
                .hasMessageContaining("0.123456789012");

        assertThat(readAs(Map.of(7, 1), Map.class, Long.class, Long.class)).isEqualTo(Map.of(7L, 1L));
        assertThat(readAs(Map.of(7, 1), Map.class, Double.class, Long.class)).isEqualTo(Map.of(7.0, 1L));
    }

    @Test
    void widensNumbersThatStayTheSame() throws IOException {
        assertThat(readAs(7, Long.class)).isEqualTo(7L);
        assertThat(readAs(7, Double.class)).isEqualTo(7.0);
        assertThat(readAs(0.1f, Double.class)).isEqualTo((double) 0.1f);
        assertThat(readAs(19.99, BigDecimal.class)).isEqualTo(new BigDecimal("19.99"));
    }

    @Test
    void aSortedMapKeepsItsComparatorWhenItsClassIsChanged() throws IOException {
        TypeFactory factory = cbor.mapper().getTypeFactory();
        Object bids = TreePMap.<Long, Long>empty(Comparator.reverseOrder())
                .plus(1L, 0L)
                .plus(100L, 0L);
        byte[] bytes = cbor.form(factory.constructMapType(TreePMap.class, Long.class, Long.class))
                .write(bids, WriteMode.TAGGED);

        SortedMap<?, ?> read =
                (SortedMap<?, ?>) cbor.form(factory.constructMapType(TreeMap.class, Long.class, Long.class))
                        .read(bytes);

        assertThat(List.<Object>copyOf(read.keySet())).containsExactly(100L, 1L);
    }

    @Test
    void readsASubclassOfDateAsItAlwaysDid() throws IOException {
        assertThat(readAs(java.sql.Date.valueOf("2024-03-01"), Date.class)).isInstanceOf(Date.class);
        assertThat(readAs(new java.sql.Timestamp(5), Date.class)).isInstanceOf(Date.class);
    }

    static final class Initial extends JsonSerializer<String> {
        @Override
        public void serialize(String text, JsonGenerator out, SerializerProvider provider) throws IOException {
            out.writeString(text.substring(0, 1));
        }
    }

    record Note(@JsonSerialize(using = Initial.class) String text) {}

    @Test
    void readsASetWhoseElementsAnUnchangedTypeHasWrittenAlike() throws IOException {
        assertThat(readAs(Set.of(new Note("ax"), new Note("ay")), Set.class, Note.class))
                .isEqualTo(Set.of(new Note("a")));
    }

    record Annotated(
            @JsonFormat(shape = JsonFormat.Shape.STRING) long id,

            @JsonSerialize(contentUsing = ToStringSerializer.class)
            Set<Long> more,

            @JsonFormat(shape = JsonFormat.Shape.NUMBER) DayOfWeek day,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant at,
            long amount) {}

    @Test
    void readsWhatAnUnchangedTypeWritesInAnotherForm() throws IOException {
        Annotated value = new Annotated(
                7, new LinkedHashSet<>(List.of(9L, 1L)), DayOfWeek.FRIDAY, Instant.ofEpochSecond(5, 1), 3);
        CborMapping form = cbor.form(cbor.mapper().constructType(Annotated.class));

        assertThat(form.read(cbor.plainMapper().writeValueAsBytes(value))).isEqualTo(value);
        assertThat(((Annotated) form.read(form.write(value, WriteMode.TAGGED))).more())
                .containsExactly(9L, 1L);
    }
}
