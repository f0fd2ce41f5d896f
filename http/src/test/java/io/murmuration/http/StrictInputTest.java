package io.murmuration.http;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.murmuration.http.json.InvalidInput;
import io.murmuration.http.json.Shape;
import io.murmuration.http.json.Shapes;
import io.murmuration.http.json.StrictJson;
import io.murmuration.http.json.Types;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Input has one exact meaning, or is refused with the name of the field. */
final class StrictInputTest {
    private static final Shape SHAPE = Shapes.ofRequests().of(Types.of(Everything.class), "Everything");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "flag":true                | "flag":"maybe"               | /numbers/flag must be true or false
            "flag":true                | "flag":1                     | /numbers/flag must be true or false
            "flag":true                | "flag":null                  | /numbers/flag must be true or false, but is null
            "flag":true,               | ''                           | /numbers/flag is missing
            "flag":true                | "flag":true,"flag":true      | /numbers/flag occurs more than once
            "x":3                      | "x":3,"m":{},"m":{"a":[]}    | /containers/maybe/m occurs more than once
            "flag":true                | "flag":true,"a/b":1          | /numbers/a~1b is unknown. The fields are [flag,
            "flag":true                | "flag":true,"@class":"a.B"   | /numbers/@class is unknown
            -128                       | 128                          | /numbers/tiny must be a whole number from -128
            -2147483648                | 2147483648                   | /numbers/whole must be a whole number
            -2147483648                | 1.5                          | /numbers/whole must be a whole number
            -2147483648                | "1,000"                      | /numbers/whole must be a whole number
            -2147483648                | [1]                          | /numbers/whole must be a whole number
            "9007199254740993"         | 9223372036854775808          | /numbers/wide must be a 64-bit integer
            "9007199254740993"         | "9223372036854775808"        | /numbers/wide must be
            "9007199254740993"         | "0x1"                        | /numbers/wide must be
            "9007199254740993"         | "１"                         | /numbers/wide must be
            "single":0.1               | "single":1e39                | /numbers/single must be a number within
            1.0E300                    | "NaN"                        | /numbers/real must be a number
            1.0E300                    | NaN                          | is not valid JSON, near line 1
            "0.10"                     | 1e999999999                  | /numbers/money must be a decimal
            "0.10"                     | "1e999999999"                | /numbers/money must be
            "letter":"x"               | "letter":"xy"                | /texts/letter must be a string of one character
            "note":null                | "note":5                     | /texts/note must be a string
            "note":null                | "note":"\\ud800"             | /texts/note must be a string of valid Unicode
            "AQID"                     | "A?"                         | /texts/bytes must be a string in Base64
            123e4567-e89b              | 1-1                          | /texts/id must be a string such as
            "color":"RED"              | "color":0                    | /texts/color must be one of the strings [RED, G
            "color":"RED"              | "color":"red"                | /texts/color must be one of
            "PT-0.5S"                  | 30                           | /times/duration must be a string such as "PT30S"
            "date":"2030-01-31"        | "date":"2030-02-31"          | /times/date is not a valid date
            "list":["1",               | "list":[null,                | /containers/list/0 must be
            ["b","a"]                  | "a"                          | /containers/set must be an array
            ["b","a"]                  | ["a","a"]                    | /containers/set/1 repeats an earlier element
            "7":                       | "x":                         | /containers/map/x has an invalid name
            "7":                       | "-0":[],"0":                 | /containers/map/0 is another spelling
            "7":                       | " 7":                        | /containers/map/ 7 has an invalid name
            "single":0.1               | "single":1e-60               | /numbers/single must be a number within
            1.0E300                    | -0.1e-400                    | /numbers/real is too close to zero
            +01:00[Europe              | +05:00[Europe                | /times/zoned has an offset that Europe/Paris
            12:00:00.000000001Z        | 23:59:60Z                    | /times/instant is a leap second
            .000000001Z                | ''                           | /times/instant has no offset
            .000000001Z                | .0000000011Z                 | /times/instant is more precise
            00:00","date"              | 00:00Z","date"               | /times/local is a local time
            "9007199254740993"         | 9007199254740993.0           | /numbers/wide is a floating-point number
            "9007199254740993"         | 1.0000000000000000001        | /numbers/wide must be
            "9007199254740993"         | "1.000"                      | /numbers/wide has a point that may be
            "9007199254740993"         | 1e-99999999999               | /numbers/wide is too close to zero
            "AQID"                     | "AQ D"                       | /texts/bytes has a space
            "type":"Group",            | ''                           | /figure/type is missing. It must be one of
            "type":"Group"             | "type":"java.lang.Thread"    | /figure/type must be one of the strings [Point,
            "value":"GREEN"            | "value":"GREEN","x":1        | /figure/parts/1 must have exactly the fields
            "next":null}}}             | "next":null}}} {}            | has more content after its JSON value
            "next":null}}}             | "next":null,}}}              | is not valid JSON
            """)
    void refuses(String part, String replacement, String message) {
        assertThat(Everything.JSON).contains(part);
        assertRefused(Everything.JSON.replace(part, replacement).getBytes(UTF_8), message);
    }

    @Test
    void refusesWhatIsCostlyOrNotUtf8() {
        assertRefused("[".repeat(100_000).getBytes(UTF_8), "nested more than 64 levels");
        assertRefused("1".repeat(100_000).getBytes(UTF_8), "more than 1000 digits");
        assertRefused(Everything.JSON.replace("0.10", "1".repeat(100_000)).getBytes(UTF_8), "111...");
        assertRefused(new byte[] {0x1F, (byte) 0x8B, 8}, "compressed with gzip");
        assertRefused("{}".getBytes(UTF_16BE), "not valid JSON");
        assertRefused(new byte[] {'"', (byte) 0xC0, (byte) 0xAF, '"'}, "not valid UTF-8");
        assertRefused(" \n".getBytes(UTF_8), "is blank");
    }

    @ParameterizedTest
    @CsvSource({
        "1.0E300, 0.0",
        "1.0E300, -0.0",
        "1.0E300, 4.9E-324",
        "01-31T12:00:00+01:00[, 10-27T02:30:00+01:00[",
        "01-31T12:00:00+01:00[, 10-27T02:30:00+02:00["
    })
    void keepsZerosAndBothOffsetsOfARepeatedHour(String part, String replacement) throws IOException {
        String json = Everything.JSON.replace(part, replacement);

        Object value = SHAPE.read(StrictJson.parse(UTF_8.encode(json)));

        assertThat(new String(StrictJson.write(SHAPE, value), UTF_8))
                .isEqualTo(json)
                .contains(replacement);
    }

    @Test
    void anOptionalOrNullableComponentMayBeAbsent() throws IOException {
        String sparse = Everything.JSON.replace(",\"note\":null", "").replace(",\"next\":null", "");

        Object value = SHAPE.read(StrictJson.parse(UTF_8.encode("\uFEFF" + sparse + "\r\n")));

        assertThat(new String(StrictJson.write(SHAPE, value), UTF_8)).isEqualTo(Everything.JSON);
    }

    private static void assertRefused(byte[] body, String message) {
        assertThatExceptionOfType(InvalidInput.class)
                .isThrownBy(() -> SHAPE.read(StrictJson.parse(ByteBuffer.wrap(body))))
                .withMessageContaining(message);
    }
}
