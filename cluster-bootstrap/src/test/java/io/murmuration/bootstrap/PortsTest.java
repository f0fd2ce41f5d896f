package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import org.junit.jupiter.api.Test;

/** The error for a port that cannot be bound states the remedy, also behind NAT. */
final class PortsTest {
    /** An address reserved for documentation (RFC 5737), which no machine has. */
    private static final String ELSEWHERE = "192.0.2.1";

    @Test
    void suggestsTheBindHostnameIfTheAdvertisedAddressIsNotLocal() {
        Config translated =
                NodeConfig.load("--node", "n1", "--members", "n1", "--addresses", "n1=" + ELSEWHERE + ":25520");
        Config bound = NodeConfig.load(
                "--node",
                "n1",
                "--members",
                "n1",
                "--addresses",
                "n1=" + ELSEWHERE + ":25520",
                "-Dpekko.remote.artery.bind.hostname=127.0.0.1",
                "-Dpekko.remote.artery.bind.port=0");

        assertThatThrownBy(() -> Ports.requireFree(translated, false))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("cannot listen on " + ELSEWHERE, "pekko.remote.artery.bind.hostname");
        Ports.requireFree(bound, false);
        assertThatThrownBy(() -> Ports.requireFree(bound, true))
                .isInstanceOf(NodeStartException.class)
                .hasMessageContainingAll("cannot listen on " + ELSEWHERE, "pekko.management.http.bind-hostname");
    }
}
