package io.murmuration.compatibility.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JsonFieldsTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {"a": 1}            | {"a": 2, "b": 1}    |
            {"a": 1}            | {"ab": 1}           | .a integer
            {"a": 1}            | {"a": "1"}          | .a integer
            {"a": 1}            | {"a": 1.5}          | .a integer
            {"a": 1}            | {"a": null}         | .a integer
            {"a": null}         | {"a": {"b": 1}}     |
            {"a": null}         | {"ab": null}        | .a null
            {"a": []}           | {"a": [1]}          |
            {"a": []}           | {"a": {"b": 1}}     | .a array
            {"a": [{"b": "x"}]} | {"a": []}           | .a[].b string
            {"a": [{"b": "x"}]} | {"a": {"b": "x"}}   | .a[].b string
            {"a": {"n1": true}} | {"a": {"n2": true}} |
            {"reaches": {"a": 1}} | {"reaches": {"b": 1}} |
            {"verdict": "safe"} | {"verdict": "fine"} | .verdict "safe"
            {"why": "x"}        | {"why": null}       |
            {"why": null}       | {"why": 1}          | .why string or null
            {"code": "busy"}    | {"code": "full"}    | .code "busy"
            {"type": "urn:a"}   | {"type": "urn:b"}   | .type "urn:a"
            "5"                 | 5                   | . string
            {}                  | 5                   | . object
            """)
    void tellsBreaksFromAdditions(String before, String after, String broken) throws IOException {
        JsonFields released = stored(before);

        assertThat(stored(after).breaks(released, released.names()))
                .isEqualTo(broken == null ? List.of() : List.of("doc: " + broken));
    }

    @Test
    void reportsAMissingDocument() throws IOException {
        JsonFields released = stored("{}");

        assertThat(new JsonFields().breaks(released, released.names())).containsExactly("doc: . object");
    }

    private static JsonFields stored(String json) throws IOException {
        JsonFields fields = new JsonFields();
        fields.add("doc", new ObjectMapper().readTree(json));
        return JsonFields.parse(fields.lines());
    }
}
