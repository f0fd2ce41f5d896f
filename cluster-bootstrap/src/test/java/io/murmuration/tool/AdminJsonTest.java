package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.AdminJson;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads responses into the admin API's records. */
final class AdminJsonTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "groups/g/snapshot | {'group': 'g', 'node': 'n'}                  | /index is missing",
                "groups/g/snapshot | {'group': 'g', 'node': 'n', 'index': null}   | /index is invalid",
                "groups/g/snapshot | {'group': 'g', 'node': 'n', 'index': '7'}    | /index is invalid",
                "nodes             | {'node': 7, 'others': []}                    | /node is invalid",
                "nodes             | {'node': 'n'}                                | /others is missing",
                "nodes             | {'node': 'n', 'others': [null]}              | /others/0 is invalid",
                "nodes             | {'node': 'n', 'others': [{'url': null}]}     | /others/0/node is missing"
            })
    void namesTheFieldThatCannotBeRead(String path, String response, String message) {
        assertThatThrownBy(() -> read(path, response.replace('\'', '"'))).hasMessage(message);
    }

    private static Object read(String path, String response) throws IOException {
        List<Class<?>> type = AdminResponses.typeOf(path);
        return AdminJson.read(
                parse(response), type.get(0), type.stream().skip(1).toArray(Class<?>[]::new));
    }

    private static ObjectNode parse(String json) throws IOException {
        return AdminResponses.JSON.readValue(json, ObjectNode.class);
    }
}
