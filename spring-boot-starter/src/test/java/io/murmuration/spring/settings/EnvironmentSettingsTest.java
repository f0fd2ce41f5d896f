package io.murmuration.spring.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.GroupSettings;
import io.murmuration.bootstrap.NodeConfig;
import io.murmuration.bootstrap.NodeStartException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.ByteArrayResource;

final class EnvironmentSettingsTest {
    private static final String CLUSTER = """
            murmuration:
              node: n1
              members: [n1, Node_2, n3]
              addresses:
                n1: 127.0.0.1:1
                Node_2: "[::1]:2"
                n3: 127.0.0.1:3
            """;

    private final Map<String, Object> variables = new HashMap<>();
    private Config overrides = ConfigFactory.empty();

    private Config read(String yaml) throws IOException {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment
                .getPropertySources()
                .addLast(new SystemEnvironmentPropertySource(
                        StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME, variables));
        new YamlPropertySourceLoader()
                .load("application.yml", new ByteArrayResource(yaml.getBytes(StandardCharsets.UTF_8)))
                .forEach(environment.getPropertySources()::addLast);
        return EnvironmentSettings.read(environment, overrides);
    }

    private Config settingsOf(String region) throws IOException {
        ConfigurableEnvironment environment = new AbstractEnvironment() {};
        environment.getPropertySources().addLast(new MapPropertySource("file", Map.of("shop.region", region)));
        return NodeConfig.from(read(CLUSTER).withFallback(EnvironmentSettings.digestOfOthers(environment)))
                .withoutPath("murmuration")
                .withoutPath("pekko");
    }

    @Test
    void theNodesSettingsChangeWithTheApplicationsOwnProperties() throws IOException {
        assertThat(settingsOf("north")).isEqualTo(settingsOf("north")).isNotEqualTo(settingsOf("south"));
    }

    @Test
    void derivesTheNodesAddressFromYamlListsAndMaps() throws IOException {
        Config config = NodeConfig.from(read(CLUSTER + "pekko.cluster.roles: [web]"));

        assertThat(GroupSettings.from(config).initialMembers()).containsExactly("n1", "Node_2", "n3");
        assertThat(config.getString("murmuration.addresses.Node_2")).isEqualTo("[::1]:2");
        assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(1);
        assertThat(config.getStringList("pekko.cluster.roles")).containsExactly("web", "murmuration-node-n1");
    }

    @Test
    void readsValuesAsSpringDoes() throws IOException {
        Config config = read("""
                suffix: a
                murmuration:
                  dataDir: data-${suffix}
                  election_timeout: PT0.25S
                  ask-timeout: 2m
                  log-bytes-max: 512MB
                  command-bytes-max: 64KB
                  tail-bytes-max: 3 MiB
                  all-groups-bytes-max: 1GB
                  lease-reads: off
                  links.enabled: true
                  keep-history: 1GB
                  accept-unverified-snapshots: []
                  metrics:
                  machine-dispatcher.throughput: 7
                pekko.actor.serialization-bindings:
                  "[com.example.Order]": jackson-cbor
                """);

        assertThat(config.getString("murmuration.data-dir")).isEqualTo("data-a");
        assertThat(config.getDuration("murmuration.election-timeout")).isEqualTo(Duration.ofMillis(250));
        assertThat(config.getDuration("murmuration.ask-timeout")).isEqualTo(Duration.ofMinutes(2));
        assertThat(config.getBytes("murmuration.log-bytes-max")).isEqualTo(512 << 20);
        assertThat(config.getBytes("murmuration.command-bytes-max")).isEqualTo(64 << 10);
        assertThat(config.getBytes("murmuration.tail-bytes-max")).isEqualTo(3 << 20);
        assertThat(config.getBytes("murmuration.all-groups-bytes-max")).isEqualTo(1 << 30);
        assertThat(config.getString("murmuration.lease-reads")).isEqualTo("off");
        assertThat(config.getBoolean("murmuration.links.enabled")).isTrue();
        assertThat(config.getString("murmuration.keep-history")).isEqualTo("1GB");
        assertThat(config.getStringList("murmuration.accept-unverified-snapshots"))
                .isEmpty();
        assertThat(config.getInt("murmuration.machine-dispatcher.throughput")).isEqualTo(7);
        assertThat(config.getString("pekko.actor.serialization-bindings.\"com.example.Order\""))
                .isEqualTo("jackson-cbor");
    }

    @Test
    void aHoldComesFromTheFileOrFromAVariable() throws IOException {
        assertThat(read(CLUSTER + "  hold: [timers, effects]").getStringList("murmuration.hold"))
                .containsExactly("timers", "effects");

        variables.put("MURMURATION_HOLD", "effects,projections");
        assertThat(read(CLUSTER).getStringList("murmuration.hold")).containsExactly("effects", "projections");
    }

    @Test
    void variablesOverrideTheFileReplacingListsAndMergingMaps() throws IOException {
        variables.putAll(Map.of(
                "MURMURATION_MEMBERS_0", "n3",
                "MURMURATION_ADDRESSES", "n3=127.0.0.1:33, n4=127.0.0.1:4",
                "MURMURATION_ADDRESSES_POD_0", "127.0.0.1:5",
                "MURMURATION_DATADIR", "volume",
                "MURMURATION_ZONE", "east",
                "MURMURATION_CONTACT_POINTS", "a:1, b:2",
                "MURMURATION_BOOTSTRAP", "true",
                "MURMURATION_SERVICE_HOST", "set by Kubernetes",
                "MURMURATION_HOME", "set by another program",
                "PEKKO_MANAGEMENT_HTTP_PORT", "7627"));

        Config config = read(CLUSTER + "  data-dir: ${unset}\n  sharding.zone: west\n  bootstrap-mode: never");

        assertThat(config.getStringList("murmuration.members")).containsExactly("n3");
        assertThat(config.getObject("murmuration.addresses").unwrapped())
                .containsOnlyKeys("n1", "Node_2", "n3", "n4", "pod-0")
                .containsEntry("n3", "127.0.0.1:33");
        assertThat(config.getString("murmuration.data-dir")).isEqualTo("volume");
        assertThat(config.getString("murmuration.sharding.zone")).isEqualTo("east");
        assertThat(config.getStringList("murmuration.bootstrap.discovery.contact-points"))
                .containsExactly("a:1", "b:2");
        assertThat(config.getString("murmuration.bootstrap-mode")).isEqualTo("once");
        assertThat(config.getInt("pekko.management.http.port")).isEqualTo(7627);
    }

    /** Other unknown variables are ignored, because they may belong to another program. */
    @Test
    void refusesTheVariableOfAFormerKey() {
        variables.put("MURMURATION_FOUND", "never");

        assertThatThrownBy(() -> read(""))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("MURMURATION_FOUND", "Rename it to murmuration.bootstrap-mode.");
    }

    @Test
    void readsTheSettingsOfEntitiesAndOfTheirDispatchers() throws IOException {
        variables.put("MURMURATION_ENTITIES_STORAGE", "disk");

        Config config = read("murmuration.entities: {memoryMax: 1GB, fold-dispatcher.throughput: 7}");

        assertThat(config.getString("murmuration.entities.storage")).isEqualTo("disk");
        assertThat(config.getBytes("murmuration.entities.memory-max")).isEqualTo(1 << 30);
        assertThat(config.getInt("murmuration.entities.fold-dispatcher.throughput"))
                .isEqualTo(7);
    }

    /** Fails if a new key has the same relaxed name as another. */
    @Test
    void eachKeyHasAVariableOfItsOwn() throws IOException {
        Config reference = ConfigFactory.defaultReference().withOnlyPath("murmuration");
        reference.entrySet().forEach(key -> variables.put(variableOf(key.getKey()), "x"));

        assertThat(read("").entrySet())
                .extracting(Map.Entry::getKey)
                .containsExactlyInAnyOrderElementsOf(
                        reference.entrySet().stream().map(Map.Entry::getKey).toList());
    }

    private static String variableOf(String key) {
        return key.replaceAll("[-.]", "_").toUpperCase(Locale.ROOT);
    }

    @Test
    void overriddenPropertiesNeedNotResolve() throws IOException {
        overrides = ConfigFactory.parseString("murmuration { node = test, addresses {} }");

        Config config = read("murmuration: {node: '${POD}', addresses: '${ADDRESSES}', priority: 3}");

        assertThat(config.getConfig("murmuration").root().unwrapped())
                .isEqualTo(Map.of("node", "test", "addresses", Map.of(), "priority", 3));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            murmuration.data-dri: secret | ' - 1:23) is not a setting. Did you mean murmuration.data-dir?'
            murmuration.found: secret | Rename it to murmuration.bootstrap-mode.
            murmuration.gatherFromGroups: secret | Rename it to murmuration.batching.min-busy-groups.
            murmuration.data.dir: secret | Did you mean murmuration.data-dir?
            murmuration.membres: [secret] | Did you mean murmuration.members?
            murmuration.journal.segment-byts: secret | Did you mean murmuration.journal.segment-bytes?
            murmuration.tls.keystore: secret | murmuration.tls has the keys [ca, certificate, key,
            murmuration.node: [secret] | Give murmuration.node a single value.
            murmuration.metrics: secret | is a section and takes no value; set its keys [enabled,
            murmuration.addresses: secret | must be a map, or comma-separated pairs
            murmuration.addresses: [secret] | must be a map, or comma-separated pairs
            murmuration.members[1]: secret | from index 0
            murmuration.members: [{name: secret}] | Give murmuration.members a list of plain values.
            murmuration.admin.token: secret${unset} | has a placeholder that cannot be resolved
            murmuration.sharding.zone: no | YAML reads its value as a boolean; quote it
            pekko.servers: [{host: secret}] | set that list in application.conf
            """)
    void refusesAMistakeWithItsRemedyAndWithoutItsValue(String yaml, String remedy) {
        assertThatThrownBy(() -> read(yaml))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining(remedy)
                .hasMessageNotContaining("secret");
    }

    @Test
    void reportsAllMistakesAtOnceIncludingMisspelledVariables() {
        variables.putAll(Map.of("MURMURATION_DATA_DRI", "volume", "MURMURATION_BOOTSTRAP", "yes"));

        assertThatThrownBy(() -> read("murmuration.noed: n1"))
                .hasMessageContainingAll("murmuration.data-dir?", "must be true or false", "murmuration.node?");
    }

    @Test
    void anInvalidValueIsReportedWithItsOrigin() {
        assertThatThrownBy(() -> NodeConfig.from(read(CLUSTER + "  ask-timeout: soon")))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("murmuration.ask-timeout", " - 8:16");
    }
}
