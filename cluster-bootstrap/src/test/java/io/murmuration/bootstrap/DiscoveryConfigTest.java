package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import java.util.Map;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiscoveryConfigTest {
    private static final String BOOTSTRAP = "pekko.management.cluster.bootstrap.";
    private static final String LOOKUP = BOOTSTRAP + "contact-point-discovery.";
    private static final String ADDRESSES = "--addresses n1=127.0.0.1:1,n2=127.0.0.1:2";
    private static final String SEEDS = "-Dpekko.cluster.seed-nodes=[\"pekko://murmuration@127.0.0.1:1\"]";
    private static final String FOR_BOOTSTRAP = "-D" + LOOKUP + "discovery-method=pekko-dns";
    private static final String GENERAL = "-Dpekko.discovery.method=pekko-dns";

    private static Config load(String options) {
        return NodeConfig.load(Map.of(), ("--node n1 --members n1,n2,n3 " + options).split(" +", 0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "static|--data-dir data",
                "static|" + ADDRESSES,
                "static|" + GENERAL + " " + ADDRESSES,
                "static|" + GENERAL + " " + SEEDS,
                "static|" + GENERAL + " --discovery static",
                "static|" + GENERAL + " -Dmurmuration.bootstrap.management=off",
                "static|" + FOR_BOOTSTRAP + " " + SEEDS,
                "pekko-dns|" + GENERAL,
                "pekko-dns|" + FOR_BOOTSTRAP,
                "pekko-dns|" + FOR_BOOTSTRAP + " " + ADDRESSES,
                "pekko-dns|--discovery dns --discovery-service tally.test",
                "pekko-dns|--discovery dns -D" + LOOKUP + "service-name=tally.test",
                "config|--contact-points a,b " + GENERAL,
                "config|--discovery config -Dpekko.discovery.config.services.murmuration.endpoints=[{host=a}]",
                "kubernetes-api|--discovery kubernetes-api",
            })
    void selectsTheMethod(String method, String options) {
        Config config = load(options);

        assertThat(config.getString(DiscoveryConfig.METHOD)).isEqualTo(method);
        assertThat(DiscoveryConfig.isEnabled(config)).isEqualTo(!method.equals("static"));
        if (DiscoveryConfig.isEnabled(config)) {
            assertThat(config.getString(LOOKUP + "discovery-method")).isEqualTo(method);
            assertThat(config.getList("pekko.cluster.seed-nodes")).isEmpty();
        }
    }

    @Test
    void leavesAServiceWithStaticAddressesAsItIs() {
        Config config = load(GENERAL + " " + ADDRESSES);

        assertThat(config.getList("pekko.cluster.seed-nodes")).hasSize(2);
        assertThat(config.getString(BOOTSTRAP + "join-decider.class")).endsWith(".LowestAddressJoinDecider");
        assertThat(config.getString("pekko.http.host-connection-pool.max-connection-backoff"))
                .isEqualTo("2 min");
    }

    @Test
    void letsAMajorityOfTheMembersFormTheClusterButNeverAClient() {
        String listed = "--contact-points n1.test";
        String required = LOOKUP + "required-contact-point-nr";

        assertThat(load(listed).getInt(required)).isEqualTo(2);
        assertThat(load(listed + " --members n1").getInt(required)).isEqualTo(1);
        assertThat(load(listed + " --members n1,n2,n3,n4").getInt(required)).isEqualTo(3);
        assertThat(load(listed + " -D" + required + "=3").getInt(required)).isEqualTo(3);
        assertThat(DiscoveryConfig.requiresMajority(load(listed))).isTrue();
        assertThat(DiscoveryConfig.requiresMajority(load(listed + " -D" + required + "=2")))
                .isFalse();
        assertThat(DiscoveryConfig.requiresMajority(load(FOR_BOOTSTRAP))).isFalse();
        assertThat(load(listed).getBoolean(BOOTSTRAP + "new-cluster-enabled")).isTrue();
        assertThat(load(listed + " -Dmurmuration.bootstrap.storage=off").getBoolean(BOOTSTRAP + "new-cluster-enabled"))
                .isFalse();
    }

    @Test
    void keepsPekkosRulesForAServiceThatConfiguresClusterBootstrapItself() {
        Config config = load(FOR_BOOTSTRAP
                + " --members n1 -Dmurmuration.bootstrap.storage=off -Dpekko.remote.artery.bind.hostname=0.0.0.0");

        assertThat(config.getInt(LOOKUP + "required-contact-point-nr")).isEqualTo(2);
        assertThat(config.getBoolean(LOOKUP + "contact-with-all-contact-points"))
                .isTrue();
        assertThat(config.getBoolean(BOOTSTRAP + "new-cluster-enabled")).isTrue();
        assertThat(config.getString("pekko.management.http.bind-hostname")).isEmpty();
    }

    @Test
    void configuresAContainerFromTheEnvironmentAlone() {
        Config config = NodeConfig.load(Map.of(
                "MURMURATION_NODE", "n1",
                "MURMURATION_MEMBERS", "n1,n2,n3",
                "MURMURATION_DISCOVERY", "dns",
                "MURMURATION_DISCOVERY_SERVICE", "_management._tcp.tally.test",
                "MURMURATION_CONTACT_POINTS", "",
                "MURMURATION_ADVERTISE", "n1.tally.test:25520",
                "MURMURATION_BIND", "0.0.0.0:2552",
                "MURMURATION_BOOTSTRAP", "true",
                // Kubernetes defines this for a Service named murmuration.
                "MURMURATION_PORT", "tcp://10.0.0.1:7626"));

        assertThat(config.getString(LOOKUP + "effective-name")).isEqualTo("tally.test");
        assertThat(config.getString(LOOKUP + "port-name")).isEqualTo("management");
        assertThat(config.getObject("pekko.remote.artery.canonical").unwrapped())
                .isEqualTo(Map.of("hostname", "n1.tally.test", "port", 25_520));
        assertThat(config.getObject("pekko.remote.artery.bind").unwrapped())
                .containsAllEntriesOf(Map.of("hostname", "0.0.0.0", "port", 2_552));
        assertThat(config.getString("pekko.management.http.hostname")).isEqualTo("n1.tally.test");
        assertThat(config.getString("pekko.management.http.bind-hostname")).isEqualTo("0.0.0.0");
        assertThat(config.getString("murmuration.bootstrap-mode")).isEqualTo("once");
        assertThat(NodeConfig.unknownKeys(config)).isEmpty();
    }

    @Test
    void takesContactPointsWithAndWithoutPorts() {
        Config config = load("--contact-points [::1]:7001,n2.test,10.0.0.3:7003");

        String service = config.getString(LOOKUP + "effective-name");
        assertThat(config.getList("pekko.discovery.config.services." + service + ".endpoints")
                        .unwrapped())
                .containsExactly(
                        Map.of("host", "[::1]", "port", 7_001),
                        Map.of("host", "n2.test"),
                        Map.of("host", "10.0.0.3", "port", 7_003));
    }

    @Test
    void keepsClusterBootstrapFromOpeningTheManagementPortItself() {
        Config config =
                load(GENERAL + " -Dpekko.extensions=[" + ClusterBootstrap.class.getName() + ",com.example.Own]");

        assertThat(config.getStringList("pekko.extensions")).containsExactly("com.example.Own");
    }

    @Test
    void needsPekkoDiscoveryOnlyForDiscovery() {
        Config excluded = load("--data-dir data").withoutPath("pekko.discovery");

        assertThat(new DiscoveryConfig(selecting("auto", excluded)).enabled()).isFalse();
        assertThatThrownBy(() -> new DiscoveryConfig(selecting("dns", excluded)))
                .hasMessageContaining("pekko-discovery is not on the class path");
    }

    private static Config selecting(String method, Config config) {
        return config.withValue(DiscoveryConfig.METHOD, ConfigValueFactory.fromAnyRef(method));
    }

    @Test
    void reportsAMisspelledDiscoveryKey() {
        assertThat(NodeConfig.unknownKeys(load("-Dmurmuration.bootstrap.discovery.metod=dns")))
                .containsExactly("murmuration.bootstrap.discovery.metod");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--discovery consul|is \"consul\"; set murmuration.bootstrap.discovery.method (--discovery) to static,",
                "--discovery dns:a|is \"dns:a\"; set",
                "--discovery dns|there is no name to look up",
                "--discovery config|there are no contact points",
                "--discovery-service a|no discovery method is selected",
                "--discovery dns --contact-points a|does not use murmuration.bootstrap.discovery.contact-points",
                "--contact-points a -Dmurmuration.bootstrap.management=off|management is off; turn it on",
                "--contact-points a " + SEEDS + "|remove the seed nodes",
                "--contact-points a,|has \"\"; it must be host or host:port",
                "--contact-points http://a:1|has \"http://a:1\"; it must be host or host:port",
                "--contact-points n1=a:1|has \"n1=a:1\"",
                "--advertise a:65536|has \"a:65536\"",
                "--advertise a_b|has \"a_b\"",
                "--bind ::1|has \"::1\"",
                "--advertise 0.0.0.0:1|put the wildcard in murmuration.bootstrap.bind",
                "--advertise 127.0.0.1:9 " + ADDRESSES + "|lists this node at \"127.0.0.1:1\"; remove one of them",
            })
    void refusesWithTheRemedy(String options, String message) {
        assertThatThrownBy(() -> load(options))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContaining(message);
    }

    @Test
    void refusesABootstrapVariableThatIsNeitherTrueNorFalse() {
        assertThatThrownBy(() -> NodeConfig.load(Map.of("MURMURATION_BOOTSTRAP", "1"), "--node", "n1"))
                .hasMessageContaining("MURMURATION_BOOTSTRAP is \"1\"; it must be true or false.");
    }
}
