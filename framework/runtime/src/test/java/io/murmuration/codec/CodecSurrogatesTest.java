package io.murmuration.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.murmuration.codec.cbor.Parsers;
import io.murmuration.codec.cbor.UnpairedSurrogates;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The JSON of any string is read back. */
final class CodecSurrogatesTest {
    private static final List<String> PARTS =
            List.of("\uD800", "\uDBFF", "\uDC00", "\uDFFF", "\uD7FF", "😀", "\\", "\\uD800", "\"", "$1", "u", "\0");

    private final ObjectMapper mapper = new ObjectMapper(Parsers.json().copy());
    private final Random random = new Random(1);

    @Test
    void namesAndValuesKeepTheirUnpairedSurrogates() throws IOException {
        for (int round = 0; round < 2_000; round++) {
            JsonNode tree = mapper.createObjectNode().put(text(), text().repeat(round % 500 == 0 ? 40_000 : 1));
            byte[] json = mapper.writeValueAsBytes(tree);

            assertThat(mapper.readTree(json)).isEqualTo(tree);
            assertThat(mapper.readTree(new ByteArrayInputStream(json))).isEqualTo(tree);
            assertThat(mapper.readTree(new String(json, UTF_8))).isEqualTo(tree);
        }
    }

    @Test
    void offsetsLeadToTheTextAsItIsWritten() throws IOException {
        for (int round = 0; round < 2_000; round++) {
            String first = new String(mapper.writeValueAsBytes(text()), UTF_8);
            String json = "[" + first + "," + new String(mapper.writeValueAsBytes(text()), UTF_8) + "]";
            var positions = UnpairedSurrogates.positionsIn(json);
            try (JsonParser in = mapper.createParser(json)) {
                in.nextToken();
                for (int end : new int[] {1 + first.length(), json.length() - 1}) {
                    in.nextToken();
                    assertThat(json.charAt(positions.applyAsInt(offsetOf(in)) - 1))
                            .isEqualTo('"');
                    in.finishToken();
                    assertThat(positions.applyAsInt(offsetOf(in))).as(json).isEqualTo(end);
                }
            }
        }
    }

    private static int offsetOf(JsonParser in) {
        return (int) in.currentLocation().getCharOffset();
    }

    private String text() {
        return String.join(
                "",
                random.ints(random.nextInt(6), 0, PARTS.size())
                        .mapToObj(PARTS::get)
                        .toList());
    }
}
