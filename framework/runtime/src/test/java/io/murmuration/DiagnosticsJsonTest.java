package io.murmuration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An application that serves these records as JSON uses the same names as the admin API. */
final class DiagnosticsJsonTest {
    private final ObjectMapper mapper = new ObjectMapper();

    @Test
    void aFindingHasTheFieldsOfTheAdminApi() throws IOException {
        Finding finding = new Finding(Finding.Kind.REPLICA_DOWN, "n2", "It is down.");
        String json = """
                {"kind":"REPLICA_DOWN","about":"n2","sentence":"It is down."}""";

        assertThat(mapper.writeValueAsString(finding)).isEqualTo(json);
        assertThat(mapper.readValue(json, Finding.class)).isEqualTo(finding);
    }

    @Test
    void theProblemOfAStatusIsNamedWhy() throws IOException {
        Status status = new Status(
                "g",
                "",
                "n1",
                "follower",
                1,
                null,
                0,
                0,
                0,
                0,
                0,
                0,
                List.of(),
                List.of(),
                List.of(),
                null,
                Map.of(),
                "No leader.");

        JsonNode json = mapper.valueToTree(status);

        assertThat(json.path("why").asText()).isEqualTo("No leader.");
        assertThat(json.has("problem")).isFalse();
        assertThat(mapper.treeToValue(json, Status.class)).isEqualTo(status);
    }
}
