package io.murmuration.tool.data;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.zip.CRC32C;

/** Identifies the state in an export, whatever its spaces, its escapes and the order of its lines. Not thread-safe. */
final class StateChecksum {
    private static final Set<String> RECORDS = Set.of("entity", "row", "state");
    private static final List<String> FIELDS = List.of("kind", "key", "table", "name", "type");

    private long sum;

    /** Takes the fields of any line, and its value. */
    void add(Function<String, JsonNode> line, JsonParser value) throws IOException {
        try (value) {
            if (!RECORDS.contains(line.apply("record").asText())) {
                return;
            }
            CRC32C crc = new CRC32C();
            FIELDS.forEach(name -> update(crc, line.apply(name).asText("")));
            while (value.nextToken() != null) {
                crc.update(value.currentTokenId());
                update(crc, value.getText());
            }
            // A CRC is linear, so two equal edits could cancel out in a plain sum.
            sum += crc.getValue() * crc.getValue();
        }
    }

    private static void update(CRC32C crc, String text) {
        crc.update(text.getBytes(UTF_8));
        crc.update(0);
    }

    String text() {
        return Long.toHexString(sum);
    }
}
