package io.murmuration.bootstrap.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.murmuration.bootstrap.management.ManagementServer;
import io.murmuration.bootstrap.tls.TestAuthority.Identity;
import io.murmuration.testkit.jvm.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import javax.net.ssl.SSLException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Cluster Bootstrap with TLS, in an application that creates its own ActorSystem. */
final class ContactPointTlsTest {
    private static final Duration LONG = Duration.ofSeconds(40);

    private final List<Integer> ports = FreePorts.take(2);
    private final List<ActorSystem<Void>> systems = new ArrayList<>();

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> assertThat(system.getWhenTerminated()).succeedsWithin(LONG));
    }

    @Test
    void probesPresentTheCurrentCertificateAndOtherRequestsDoNot(@TempDir Path directory) {
        TestAuthority authority = new TestAuthority("ca");
        ActorSystem<Void> first = start(0, authority.issue(directory, "n1"));
        ActorSystem<Void> second = start(1, new TestAuthority("other").issue(directory, "n2"));
        await().during(Duration.ofSeconds(2)).atMost(LONG).until(() -> members(first) + members(second) == 0);

        authority.issue(directory, "n2");

        await().atMost(LONG).until(() -> members(first) == 2 && members(second) == 2);
        // The same server, under a name that is not a contact point, is checked against the JVM's authorities.
        assertThat(get(first, "127.0.0.1")).succeedsWithin(LONG).isEqualTo(200);
        assertThat(get(first, "localhost"))
                .failsWithin(LONG)
                .withThrowableThat()
                .withCauseInstanceOf(SSLException.class);
    }

    private CompletionStage<Integer> get(ActorSystem<Void> from, String host) {
        return Http.get(from)
                .singleRequest(HttpRequest.GET("https://" + host + ":" + ports.get(1) + "/cluster/members"))
                .thenApply(response -> response.status().intValue());
    }

    private static int members(ActorSystem<Void> system) {
        return Cluster.get(system).state().members().size();
    }

    private ActorSystem<Void> start(int index, Identity identity) {
        Config config = ConfigFactory.parseString("""
                murmuration.tls.reload-interval = 100ms
                pekko.actor.provider = cluster
                pekko.cluster.jmx.enabled = off
                pekko.coordinated-shutdown.run-by-actor-system-terminate = off
                pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                pekko.http.host-connection-pool { max-connection-backoff = 1s, max-retries = 0 }
                pekko.management.http { hostname = 127.0.0.1, port = %d }
                pekko.management.cluster.bootstrap {
                  contact-point.filter-on-fallback-port = off
                  contact-point-discovery { service-name = nodes, stable-margin = 1s }
                }
                pekko.discovery.method = config
                pekko.discovery.config.services.nodes.endpoints = [
                  { host = 127.0.0.1, port = %d }, { host = 127.0.0.1, port = %d }
                ]
                """.formatted(ports.get(index), ports.get(0), ports.get(1)))
                .withFallback(TlsSettingsTest.config(identity));
        // sample embedded begins
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "shop", TlsSettings.configure(config));
        ManagementServer.start(system.classicSystem()).toCompletableFuture().join();
        // sample embedded ends
        systems.add(system);
        ClusterBootstrap.get(system).start();
        return system;
    }
}
