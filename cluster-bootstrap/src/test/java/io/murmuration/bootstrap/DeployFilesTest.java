package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.murmuration.GroupSettings;
import io.murmuration.bootstrap.tls.TlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Loads the configuration that the starter gets from the Dockerfile and the Kubernetes manifest in deploy/. */
final class DeployFilesTest {
    /** What Kubernetes supplies for the second pod. */
    private static final Map<String, String> FIELDS =
            Map.of("metadata.namespace", "shop", "metadata.name", "inventory-1", "status.podIP", "10.1.2.3");

    private final Map<String, String> environment = new HashMap<>();
    private String dockerfile;
    private String manifest;

    @BeforeEach
    void readTheEnvironment() throws IOException {
        System.setProperty("config.file", "../examples/starter/src/main/resources/application.conf");
        dockerfile = Files.readString(Path.of("../deploy/Dockerfile"));
        manifest = Files.readString(Path.of("../deploy/kubernetes/inventory.yaml"));
        find(dockerfile, "ENV (\\w+)=(\\S+)").forEach(set -> environment.put(set.group(1), set.group(2)));
        find(manifest, "name: (\\w+), valueFrom: \\{fieldRef: \\{fieldPath: ([\\w.]+)")
                .forEach(set -> environment.put(set.group(1), FIELDS.get(set.group(2))));
        find(manifest, "name: (\\w+), value: \"(.*)\"")
                .forEach(set -> environment.put(
                        set.group(1),
                        Pattern.compile("\\$\\((\\w+)\\)")
                                .matcher(set.group(2))
                                .replaceAll(name -> environment.get(name.group(1)))));
    }

    @AfterEach
    void forgetTheApplication() {
        System.clearProperty("config.file");
    }

    private static List<MatchResult> find(String text, String pattern) {
        List<MatchResult> found =
                Pattern.compile(pattern).matcher(text).results().toList();
        assertThat(found).as(pattern).isNotEmpty();
        return found;
    }

    private Config load(Map<String, String> variables) {
        return NodeConfig.load(
                variables, find(manifest, "args: \\[\"(.*)\"]").get(0).group(1).split("\", \"", -1));
    }

    @Test
    void aPodDiscoversTheOthersThroughTheHeadlessServiceWithTls() {
        Config config = load(environment);

        // The starter has murmuration-http, which checks its own keys. This module does not.
        assertThat(NodeConfig.unknownKeys(config.withoutPath("murmuration.http")))
                .isEmpty();
        assertThat(config.getStringList("murmuration.members"))
                .hasSize(Integer.parseInt(
                        find(manifest, "replicas: (\\d+)").get(0).group(1)))
                .contains(config.getString("murmuration.node"));
        assertThat(config.getString(DiscoveryConfig.METHOD)).isEqualTo("pekko-dns");
        assertThat(config.getString("pekko.management.cluster.bootstrap.contact-point-discovery.effective-name"))
                .isEqualTo(find(manifest, "serviceName: (\\S+)").get(0).group(1) + ".shop.svc.cluster.local");
        assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("10.1.2.3");
        assertThat(config.getString("pekko.management.http.bind-hostname")).isEqualTo("0.0.0.0");
        assertThat(manifest)
                .contains("mountPath: "
                        + Path.of(config.getString("murmuration.data-dir")).getParent() + "}")
                .contains("mountPath: "
                        + TlsSettings.from(config).orElseThrow().key().getParent() + ",");
    }

    @Test
    void everyVariableHasAnEffect() {
        assertThat(environment.keySet())
                .filteredOn(name -> name.startsWith("MURMURATION_"))
                .hasSize(9)
                .allSatisfy(name -> {
                    Map<String, String> changed = new HashMap<>(environment);
                    changed.put(name, "static");
                    assertThat(load(changed).getConfig("murmuration"))
                            .as(name)
                            .isNotEqualTo(load(environment).getConfig("murmuration"));
                });
    }

    @Test
    void declaresThePortsAndProbesThatTheNodeServes() {
        Config config = load(environment);

        Map.of(
                        "http", "inventory.http.port",
                        "remoting", "pekko.remote.artery.canonical.port",
                        "management", "pekko.management.http.port")
                .forEach((name, key) -> {
                    assertThat(manifest).contains("{name: " + name + ", containerPort: " + config.getInt(key) + "}");
                    assertThat(dockerfile).containsPattern("EXPOSE.* " + config.getInt(key) + "\\b");
                });
        assertThat(find(manifest, "httpGet: \\{path: /(\\w+), port: management, scheme: HTTPS}"))
                .map(probe -> probe.group(1))
                .containsOnly(
                        config.getString("pekko.management.health-checks.liveness-path"),
                        config.getString("pekko.management.health-checks.readiness-path"));
    }

    @Test
    void bootstrapsOnlyAtTheFirstStart() {
        assertThat(GroupSettings.from(load(environment)).mayBootstrap()).isFalse();

        environment.put("MURMURATION_BOOTSTRAP", "true");

        assertThat(GroupSettings.from(load(environment)).bootstrapsOnce()).isTrue();
    }

    @Test
    void theStarterKeepsItsEntitiesOnDiskAndNeverBootstrapsByItself() {
        Config config = NodeConfig.load(
                Map.of(), "--node", "n1", "--members", "n1", "--addresses", "n1=127.0.0.1:1", "--data-dir", "data");

        assertThat(config.getString("murmuration.entities.storage")).isEqualTo("disk");
        assertThat(GroupSettings.from(config).mayBootstrap()).isFalse();
        assertThat(manifest).contains("mountPath: " + environment.get("ROCKSDB_SHAREDLIB_DIR") + "}");
    }

    @Test
    void theImageLetsAFoldThatRunsOutOfMemoryFailOnlyItsCommand() {
        assertThat(dockerfile.substring(dockerfile.indexOf("ENTRYPOINT")) + manifest)
                .doesNotContain("OnOutOfMemoryError");
    }
}
