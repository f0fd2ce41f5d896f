package io.murmuration.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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
import org.apache.pekko.management.cluster.bootstrap.LowestAddressJoinDecider;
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
    /** With Pekko's own decider, because each test creates those that it needs. */
    private static final String OPTIONS = "--node n1 --members n1,n2,n3 --advertise 127.0.0.1:0 --contact-points"
            + " 127.0.0.1:1 -Dpekko.management.cluster.bootstrap.join-decider.class="
            + LowestAddressJoinDecider.class.getName();

    private final List<ActorSystem> nodes = new ArrayList<>();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) {
            nodes.add(ActorSystem.create("formation", NodeConfig.load(Map.of(), OPTIONS.split(" "))));
        }
        nodes.sort(Comparator.comparing(RetryingJoinDeciderTest::address, Address.addressOrdering()));
        // A first handshake may take longer than a vote.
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

    @Test
    void aNodeThatDoesNotAnswerInTimeGivesNoVote() {
        RetryingJoinDecider decider = decider(nodes.get(0));
        nodes.get(1).terminate();
        Installation.result(nodes.get(1).getWhenTerminated());

        assertThat(decide(decider, nodes.subList(0, 2))).isEqualTo(KeepProbing$.MODULE$);
    }

    @Test
    void afterGrowthTheMajorityIsThatOfTheListedNodes() {
        List<RetryingJoinDecider> deciders =
                nodes.stream().map(RetryingJoinDeciderTest::decider).toList();

        assertThat(decide(deciders.get(1), nodes.subList(1, 3), "127.0.0.2", "127.0.0.3", "127.0.0.4"))
                .isEqualTo(KeepProbing$.MODULE$);
        assertThat(decide(deciders.get(0), nodes, "127.0.0.2", "127.0.0.3")).isEqualTo(JoinSelf$.MODULE$);
    }

    @Test
    void aNodeThatIsListedTwiceCountsOnce() {
        RetryingJoinDecider decider = decider(nodes.get(0));
        nodes.subList(1, 3).forEach(FormationVoter::start);
        ActorSystem first = nodes.get(0);
        ActorSystem second = nodes.get(1);

        assertThat(decide(decider, List.of(first, second), "127.0.0.2", "fd00::1", "fd00::2", "fd00::3"))
                .isEqualTo(JoinSelf$.MODULE$);
        assertThat(decide(decider, List.of(first, second, first, second), "127.0.0.2"))
                .isEqualTo(JoinSelf$.MODULE$);
    }

    private static RetryingJoinDecider decider(ActorSystem node) {
        ClusterBootstrap.get(node).setSelfContactPoint(Uri.apply("http://127.0.0.1:1"));
        return new RetryingJoinDecider(
                node, new ClusterBootstrapSettings(node.settings().config(), node.log()));
    }

    /** The decider probes nothing itself, so the contact points are only names. */
    private static JoinDecision decide(RetryingJoinDecider decider, List<ActorSystem> answering, String... silent) {
        LocalDateTime now = LocalDateTime.of(2026, 1, 1, 0, 0);
        Set<SeedNodesObservation> seen = new HashSet<>();
        for (ActorSystem node : answering) {
            seen.add(new SeedNodesObservation(now, target("127.0.1." + seen.size()), address(node), asScala(Set.of())));
        }
        Set<ResolvedTarget> targets = Stream.concat(
                        seen.stream().map(SeedNodesObservation::contactPoint),
                        Stream.of(silent).map(RetryingJoinDeciderTest::target))
                .collect(Collectors.toSet());
        return Installation.result(FutureConverters.asJava(
                decider.decide(new SeedNodesInformation(now, now.minusMinutes(1), asScala(targets), asScala(seen)))));
    }

    private static ResolvedTarget target(String host) {
        return new ResolvedTarget(host, Option.empty(), Option.empty());
    }

    private static Address address(ActorSystem node) {
        return Cluster.get(node).selfAddress();
    }

    private static <T> scala.collection.immutable.Set<T> asScala(Set<T> values) {
        return CollectionConverters.asScala(values).toSet();
    }
}
