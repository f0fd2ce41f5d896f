package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.apache.pekko.http.scaladsl.model.Uri;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrap;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing$;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;
import scala.jdk.javaapi.FutureConverters;

/** Three nodes, sorted by address, whose probes have found no cluster. */
final class RetryingJoinDeciderTest {
    private static final String SETTINGS = """
            pekko.actor.provider = cluster
            pekko.cluster.jmx.enabled = off
            pekko.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
            pekko.management.cluster.bootstrap.contact-point-discovery {
              discovery-method = config
              required-contact-point-nr = 2
              contact-with-all-contact-points = off
            }
            """;

    private final List<ActorSystem> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) {
            nodes.add(ActorSystem.create("formation", ConfigFactory.load(ConfigFactory.parseString(SETTINGS))));
        }
        nodes.sort(Comparator.comparing(RetryingJoinDeciderTest::address, Address.addressOrdering()));
        // A first handshake may take longer than a vote, and silence counts as consent.
        for (ActorSystem from : nodes) {
            for (ActorSystem to : nodes) {
                Installation.result(from.actorSelection(address(to) + "/system").resolveOne(Duration.ofSeconds(30)));
            }
        }
    }

    @AfterEach
    void stop() {
        nodes.forEach(ActorSystem::terminate);
        nodes.forEach(node -> Installation.result(node.getWhenTerminated()));
    }

    @Test
    void aLowerNodeThatStartsLateDoesNotFormASecondCluster() {
        List<RetryingJoinDecider> deciders =
                nodes.stream().map(RetryingJoinDeciderTest::decider).toList();

        assertThat(decide(deciders.get(1), nodes.subList(1, 3))).isEqualTo(JoinSelf$.MODULE$);
        assertThat(decide(deciders.get(0), nodes)).isEqualTo(KeepProbing$.MODULE$);
    }

    @Test
    void contactPointsWithoutAVoterDoNotPreventACluster() {
        assertThat(decide(decider(nodes.get(0)), nodes)).isEqualTo(JoinSelf$.MODULE$);
    }

    private static RetryingJoinDecider decider(ActorSystem node) {
        ClusterBootstrap.get(node).setSelfContactPoint(Uri.apply("http://127.0.0.1:1"));
        return new RetryingJoinDecider(
                node, new ClusterBootstrapSettings(node.settings().config(), node.log()));
    }

    private static JoinDecision decide(RetryingJoinDecider decider, List<ActorSystem> answering) {
        LocalDateTime now = LocalDateTime.of(2026, 1, 1, 0, 0);
        Set<SeedNodesObservation> seen = answering.stream()
                .map(node -> new SeedNodesObservation(now, target(node), address(node), asScala(Set.of())))
                .collect(Collectors.toSet());
        Set<ResolvedTarget> targets =
                seen.stream().map(SeedNodesObservation::contactPoint).collect(Collectors.toSet());
        return Installation.result(FutureConverters.asJava(
                decider.decide(new SeedNodesInformation(now, now.minusMinutes(1), asScala(targets), asScala(seen)))));
    }

    private static ResolvedTarget target(ActorSystem node) {
        return new ResolvedTarget("127.0.0.1", address(node).port(), Option.empty());
    }

    private static Address address(ActorSystem node) {
        return Cluster.get(node).selfAddress();
    }

    private static <T> scala.collection.immutable.Set<T> asScala(Set<T> values) {
        return CollectionConverters.asScala(values).toSet();
    }
}
