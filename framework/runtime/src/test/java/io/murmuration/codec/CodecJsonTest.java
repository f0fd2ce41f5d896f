package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.machine.Command;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.YearMonth;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import org.apache.pekko.serialization.jackson.JacksonMigration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The JSON of exports and of operators' commands is read as exactly as stored data, or refused. */
class CodecJsonTest {
    enum Size {
        SMALL,
        LARGE
    }

    record Values(
            Optional<List<UUID>> ids,
            Optional<List<Currency>> currencies,
            Optional<List<YearMonth>> months,
            Optional<List<Character>> letters,
            Optional<List<Date>> dates,
            Optional<TimeZone> zone,
            Optional<Double> real,
            Optional<Float> small,
            Optional<float[]> smalls,
            Optional<boolean[]> flags,
            Optional<Map<Byte, String>> byByte,
            Optional<Map<Float, String>> byFloat,
            Optional<Map<LocalDate, String>> byDay,
            Optional<Map<UUID, String>> byId,
            Optional<Map<Date, String>> byDate,
            Optional<Set<String>> names,
            Optional<List<JsonNode>> tree,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Optional<Date> millis,
            @JsonAlias("remark") Optional<String> note) {}

    record Price(BigDecimal amount, double weight, String text, Map<Size, Long> stock, Optional<byte[]> seal) {}

    record Touch() implements Command<Long> {}

    static final class AddsSeal extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return json.has("weight") && json.path("text").asText().equals("sealed")
                    ? ((ObjectNode) json).put("seal", new byte[] {1, 2})
                    : json;
        }
    }

    static final class OneSize extends JacksonMigration {
        @Override
        public int currentVersion() {
            return 2;
        }

        @Override
        public JsonNode transform(int fromVersion, JsonNode json) {
            return JsonNodeFactory.instance.textNode("SMALL");
        }
    }

    record Holder(Optional<Values> values, Optional<Price> price) {}

    @AutoClose
    private static final Releases RELEASES = new Releases();

    private static final Codec FIRST = release("");
    private static final Codec SEALING = release("\"~Price\" = \"~AddsSeal\"");
    private static final Codec MERGING = release("\"~Size\" = \"~OneSize\"");

    private static Codec release(String migrations) {
        return Releases.codec(
                RELEASES.system(CodecJsonTest.class, "", migrations),
                new Holder(Optional.empty(), Optional.empty()),
                Touch.class);
    }

    private static Values read(String field) throws IOException {
        return (Values) ValueJson.of(FIRST)
                .read(Values.class, ("{" + field + "}").replace('\'', '"').getBytes(UTF_8));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'ids':['']|is empty
            'ids':['order-2030-01-31-00001']|is not a UUID
            'currencies':[' ']|is empty
            'months':['']|is empty
            'letters':['']|one character
            'letters':[65]|one character
            'dates':['']|is empty
            'dates':['2030-02-31']|not a valid time
            'dates':['2030-01-31T25:00:00Z']|not a valid time
            'dates':['2030-01-31T12:00:00.123456Z']|more precise
            'dates':[1700000000]|without a unit
            'zone':'Europe/Pariss'|time zone
            'real':9007199254740993|more digits
            'small':1234567.89|more digits
            'smalls':[16777217]|more digits
            'smalls':[1e50]|too large
            'flags':[2]|neither true nor false
            'byByte':{'200':'a'}|not in the range
            'byFloat':{'16777217':'a'}|more digits
            'byDay':{'':'a'}|not a valid key
            'byId':{'0a1b2c3d-0000-4000-8000-00000000002':'a'}|is not a UUID
            'byDate':{'2030-02-31':'a'}|not a valid time
            'byDate':{'1700000000':'a'}|without a unit
            'names':['a','a']|equal elements
            'note':'a','remark':'b'|aliases of one component
            """)
    void refusesWhatJacksonWouldAlter(String field, String reason) {
        assertThatThrownBy(() -> read(field)).isInstanceOf(IOException.class).hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'ids':['0a1b2c3d-0000-4000-8000-00000000002a']",
                "'letters':[' ','5']",
                "'dates':['2030-01-31T12:00:00.123+00:00']",
                "'dates':['1500-02-29T00:00:00.000+00:00']",
                "'byId':{'0a1b2c3d-0000-4000-8000-00000000002a':'a'}",
                "'byDate':{'2030-01-31T12:00:00.123+00:00':'a'}",
                "'zone':'GMT'",
                "'real':-0.0",
                "'smalls':[0.1,'NaN',1.4E-45]",
                "'byByte':{'-56':'a'}",
                "'names':['z','b','m']",
                "'tree':[12345678901234567.89,0.1]",
                "'millis':5"
            })
    void readsWhatItWrites(String field) throws IOException {
        assertThat(new String(ValueJson.of(FIRST).writeByClass(read(field)), UTF_8).replace('"', '\''))
                .isEqualTo("{" + field + "}");
    }

    @Test
    void readsTheYearBeforeOne() throws IOException {
        String date = "+0000-01-01T00:00:00.000+00:00";

        assertThat(new String(ValueJson.of(FIRST).writeByClass(read("'dates':['" + date + "']")), UTF_8))
                .contains(date);
    }

    private static Price imported(Codec release, Price price) throws IOException {
        Holder holder = new Holder(Optional.empty(), Optional.of(price));
        Encoded stored = FIRST.encode(holder);
        ValueJson.Text exported = ValueJson.of(FIRST).write(holder, stored.serializer(), stored.manifest());
        return ((Holder) ValueJson.of(release).read(exported)).price().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(strings = {"9.50", "12345678901234567.89", "1E+3", "0.0000001"})
    void aMigrationOfAnExportKeepsTheDigitsOfADecimal(String amount) throws IOException {
        Price price = new Price(new BigDecimal(amount), -0.0, "a", Map.of(), Optional.empty());

        assertThat(imported(SEALING, price)).isEqualTo(price);
    }

    @Test
    void aMigrationOfAnExportKeepsHalfAnEmojiAndMayAddBytes() throws IOException {
        assertThat(imported(SEALING, new Price(BigDecimal.ONE, 1, "\\\ud83c", Map.of(), Optional.empty()))
                        .text())
                .isEqualTo("\\\ud83c");
        assertThat(imported(SEALING, new Price(BigDecimal.ONE, 1, "sealed", Map.of(), Optional.empty()))
                        .seal()
                        .orElseThrow())
                .containsExactly(1, 2);
    }

    @Test
    void aMigrationOfAnExportLosesNoEntryOfAMap() throws IOException {
        Price one = new Price(BigDecimal.ONE, 1, "a", Map.of(Size.LARGE, 2L), Optional.empty());
        Price two = new Price(BigDecimal.ONE, 1, "a", Map.of(Size.SMALL, 1L, Size.LARGE, 2L), Optional.empty());

        assertThat(imported(MERGING, one).stock()).isEqualTo(Map.of(Size.SMALL, 2L));
        assertThatThrownBy(() -> imported(MERGING, two)).hasMessageContaining("a value would be lost");
    }
}
