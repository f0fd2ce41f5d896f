package io.murmuration.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SettingsMetadataTest {
    private static final Map<String, JsonNode> PROPERTIES = new TreeMap<>();

    @BeforeAll
    static void generate(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("metadata.json");
        SettingsMetadata.main(new String[] {file.toString()});
        for (JsonNode property : new ObjectMapper().readTree(file.toFile()).get("properties")) {
            PROPERTIES.put(property.get("name").asText(), property);
        }
    }

    @Test
    void listsEveryKeyOfEveryLibrary() {
        assertThat(ConfigFactory.defaultReference().withOnlyPath("murmuration").entrySet())
                .extracting(Map.Entry::getKey)
                .isSubsetOf(PROPERTIES.keySet());
    }

    @ParameterizedTest
    @CsvSource({
        "election-timeout, Duration, 500ms, The election timeout",
        "log-bytes-max, DataSize, 256MB, The maximum size of one group's log",
        "all-groups-bytes-max, DataSize, 0, The memory budget",
        "members, List<java.lang.String>, '', The names of the initial members",
        "addresses, 'Map<java.lang.String,java.lang.String>', '', The Pekko remoting",
        "links.enabled, Boolean, false, With off",
        "lease-reads, String, off, Lease reads",
        "priority, Integer, 0, This node's leadership priority",
        "loops.loops.parallelism-factor, Double, 0.5, The event loops",
        "bootstrap.remove-unreachable-clients-after, String, 30s, How long a client node",
        "entities.storage, String, heap, heap: the entity store must fit",
        "entities.memory-max, DataSize, 0MB, The memory of all stores",
        "admin.token, String, '', The bearer token",
        "sharding.zone, String, '', This node's failure domain"
    })
    void hasTheTypeDefaultAndCommentOfAKey(String key, String type, String byDefault, String description) {
        JsonNode property = PROPERTIES.get("murmuration." + key);

        assertThat(property.get("type").asText()).endsWith("." + type);
        assertThat(property.path("defaultValue").asText()).isEqualTo(byDefault);
        assertThat(property.get("description").asText()).startsWith(description);
    }
}
