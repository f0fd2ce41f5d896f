package io.murmuration.bootstrap;

import io.murmuration.persistence.pekko.PekkoAssumption;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.discovery.ServiceDiscovery.ResolvedTarget;
import org.apache.pekko.event.LogSource;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.MarkerLoggingAdapter;
import org.apache.pekko.management.cluster.bootstrap.ClusterBootstrapSettings;
import org.apache.pekko.management.cluster.bootstrap.JoinDecision;
import org.apache.pekko.management.cluster.bootstrap.JoinOtherSeedNodes;
import org.apache.pekko.management.cluster.bootstrap.JoinSelf$;
import org.apache.pekko.management.cluster.bootstrap.KeepProbing$;
import org.apache.pekko.management.cluster.bootstrap.LowestAddressJoinDecider;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesInformation;
import org.apache.pekko.management.cluster.bootstrap.SeedNodesObservation;
import scala.Option;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * Pekko's default join decider with three changes.
 *
 * <ul>
 *   <li>It keeps probing until the node has been admitted. Cluster Bootstrap otherwise ends with the first seed nodes
 *       that it sees, and the node stays outside for good if those stop before they admit it.
 *   <li>It compares contact points by the Artery address that they report. A node therefore recognizes itself under any
 *       host name, and behind a port mapping.
 *   <li>If it need not wait for all contact points, it forms a cluster only with the votes of the required number.
 *       Unless the application has set that number, it is at least a majority of the nodes that discovery lists.
 * </ul>
 */
public final class RetryingJoinDecider extends LowestAddressJoinDecider {
    /** Pekko Management's decider has the two internal methods by which this class recognizes its own node. */
    private static final PekkoAssumption OVERRIDES = new PekkoAssumption(
            "recognize this node among the contact points",
            "A new cluster forms only if discovery returns the host name and port of the management server, unless"
                    + " Pekko Management has the version that Murmuration depends on.");

    private final ActorSystem system;
    private final ClusterBootstrapSettings settings;
    private final MarkerLoggingAdapter pekkoLog;
    /** The seed nodes that Pekko Cluster is trying. Only Cluster Bootstrap's coordinator actor calls this class. */
    private Set<Address> trying = Set.of();

    /**
     * Creates the decider. Called by Pekko Cluster Bootstrap.
     *
     * @param system the node's ActorSystem
     * @param settings Cluster Bootstrap's settings
     */
    public RetryingJoinDecider(ActorSystem system, ClusterBootstrapSettings settings) {
        super(system, settings);
        this.system = system;
        this.settings = settings;
        this.pekkoLog = Logging.withMarker(system, LowestAddressJoinDecider.class.getName(), LogSource.fromString());
        OVERRIDES.check(() -> Arrays.stream(LowestAddressJoinDecider.class.getMethods())
                .map(Method::getName)
                .toList()
                .containsAll(List.of("lowestAddressContactPoint", "hostMatches")));
        FormationVoter.start(system);
    }

    /** Keeps Pekko's progress messages, one each second, under Pekko's logger name. */
    @Override
    public MarkerLoggingAdapter log() {
        return pekkoLog;
    }

    @Override
    public Future<JoinDecision> decide(SeedNodesInformation info) {
        Cluster cluster = Cluster.get(system);
        if (cluster.state().members().nonEmpty()) {
            // Ends Cluster Bootstrap. A member ignores the request to join.
            return new JoinOtherSeedNodes(Set.of(cluster.selfAddress())).asCompletedFuture();
        }
        if (!info.hasSeedNodes()) {
            return super.decide(info).flatMap(decision -> confirm(decision, info), system.dispatcher());
        }
        Set<Address> seeds = new HashSet<>(info.getAllSeedNodes());
        seeds.remove(cluster.selfAddress()); // This node's previous process.
        if (!seeds.isEmpty() && !seeds.equals(trying)) {
            trying = seeds;
            cluster.joinSeedNodes(List.copyOf(seeds));
        }
        return KeepProbing$.MODULE$.asCompletedFuture();
    }

    private Future<JoinDecision> confirm(JoinDecision decision, SeedNodesInformation info) {
        if (!(decision instanceof JoinSelf$) || isConfirmedCommunicationWithAllContactPointsRequired(info)) {
            return decision.asCompletedFuture();
        }
        List<Address> voters = info.getSeedNodesObservations().stream()
                .map(SeedNodesObservation::sourceAddress)
                .distinct()
                .toList();
        int required = requiredVotes(info, voters.size());
        if (voters.size() < required) {
            pekkoLog.info(
                    "Not forming a cluster: {} nodes answer, and a majority of those that discovery lists is {}.",
                    voters.size(),
                    required);
            return KeepProbing$.MODULE$.asCompletedFuture();
        }
        return FutureConverters.asScala(FormationVoter.countVotes(system, voters)
                .thenApply(votes -> votes >= required ? decision : KeepProbing$.MODULE$));
    }

    /** The configured number counts only the initial members, which after growth may be a minority. */
    private int requiredVotes(SeedNodesInformation info, int answering) {
        int configured = settings.getContactPointDiscoveryRequiredContactPointsNr();
        if (!DiscoveryConfig.requiresMajority(system.settings().config())) {
            return configured;
        }
        // One node may be listed several times: with IPv4 and IPv6, or under names that all answer.
        List<ResolvedTarget> targets = info.getContactPoints().stream()
                .map(target -> new ResolvedTarget(target.host(), target.port(), Option.empty()))
                .distinct()
                .toList();
        int ipv4 = countHosts(targets, "[0-9.]+");
        int ipv6 = countHosts(targets, ".*:.*");
        int silent =
                info.getContactPoints().size() - info.getSeedNodesObservations().size();
        int nodes = Math.min(targets.size() - Math.min(ipv4, ipv6), answering + silent);
        return Math.max(configured, nodes / 2 + 1);
    }

    private static int countHosts(List<ResolvedTarget> targets, String pattern) {
        return (int) targets.stream()
                .filter(target -> target.host().matches(pattern))
                .count();
    }

    /** Returns the lowest contact point only if it is this node, and without a port, so that it matches. */
    @Override
    public Option<ResolvedTarget> lowestAddressContactPoint(SeedNodesInformation info) {
        return Option.apply(info.getSeedNodesObservations().stream()
                .min(Comparator.comparing(SeedNodesObservation::sourceAddress, Address.addressOrdering()))
                .filter(lowest ->
                        lowest.sourceAddress().equals(Cluster.get(system).selfAddress()))
                .map(own -> new ResolvedTarget(own.contactPoint().host(), Option.empty(), Option.empty()))
                .orElse(null));
    }

    @Override
    public boolean hostMatches(String host, ResolvedTarget target) {
        return true;
    }
}
