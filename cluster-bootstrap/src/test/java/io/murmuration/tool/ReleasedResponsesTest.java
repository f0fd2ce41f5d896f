package io.murmuration.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.murmuration.bootstrap.admin.json.AdminJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Reads the responses of the releases into the admin API's records. Release 0.1.0 has no admin API. */
final class ReleasedResponsesTest {
    /** Each line has a path, and the response that a node of that release gave. */
    static Stream<Arguments> responsesOf020() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/admin-responses-0.2.0.txt")).stream()
                .map(line -> Arguments.of((Object[]) line.split(" ", 2)));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("responsesOf020")
    void readsEveryValueOfARelease(String path, String response) throws IOException {
        ObjectNode released = parse(response).without("note");

        ObjectNode written = parse(AdminJson.text(read(path, response)));

        if (path.endsWith("/view")) {
            assertThat(released.properties()).containsAll(written.properties());
        } else {
            // The explanations of 0.2.0 lack these two.
            written.findParents("groupId").stream()
                    .filter(group -> group.path("groupId").isNull())
                    .forEach(group -> ((ObjectNode) group).remove(List.of("groupId", "role")));
            assertThat(written).isEqualTo(released);
        }
    }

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
