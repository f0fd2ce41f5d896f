package io.murmuration.actor.node;

import io.murmuration.Murmuration;
import io.murmuration.Status;
import io.murmuration.pekko.PekkoInternals;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.remote.UniqueAddress;
import org.apache.pekko.remote.artery.QuarantinedEvent;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs {@link QuarantinePolicy}: feeds it Artery's events, sends its probes and reports, and publishes its verdict in
 * {@link QuarantineStatus}. It is idle while no quarantine is known. It sends by actor selection, the only kind of
 * message that Artery sends to a quarantined address and that can therefore reach a restarted process there.
 */
final class QuarantineMonitor extends AbstractActorWithTimers {
    private static final Logger LOG = LoggerFactory.getLogger(QuarantineMonitor.class);
    private static final String NAME = "quarantine";
    private static final Duration TICK = Duration.ofSeconds(1);

    /** Asking every replica for its status is too costly for each tick. */
    private static final int GROUPS_EACH_TICKS = 15;

    /** The provider of an ActorSystem with remoting is a {@code RemoteActorRefProvider}, which can quarantine. */
    private static final PekkoAssumption QUARANTINES = new PekkoAssumption(
            "quarantine a node in return",
            "While a quarantined node awaits its restart, Artery may flood its log and delay its health checks.");

    private record Tick() {}

    private record Statuses(List<Status> all) {}

    private record Connection(String peer, LivenessConnection.Event event) {}

    private final Function<String, Optional<String>> whereIs;
    private final ActorSystem system = getContext().getSystem();
    private final String self =
            hostAndPort(((ExtendedActorSystem) system).provider().getDefaultAddress());
    private final QuarantinePolicy policy = new QuarantinePolicy(self);
    private final QuarantineStatus status = QuarantineStatus.get(system);
    /** The watched nodes of each group. A client knows nothing else about the members. */
    private final Map<String, List<String>> watchedNodes = new HashMap<>();

    private final Map<String, ActorRef> connections = new HashMap<>();
    private List<Status> replicas = List.of();
    private long askGroupsAt;
    private BiConsumer<UniqueAddress, String> quarantiner = (peer, reason) -> {};

    private QuarantineMonitor(Function<String, Optional<String>> whereIs) {
        this.whereIs = whereIs;
    }

    /**
     * Starts the node's monitor, which must be sent every {@link LivenessActor.Near}.
     *
     * @param whereIs the {@code host:port} of a node, if it is known
     */
    static ActorRef spawn(
            org.apache.pekko.actor.typed.javadsl.ActorContext<?> parent, Function<String, Optional<String>> whereIs) {
        return Adapter.actorOf(
                parent, Props.create(QuarantineMonitor.class, () -> new QuarantineMonitor(whereIs)), NAME);
    }

    @Override
    public void preStart() {
        system.getEventStream().subscribe(getSelf(), QuarantinedEvent.class);
        system.getEventStream().subscribe(getSelf(), ThisActorSystemQuarantinedEvent.class);
        ExtendedActorSystem extended = (ExtendedActorSystem) system;
        if (extended.provider().getDefaultAddress().hasGlobalScope()) {
            quarantiner = QUARANTINES.attempt(() -> PekkoInternals.quarantiner(extended.provider()), () -> quarantiner);
        }
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(LivenessActor.Near.class, this::onNear)
                .match(QuarantinedEvent.class, event -> {
                    policy.quarantined(hostAndPort(event.uniqueAddress().address()));
                    keepTicking();
                })
                .match(ThisActorSystemQuarantinedEvent.class, event -> onRejected(event.remoteAddress()))
                .match(
                        String.class,
                        text -> QuarantinePolicy.Report.decode(text).ifPresent(this::onReport))
                .match(ActorIdentity.class, this::onAnswer)
                .match(Connection.class, this::onConnection)
                .match(Statuses.class, statuses -> replicas = statuses.all())
                .match(Tick.class, tick -> onTick())
                .build();
    }

    private void onNear(LivenessActor.Near group) {
        if (group.nodes().isEmpty()) {
            watchedNodes.remove(group.group());
        } else {
            watchedNodes.put(group.group(), group.nodes());
        }
    }

    private void onRejected(UniqueAddress by) {
        String peer = hostAndPort(by.address());
        policy.rejectedBy(peer);
        if (policy.quarantinesInReturn(peer)) {
            quarantiner.accept(by, "It has quarantined this node");
        }
        keepTicking();
    }

    private void onReport(QuarantinePolicy.Report report) {
        if (report.to().equals(self)) {
            policy.reported(report);
            keepTicking();
        } else {
            send(report.to(), report.encode());
        }
    }

    private void onAnswer(ActorIdentity answer) {
        String[] probe = String.valueOf(answer.correlationId()).split(" ", -1);
        policy.answered(probe[0], Long.parseLong(probe[1]));
    }

    private void onConnection(Connection connection) {
        boolean open = connection.event() == LivenessConnection.Event.OPENED;
        policy.listens(connection.peer(), open);
        if (!open) {
            connections.remove(connection.peer());
        }
    }

    private void keepTicking() {
        if (!getTimers().isTimerActive(Tick.class)) {
            getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
            askGroups();
        }
    }

    private void onTick() {
        if (policy.now() >= askGroupsAt) {
            askGroups();
        }
        policy.groupsAre(groups());
        policy.tick();
        publish(policy.reason());
        // A probe is answered whether or not the actor exists, so nodes of every version answer it.
        policy.probes().forEach(peer -> send(peer, new Identify(peer + " " + policy.now())));
        for (QuarantinePolicy.Report report : policy.reports()) {
            send(report.to(), report.encode());
            policy.relays().forEach(relay -> send(relay, report.encode()));
        }
        watchPorts(policy.cutVoters());
        if (policy.isIdle()) {
            getTimers().cancel(Tick.class);
        }
    }

    private void publish(@Nullable String reason) {
        if (reason != null && status.restartReason().isEmpty()) {
            LOG.error("[{}] {}", node(), reason);
        } else if (reason == null && status.restartReason().isPresent()) {
            LOG.info(
                    "[{}] this node no longer needs a restart (the quarantine ended, or the peer must restart)",
                    node());
        }
        status.set(reason);
    }

    private void watchPorts(Set<String> peers) {
        ActorRef me = getSelf();
        for (String peer : peers) {
            connections.computeIfAbsent(
                    peer,
                    key -> getContext()
                            .actorOf(LivenessConnection.props(
                                    peer, TICK, event -> me.tell(new Connection(peer, event), ActorRef.noSender()))));
        }
        connections.forEach((peer, connection) -> {
            if (!peers.contains(peer)) {
                connection.tell(LivenessConnection.END, me);
            }
        });
    }

    private void askGroups() {
        askGroupsAt = policy.now() + GROUPS_EACH_TICKS;
        List<CompletableFuture<Status>> asked = Murmuration.get(Adapter.toTyped(system)).replicas().stream()
                .map(replica -> replica.status().toCompletableFuture())
                .toList();
        ActorRef me = getSelf();
        var _ = CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .whenComplete((all, failure) -> {
                    List<Status> known = asked.stream()
                            .filter(one -> !one.isCompletedExceptionally())
                            .map(CompletableFuture::join)
                            .toList();
                    me.tell(new Statuses(known), ActorRef.noSender());
                });
    }

    /** A node that knows no members yet depends on the initial ones. */
    private Set<QuarantinePolicy.Voters> groups() {
        Map<String, List<String>> members = new HashMap<>(watchedNodes);
        replicas.stream()
                .filter(replica -> !replica.members().isEmpty())
                .forEach(replica -> members.put(replica.group(), replica.members()));
        Collection<List<String>> groups = members.isEmpty()
                ? List.of(system.settings().config().getStringList("murmuration.members"))
                : members.values();
        String node = node();
        return groups.stream()
                .distinct()
                .map(names -> new QuarantinePolicy.Voters(
                        names.stream()
                                .filter(name -> !name.equals(node))
                                .flatMap(name -> whereIs.apply(name).stream())
                                .collect(Collectors.toSet()),
                        names.contains(node)))
                .collect(Collectors.toSet());
    }

    private String node() {
        return system.settings().config().getString("murmuration.node");
    }

    private void send(String peer, Object message) {
        system.actorSelection("pekko://" + system.name() + "@" + peer
                        + getSelf().path().toStringWithoutAddress())
                .tell(message, getSelf());
    }

    private static String hostAndPort(Address address) {
        return address.getHost().orElse("") + ":" + address.getPort().orElse(0);
    }
}
