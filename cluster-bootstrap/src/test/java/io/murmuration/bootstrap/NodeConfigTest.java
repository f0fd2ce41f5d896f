package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.typesafe.config.Config;
import io.murmuration.GroupSettings;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

final class NodeConfigTest {
    private static final String ADDRESSES = "n1=127.0.0.1:10001,n2=127.0.0.1:10002";

    @TempDir
    Path folder;

    @AfterEach
    void clearProperties() {
        System.clearProperty("config.file");
        System.clearProperty("murmuration.node");
        System.clearProperty("murmuration.members");
        System.clearProperty("murmuration.addresses");
        System.clearProperty("murmuration.ask-timeout");
        System.clearProperty("murmuration.asktimeout");
    }

    @Test
    void optionsOverridePropertiesWhichOverrideTheFileAndThenTheEnvironment() throws IOException {
        application("""
                murmuration { node = file, members = [n1, n2], data-dir = from-file, ask-timeout = 5s }
                murmuration.gateway-bytes-max = 1 MiB
                """);
        Map<String, String> environment =
                Map.of("MURMURATION_NODE", "environment", "MURMURATION_DATA_DIR", "from-environment");

        Config fromFile = NodeConfig.load(environment);
        System.setProperty("murmuration.node", "property");
        Config fromProperty = NodeConfig.load(environment);
        Config fromOption = NodeConfig.load(environment, "--node", "option", "-Dmurmuration.ask-timeout=7s");

        assertThat(fromFile.getString("murmuration.node")).isEqualTo("file");
        assertThat(fromFile.getString("murmuration.data-dir")).isEqualTo("from-file");
        assertThat(fromFile.getBytes("murmuration.gateway-bytes-max")).isEqualTo(1 << 20);
        assertThat(fromProperty.getString("murmuration.node")).isEqualTo("property");
        assertThat(fromOption.getString("murmuration.node")).isEqualTo("option");
        assertThat(fromOption.getDuration("murmuration.ask-timeout")).hasSeconds(7);
        assertThat(fromFile.getDuration("murmuration.election-timeout")).hasMillis(500);
    }

    @Test
    void takesTheEnvironmentBeforeTheDefaults() {
        Config config = NodeConfig.load(Map.of(
                "MURMURATION_NODE", "n2",
                "MURMURATION_MEMBERS", "n1, n2",
                "MURMURATION_ADDRESSES", ADDRESSES,
                "MURMURATION_DATA_DIR", "somewhere//else"));

        assertThat(config.getString("murmuration.node")).isEqualTo("n2");
        assertThat(config.getStringList("murmuration.members")).containsExactly("n1", "n2");
        assertThat(config.getString("murmuration.data-dir")).isEqualTo("somewhere//else");
        assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(10_002);
    }

    @Test
    void takesTheZoneAndKnowsTheKeysOfSharding() {
        Config config = NodeConfig.load(
                Map.of("MURMURATION_ZONE", "west"),
                "--node",
                "n1",
                "--members",
                "n1",
                "--zone",
                "east",
                "-Dmurmuration.sharding.replace-after=1m",
                "-Dmurmuration.sharding.replace-afer=1m");

        assertThat(config.getString("murmuration.sharding.zone")).isEqualTo("east");
        assertThat(NodeConfig.unknownKeys(config)).containsExactly("murmuration.sharding.replace-afer");
    }

    @Test
    void warnsOfEachVariableThatTheApplicationFileOverrides() throws IOException {
        application("""
                murmuration { node = n1, members = [n1, n2], data-dir = from-file }
                murmuration.addresses { n1 = "127.0.0.1:10001", n2 = "127.0.0.1:10009" }
                """);

        List<String> warnings = warningsOf(Map.of(
                "MURMURATION_NODE", "n2",
                "MURMURATION_MEMBERS", "n2",
                "MURMURATION_ADDRESSES", ADDRESSES,
                "MURMURATION_DATA_DIR", "from-environment"));

        assertThat(warnings)
                .map(warning -> warning.substring(0, warning.indexOf(" (")))
                .containsExactlyInAnyOrder(
                        "MURMURATION_NODE sets murmuration.node to n2, but application.conf overrides it with n1",
                        "MURMURATION_MEMBERS sets murmuration.members to [n2], but application.conf overrides it with"
                                + " [n1, n2]",
                        "MURMURATION_ADDRESSES sets murmuration.addresses.n2 to 127.0.0.1:10002, but application.conf"
                                + " overrides it with 127.0.0.1:10009",
                        "MURMURATION_DATA_DIR sets murmuration.data-dir to from-environment, but application.conf"
                                + " overrides it with from-file");
    }

    @Test
    void doesNotWarnOfAVariableThatTakesEffectOrThatAnOptionOverrides() throws IOException {
        application("murmuration { node = n1, members = [n1, n2] }");

        List<String> warnings = warningsOf(
                Map.of("MURMURATION_NODE", "n9", "MURMURATION_MEMBERS", "n1, n2", "MURMURATION_DATA_DIR", "here"),
                "--node",
                "n2");

        assertThat(warnings).isEmpty();
    }

    @Test
    void resolvesSubstitutionsInVariablesAndOptions() {
        Config config = NodeConfig.load(
                Map.of("MURMURATION_NODE", "n1", "MURMURATION_MEMBERS", "[${murmuration.node}]"),
                "-Dpekko.cluster.roles=[${murmuration.node}]");

        assertThat(config.getStringList("murmuration.members")).containsExactly("n1");
        assertThat(config.getStringList("pekko.cluster.roles")).contains("n1");
    }

    @Test
    void namesTheReferenceFilesThatAreMissing() throws IOException {
        Files.writeString(folder.resolve("reference.conf"), "murmuration.bootstrap.storage = on\na = ${pekko.b}");
        ClassLoader original = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader shaded =
                new URLClassLoader(new URL[] {folder.toUri().toURL()}, null)) {
            Thread.currentThread().setContextClassLoader(shaded);

            assertThatThrownBy(NodeConfigTest::load)
                    .isInstanceOf(NodeStartException.class)
                    .hasMessageContaining("The reference.conf of murmuration-framework, pekko-actor, ")
                    .hasMessageContaining("AppendingTransformer");
        } finally {
            Thread.currentThread().setContextClassLoader(original);
        }
    }

    @Test
    void findsKeysThatHaveNoEffect() throws IOException {
        application("""
                murmuration { node = n1, members = [n1], datadir = misspelled, links.ports = 5 }
                murmuration.entities { storage = disk, memory = 1GiB, fold-dispatcher.throughput = 5 }
                murmuration { election-timeout = 1s, addresses { n1 = "127.0.0.1:10001" }, loops.throughput = 5 }
                """);
        System.setProperty("murmuration.asktimeout", "5s");

        Config config = NodeConfig.load(Map.of(), "-Dmurmuration.bootstrap.manage=off");

        assertThat(NodeConfig.unknownKeys(config))
                .contains("murmuration.datadir", "murmuration.links.ports", "murmuration.bootstrap.manage")
                .contains("murmuration.asktimeout", "murmuration.entities.memory")
                .doesNotContain("murmuration.entities.storage", "murmuration.entities.fold-dispatcher")
                .doesNotContain("murmuration.election-timeout", "murmuration.addresses", "murmuration.loops");
    }

    @Test
    void takesMembersAndAddressesAsOneSystemPropertyEach() {
        System.setProperty("murmuration.node", "n1");
        System.setProperty("murmuration.members", "n1,n2");
        System.setProperty("murmuration.addresses", ADDRESSES);

        Config config = NodeConfig.load(Map.of());

        assertThat(config.getStringList("murmuration.members")).containsExactly("n1", "n2");
        assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(10_001);
    }

    @Test
    void derivesPekkoSettingsFromTheNodeNameAndAddresses() {
        Config config = load("--addresses", ADDRESSES, "-Dpekko.cluster.roles=[web]");

        assertThat(config.getString("pekko.remote.artery.canonical.hostname")).isEqualTo("127.0.0.1");
        assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(10_001);
        assertThat(config.getStringList("pekko.cluster.roles")).containsExactly("web", "murmuration-node-n1");
        assertThat(config.getStringList("pekko.cluster.seed-nodes"))
                .containsExactly("pekko://murmuration@127.0.0.1:10001", "pekko://murmuration@127.0.0.1:10002");
        assertThat(config.getString("pekko.management.http.hostname")).isEqualTo("127.0.0.1");
    }

    @Test
    void takesAddressesOfIpv6InBrackets() {
        Config together = load("--addresses", "n1=[::1]:10001,n2=[::1]:10002");
        Config single = load("-Dmurmuration.addresses.n1=[::1]:10001", "-Dpekko.management.http.hostname=[::1]");

        for (Config config : List.of(together, single)) {
            assertThat(config.getString("pekko.remote.artery.canonical.hostname"))
                    .isEqualTo("[::1]");
            assertThat(config.getInt("pekko.remote.artery.canonical.port")).isEqualTo(10_001);
            assertThat(config.getString("pekko.management.http.hostname")).isEqualTo("[::1]");
        }
    }

    @Test
    void keepsPekkoSettingsThatTheApplicationSets() throws IOException {
        application("""
                pekko.cluster.seed-nodes = ["pekko://murmuration@127.0.0.1:9"]
                pekko.management.http.hostname = "127.0.0.9"
                pekko.cluster.seed-node-timeout = 9s
                """);

        Config config = load("--addresses", ADDRESSES);

        assertThat(config.getStringList("pekko.cluster.seed-nodes")).containsExactly("pekko://murmuration@127.0.0.1:9");
        assertThat(config.getString("pekko.management.http.hostname")).isEqualTo("127.0.0.9");
        assertThat(config.getDuration("pekko.cluster.seed-node-timeout")).hasSeconds(9);
    }

    @Test
    void overridesHarmfulPekkoDefaults() {
        Config config = load();
        Config artery = config.getConfig("pekko.remote.artery.advanced");

        assertThat(artery.getDuration("outbound-restart-backoff")).hasMillis(100);
        assertThat(artery.getInt("outbound-max-restarts")).isEqualTo(1_000_000);
        assertThat(artery.getInt("inbound-max-restarts")).isEqualTo(1_000_000);
        assertThat(artery.getInt("inbound-lanes")).isEqualTo(1);
        assertThat(config.getStringList("pekko.remote.artery.large-message-destinations"))
                .containsExactly("/system/murmuration/*/snapshots");
        assertThat(config.getDuration("pekko.remote.artery.bind.bind-timeout")).hasSeconds(25);
        assertThat(config.getString("pekko.cluster.downing-provider-class")).isEmpty();
        assertThat(config.getBoolean("pekko.fail-mixed-versions")).isTrue();
        assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nodes n1|The option \"--nodes\" is unknown; the options are --addresses, --advertise, --bind,"
                        + " --contact-points, --data-dir, --discovery, --discovery-service, --hold, --members, --node",
                "--node|The option --node needs a value.",
                "--node a/b|The node name \"a/b\" is invalid; use 1 to 64 letters",
                "--members n1,|The node name \"\" is invalid",
                "--members n1,n1|names a node twice: [n1, n1]",
                "--addresses n1|--addresses has \"n1\"; it must be name=host:port",
                "--addresses n1=host|The address of n1 is \"host\"; it must be host:port",
                "--addresses n1=::1:25520|The address of n1 is \"::1:25520\"; it must be host:port",
                "--addresses n1=host:65536|The address of n1 is \"host:65536\"; it must be host:port",
                "--addresses n1=bank_n1:25520|The address of n1 is \"bank_n1:25520\", which has an invalid host name",
                "--addresses n2=127.0.0.1:1|lists [n2], but not this node, \"n1\"; add its host:port",
                "--addresses n1=127.0.0.1:1,n2=127.0.0.1:1|n1 and n2 both have the address 127.0.0.1:1",
                "-Dmurmuration.bootstrap-mode=perhaps|murmuration.bootstrap-mode is \"perhaps\"; it must be when-empty",
                "-Dmurmuration.election-timeout=1ms|murmuration.election-timeout is 1 ms; it must be at least 50 ms",
                "-Dmurmuration.election-timeout=soon|murmuration.election-timeout",
                "-Dmurmuration.members=[n1|The configuration of this node cannot be used",
            })
    void refusesInvalidSettingsWithAOneLineMessage(String options, String sentence) {
        assertThatThrownBy(() -> load(options.split(" ", -1)))
                .isInstanceOf(NodeStartException.class)
                .hasMessageStartingWith("The configuration of this node cannot be used: ")
                .hasMessageContaining(sentence)
                .message()
                .doesNotContain("\n");
    }

    @Test
    void nodeWithoutStorageNeedsNoMemberList() {
        Config client = NodeConfig.load(
                Map.of(), "--node", "n1", "--addresses", ADDRESSES, "-Dmurmuration.bootstrap.storage=off");

        assertThat(GroupSettings.from(client).initialMembers()).containsExactly("n1");
        assertThat(client.getStringList("pekko.cluster.seed-nodes")).isEmpty();
        assertThatThrownBy(() -> NodeConfig.load(Map.of(), "--node", "n1"))
                .hasMessageContaining("murmuration.members is empty");
    }

    @Test
    void refusesANodeWithoutAName() {
        assertThatThrownBy(() -> NodeConfig.load(Map.of(), "--members", "n1"))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining("murmuration.node is empty; give this node a stable name");
    }

    private static Config load(String... options) {
        String[] all = new String[options.length + 4];
        System.arraycopy(new String[] {"--node", "n1", "--members", "n1,n2"}, 0, all, 0, 4);
        System.arraycopy(options, 0, all, 4, options.length);
        return NodeConfig.load(Map.of(), all);
    }

    private static List<String> warningsOf(Map<String, String> environment, String... options) {
        Logger logger = (Logger) LoggerFactory.getLogger(NodeConfig.class);
        ListAppender<ILoggingEvent> events = new ListAppender<>();
        events.start();
        logger.addAppender(events);
        try {
            NodeConfig.load(environment, options);
        } finally {
            logger.detachAppender(events);
        }
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private void application(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("application.conf"), text);
        System.setProperty("config.file", file.toString());
    }
}
