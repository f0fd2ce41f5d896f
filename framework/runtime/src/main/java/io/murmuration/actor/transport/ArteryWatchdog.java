package io.murmuration.actor.transport;

import com.typesafe.config.Config;
import io.murmuration.pekko.ArteryConnections;
import io.murmuration.persistence.pekko.PekkoAssumption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.io.TcpMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resets Artery's connections to a node that stops answering probes, so that Artery opens new ones. Artery itself waits
 * for the kernel, which after a partition retransmits with a backoff of up to two minutes, and gives up on a connection
 * that a firewall has forgotten only after about 15.
 */
public final class ArteryWatchdog extends AbstractActorWithTimers {
    /** The actor's name under {@code /system/murmuration}; not a valid group name. */
    public static final String NAME = "~watchdog";

    private static final Logger LOG = LoggerFactory.getLogger(ArteryWatchdog.class);
    private static final Duration TICK = Duration.ofSeconds(1);

    /** A node is probed for this long after the last message to it. */
    private static final Duration IN_USE = Duration.ofSeconds(10);

    /** Each outbound connection of Artery is an actor below Pekko's TCP manager, created with its connect command. */
    private static final PekkoAssumption FINDS_CONNECTIONS = new PekkoAssumption(
            "reset Artery's connections to a silent node",
            "After a partition, nodes may need up to 15 minutes to reconnect, unless one of them restarts.");

    /** A connection may close between a node's answer and the search for it, but not in this many ticks. */
    private static final int MISSES_MAX = 3;

    private record Tick() {}

    private final ActorSystem system = getContext().getSystem();
    private final ProbeSchedule schedule = new ProbeSchedule();
    private final Links links;
    private boolean foundConnection;
    private boolean searchedInThisTick;
    private int misses;

    private ArteryWatchdog(Links links) {
        this.links = links;
    }

    /** In untrusted mode Pekko drops the probes, so healthy connections would look hung. */
    public static boolean isEnabled(Config config) {
        return config.getBoolean("murmuration.reset-silent-connections")
                && !config.getBoolean("pekko.remote.artery.untrusted-mode");
    }

    /**
     * Returns the props of a node's only watchdog.
     *
     * @param links knows the nodes to which messages are sent through Artery
     */
    public static Props props(Links links) {
        return Props.create(ArteryWatchdog.class, () -> new ArteryWatchdog(links))
                .withDispatcher("murmuration.loops");
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
        var _ = connectionsTo(""); // Reports a LinkageError now, and not in the first partition.
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tick.class, tick -> onTick())
                .match(ActorIdentity.class, this::onAnswer)
                .build();
    }

    private void onAnswer(ActorIdentity answer) {
        String address = String.valueOf(answer.correlationId());
        schedule.answered(address);
        // Only a remote reference proves a connection: dead letters also answer a probe.
        boolean remote = answer.getActorRef()
                .filter(ref -> ref.path().address().hasGlobalScope())
                .isPresent();
        if (remote && !foundConnection && !searchedInThisTick) {
            searchedInThisTick = true;
            foundConnection = !connectionsTo(address).isEmpty();
            if (!foundConnection && ++misses == MISSES_MAX) {
                FINDS_CONNECTIONS.fail(address + " answers, but no connection to it is found");
            }
        }
    }

    private List<ActorRef> connectionsTo(String address) {
        return FINDS_CONNECTIONS.attempt(() -> ArteryConnections.to(system, address), List::of);
    }

    private void onTick() {
        if (!FINDS_CONNECTIONS.holds()) {
            getContext().stop(getSelf());
            return;
        }
        searchedInThisTick = false;
        Set<String> inUse = links.usedArterySince(System.nanoTime() - IN_USE.toNanos());
        schedule.tick(inUse).forEach(this::reset);
        for (String address : inUse) {
            // Pekko answers whether or not the actor exists, so nodes of every version do.
            system.actorSelection("pekko://" + system.name() + "@" + address + "/system/murmuration/" + NAME)
                    .tell(new Identify(address), getSelf());
        }
    }

    private void reset(String address) {
        List<ActorRef> connections = connectionsTo(address);
        connections.forEach(connection -> connection.tell(TcpMessage.abort(), getSelf()));
        if (!connections.isEmpty()) {
            LOG.info(
                    "[{}] reconnects to {} (it does not answer through Artery)",
                    system.settings().config().getString("murmuration.node"),
                    address);
        }
    }
}
