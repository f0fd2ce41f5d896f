package io.murmuration.bootstrap;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import io.murmuration.Murmuration;
import io.murmuration.actor.node.QuarantineStatus;
import io.murmuration.bootstrap.health.ReplicaSurvey;
import io.murmuration.sharding.ShardedService;
import io.murmuration.sharding.Sharding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes dead client nodes from the Pekko cluster, as {@link ClientRemovalPolicy} decides. While any member is
 * unreachable, the cluster removes no other member, so it cannot readmit a restarted node.
 *
 * <p>Every node runs this actor. On a client node, which has never hosted a replica or a sharded service and has either
 * a group client or no storage, it keeps a child actor as a marker. On all other nodes it probes each member for that
 * marker, and keeps a child for each client that answers. A node that does not hear a client looks for that child on
 * the others.
 */
final class ClientReaper extends AbstractActorWithTimers {
    /** Marks a node without storage, which may die before it has answered a probe. */
    static final String ROLE = "murmuration-client";

    static final String TIMEOUT = "murmuration.bootstrap.remove-unreachable-clients-after";

    private static final Logger LOG = LoggerFactory.getLogger(ClientReaper.class);
    private static final String NAME = "murmuration-clients";
    private static final String MARKER = "client-only";
    private static final String HEARS = "hears-";
    private static final String NODE_ROLE = "murmuration-node-";
    private static final Duration TICK = Duration.ofSeconds(1);

    private record Tick() {}

    /** The names of the nodes that this node's groups list. */
    private record Checked(Set<String> members) {}

    private final ActorSystem system = getContext().getSystem();
    private final Config config = system.settings().config();
    private final Cluster cluster = Cluster.get(system);
    /** Null if this node removes no clients. */
    private final @Nullable ClientRemovalPolicy policy;

    /** The children that stand for the clients which this node hears, by name. */
    private final Map<String, ActorRef> heard = new HashMap<>();

    private @Nullable ActorRef marker;
    private boolean hosts;
    private boolean checking;
    private Set<String> due = Set.of();

    private ClientReaper(Optional<Duration> timeout) {
        this.policy = timeout.map(after -> new ClientRemovalPolicy(after.dividedBy(TICK)))
                .orElse(null);
    }

    /**
     * Reads the timeout; empty if it is off, or if a downing provider decides instead.
     *
     * @throws IllegalArgumentException if it is too short to tell a dead client from a slow one
     */
    static Optional<Duration> timeout(Config config) {
        if (Set.of("off", "false").contains(config.getString(TIMEOUT))) {
            return Optional.empty();
        }
        Duration timeout = config.getDuration(TIMEOUT);
        if (timeout.compareTo(Duration.ofSeconds(5)) < 0) {
            throw new IllegalArgumentException(
                    TIMEOUT + " is " + config.getString(TIMEOUT) + "; set it to 5s or more, or to off.");
        }
        return config.getString("pekko.cluster.downing-provider-class").isEmpty()
                ? Optional.of(timeout)
                : Optional.empty();
    }

    /** Adds {@link #ROLE} to the configuration of a node without storage. */
    static Config withRole(Config config) {
        if (config.getBoolean("murmuration.bootstrap.storage")) {
            return config;
        }
        List<String> roles = new ArrayList<>(config.getStringList("pekko.cluster.roles"));
        roles.add(ROLE);
        return config.withValue("pekko.cluster.roles", ConfigValueFactory.fromIterable(roles));
    }

    static void start(ActorSystem system, Optional<Duration> timeout) {
        ExtendedActorSystem extended = (ExtendedActorSystem) system;
        if (system.settings().config().getString("pekko.actor.provider").matches("cluster|.*ClusterActorRefProvider")) {
            extended.systemActorOf(Props.create(ClientReaper.class, () -> new ClientReaper(timeout)), NAME);
        }
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
        getSelf().tell(new Tick(), getSelf());
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tick.class, tick -> onTick())
                .match(ActorIdentity.class, this::onAnswer)
                .match(Checked.class, this::onChecked)
                .build();
    }

    private void onTick() {
        if (cluster.isTerminated()) {
            return;
        }
        Murmuration murmuration = Murmuration.get(Adapter.toTyped(system));
        Collection<ShardedService> services =
                Sharding.get(Adapter.toTyped(system)).services();
        // A host of a sharded service has only clients before its first replica arrives, and after a drain.
        hosts = hosts
                || !murmuration.replicas().isEmpty()
                || services.stream().anyMatch(service -> service.admin().local().host());
        boolean begun = murmuration.hasGroups() || !services.isEmpty();
        if (!hosts && (begun || !config.getBoolean("murmuration.bootstrap.storage"))) {
            actAsClient();
            return;
        }
        if (marker != null) {
            getContext().stop(marker);
            marker = null;
        }
        if (policy != null) {
            probe(policy, murmuration);
        }
    }

    private void actAsClient() {
        showHeard(Set.of());
        if (marker == null) {
            marker = getContext().actorOf(Props.empty(), MARKER);
        }
        // A removed client is quarantined. Without /alive, only an exit tells its supervisor.
        if (!config.getBoolean("murmuration.bootstrap.management")
                && QuarantineStatus.get(system).restartReason().isPresent()) {
            var _ = CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.clusterDowningReason());
        }
    }

    private void probe(ClientRemovalPolicy removal, Murmuration murmuration) {
        List<Member> others = others();
        Set<Member> unreachable = cluster.state().getUnreachable();
        due = removal.tick(others.stream()
                .map(member ->
                        new ClientRemovalPolicy.Node(id(member), member.hasRole(ROLE), unreachable.contains(member)))
                .toList());
        for (Member member : others) {
            identify(member, MARKER, id(member));
        }
        compareClients(removal, others);
        if (!due.isEmpty() && !checking) {
            checking = true;
            checkMembers(murmuration);
        }
    }

    /** Shows which clients this node hears, and asks the other nodes about the rest. */
    private void compareClients(ClientRemovalPolicy removal, List<Member> others) {
        List<Member> servers =
                others.stream().filter(member -> !removal.isClient(id(member))).toList();
        Set<String> names = new HashSet<>();
        for (Member member : others) {
            String name = HEARS + member.uniqueAddress().longUid();
            if (removal.isClient(id(member)) && removal.hears(id(member))) {
                names.add(name);
            } else if (removal.isClient(id(member))) {
                servers.forEach(server -> identify(server, name, HEARS + id(member)));
            }
        }
        showHeard(names);
    }

    private void showHeard(Set<String> names) {
        for (String name : Set.copyOf(heard.keySet())) {
            if (!names.contains(name)) {
                getContext().stop(heard.remove(name));
            }
        }
        for (String name : names) {
            // A child that is still stopping keeps its name until the next tick.
            if (getContext().findChild(name).isEmpty()) {
                heard.put(name, getContext().actorOf(Props.empty(), name));
            }
        }
    }

    private void identify(Member member, String child, String correlationId) {
        system.actorSelection(member.address() + "/system/" + NAME + "/" + child)
                .tell(new Identify(correlationId), getSelf());
    }

    private void onAnswer(ActorIdentity answer) {
        String id = String.valueOf(answer.correlationId());
        boolean exists = answer.getActorRef().isPresent();
        if (policy != null && !id.startsWith(HEARS)) {
            policy.answered(id, exists);
        } else if (policy != null && exists) {
            policy.heardElsewhere(id.substring(HEARS.length()));
        }
    }

    /** Collects the members of this node's groups. A member looks like a client until it has started its replica. */
    private void checkMembers(Murmuration murmuration) {
        Set<String> members = ConcurrentHashMap.newKeySet();
        members.addAll(config.getStringList("murmuration.members"));
        List<CompletionStage<Void>> asked = murmuration.replicas().stream()
                .map(replica -> replica.status().thenAccept(status -> {
                    members.addAll(status.members());
                    members.addAll(status.learners());
                }))
                .toList();
        ActorRef me = getSelf();
        var _ = ReplicaSurvey.all(asked).whenComplete((all, failure) -> me.tell(new Checked(Set.copyOf(members)), me));
    }

    private void onChecked(Checked checked) {
        checking = false;
        for (Member member : others()) {
            boolean inGroup = checked.members().stream().anyMatch(name -> member.hasRole(NODE_ROLE + name));
            if (due.contains(id(member)) && inGroup) {
                Objects.requireNonNull(policy).isMember(id(member));
            } else if (due.contains(id(member))) {
                LOG.info(
                        "[{}] removing an unreachable client from the Pekko cluster (unreachable for longer than {})"
                                + " at={}",
                        config.getString("murmuration.node"),
                        TIMEOUT,
                        member.address());
                cluster.down(member.address());
            }
        }
    }

    private List<Member> others() {
        List<Member> others = new ArrayList<>();
        for (Member member : cluster.state().getMembers()) {
            boolean gone = member.status().equals(MemberStatus.down())
                    || member.status().equals(MemberStatus.exiting());
            if (!gone && !member.uniqueAddress().equals(cluster.selfUniqueAddress())) {
                others.add(member);
            }
        }
        return others;
    }

    private static String id(Member member) {
        return member.address() + "#" + member.uniqueAddress().longUid();
    }
}
