package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import io.murmuration.Group;
import io.murmuration.actor.cbor.CborMapping;
import io.murmuration.actor.cbor.CborSerializer;
import io.murmuration.actor.codec.CodecTypes;
import io.murmuration.codec.cbor.WriteMode;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JDK 17 and JDK 25 print some floats and doubles differently. Each pair of texts here is theirs, in that order. */
class CodecAcrossJdksTest {
    private static ActorSystem<Void> system;
    private static CborSerializer cbor;

    record Doubles(Map<Double, Long> tiers) implements Command<Void> {}

    record Floats(Map<Float, Long> tiers) {}

    record Annotated(
            @JsonFormat(shape = JsonFormat.Shape.STRING) double limit,

            @JsonSerialize(contentUsing = ToStringSerializer.class)
            Map<Double, Long> tiers) {}

    record Printed(double value) {
        @JsonValue
        String text() {
            return Double.toString(value);
        }
    }

    sealed interface Binary {}

    record Prices(double total, Map<String, Float> each) implements Binary {}

    @BeforeAll
    static void start() {
        system = CodecUserTest.system("");
        cbor = CborSerializer.of(SerializerBindings.of(system).serialization());
    }

    @AfterAll
    static void stop() {
        ActorTestKit.shutdown(system);
    }

    private static CborMapping form(Class<?> type) {
        return cbor.form(cbor.mapper().constructType(type));
    }

    private static byte[] withKey(String key) throws IOException {
        return cbor.plainMapper().writeValueAsBytes(Map.of("tiers", Map.of(key, 1)));
    }

    @ParameterizedTest
    @CsvSource({
        "1.9999999999999998E23, 2.0E23",
        "-9.999999999999999E22, -1.0E23",
        "2.82879384806159008E17, 2.82879384806159E17",
        "1.9400994884341944E25, 1.9400994884341945E25",
        "5.6843418860808015E-14, 5.684341886080802E-14",
        "1.0E-323, 9.9E-324"
    })
    void doubleKeysOfBothJdksAreReadAndComparedAlike(String older, String newer) throws IOException {
        check(new Doubles(Map.of(Double.valueOf(older), 1L)), older, newer);
    }

    @ParameterizedTest
    @CsvSource({"9.9999998E10, 1.0E11", "2.14748365E9, 2.1474836E9", "1.17549435E-38, 1.1754944E-38"})
    void floatKeysOfBothJdksAreReadAndComparedAlike(String older, String newer) throws IOException {
        check(new Floats(Map.of(Float.valueOf(older), 1L)), older, newer);
    }

    private static void check(Object value, String older, String newer) throws IOException {
        CborMapping form = form(value.getClass());
        assertThat(form.read(withKey(older))).isEqualTo(value);
        assertThat(form.read(withKey(newer))).isEqualTo(value);

        byte[] written = form.write(value, WriteMode.TAGGED);
        assertThat(new String(form.canonical(value, written), ISO_8859_1)).contains(newer);
        for (byte[] stored : List.of(written, form.canonicalInAnyMode(value, written))) {
            assertThat(new String(stored, ISO_8859_1))
                    .as("what earlier releases on this JDK expect")
                    .contains(newer);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.6777217E7", "1.23456789E9", "1.00000000001E11", "1.0E39", "1.0E-46", "1.0E-45", "1.50"})
    void aKeyThatNoFloatHoldsIsStillRefused(String key) {
        assertThatThrownBy(() -> form(Floats.class).read(withKey(key))).hasMessageContainingAll(key, "would change");
    }

    @ParameterizedTest
    @CsvSource({"1.9999999999999998E23, 9.999999999999999E22", "2.0E23, 1.0E23"})
    void numbersThatAnAnnotationWritesAsTextAreRead(String limit, String key) throws IOException {
        byte[] stored = cbor.plainMapper().writeValueAsBytes(Map.of("limit", limit, "tiers", Map.of(key, "1")));

        assertThat(form(Annotated.class).read(stored))
                .isEqualTo(new Annotated(Double.parseDouble(limit), Map.of(Double.valueOf(key), 1L)));
    }

    @Test
    void aRetryThroughAnotherJdkHasTheSameContents() throws IOException {
        Codec codec = GroupCodec.forGroup(system, Group.of("tiers", CodecTypes.machine(0L, Doubles.class)));
        String type = Doubles.class.getName();

        assertThat(codec.contents(new Encoded(CborSerializer.IDENTIFIER, type, withKey("1.9999999999999998E23"))))
                .isEqualTo(codec.contents(new Encoded(CborSerializer.IDENTIFIER, type, withKey("2.0E23"))))
                .isNotZero();
    }

    @Test
    void onlyMembersThatPrintNumbersAlikeHaveTheSameShape() {
        String ofThisJdk = Double.valueOf("2e23").toString();

        assertThat(shapeOf(Doubles.class)).contains("floats as keys").doesNotContain(ofThisJdk);
        assertThat(shapeOf(Annotated.class)).contains(ofThisJdk);
        assertThat(shapeOf(Printed.class)).contains(ofThisJdk);
        assertThat(shapeOf(Binary.class)).doesNotContain("floats as");
    }

    private static String shapeOf(Class<?> type) {
        var factory = cbor.mapper().getTypeFactory();
        GroupTypes types = GroupTypes.of(CodecTypes.machine(0L, Doubles.class), factory, SerializerBindings.of(system));
        return new ReplyShape(cbor, types, Set.of(factory.constructCollectionType(List.class, type))).toString();
    }
}
