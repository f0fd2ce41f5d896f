package io.murmuration.actor.transport;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.AbstractActorWithTimers;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.Props;
import org.apache.pekko.io.Tcp;
import org.apache.pekko.io.TcpMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.jdk.javaapi.CollectionConverters;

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

    private record Tick() {}

    private final ActorSystem system = getContext().getSystem();
    private final ProbeSchedule schedule = new ProbeSchedule();
    private final Links links;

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
     * @return the props
     */
    public static Props props(Links links) {
        return Props.create(ArteryWatchdog.class, () -> new ArteryWatchdog(links))
                .withDispatcher("murmuration.loops");
    }

    @Override
    public void preStart() {
        getTimers().startTimerWithFixedDelay(Tick.class, new Tick(), TICK);
    }

    @Override
    public Receive createReceive() {
        return receiveBuilder()
                .match(Tick.class, tick -> onTick())
                .match(ActorIdentity.class, answer -> schedule.answered(String.valueOf(answer.correlationId())))
                .build();
    }

    private void onTick() {
        Set<String> inUse = links.usedArterySince(System.nanoTime() - IN_USE.toNanos());
        schedule.tick(inUse).forEach(this::reset);
        for (String address : inUse) {
            // Pekko answers whether or not the actor exists, so nodes of every version do.
            system.actorSelection("pekko://" + system.name() + "@" + address + "/system/murmuration/" + NAME)
                    .tell(new Identify(address), getSelf());
        }
    }

    private void reset(String address) {
        List<ActorRef> connections = descendants(Tcp.get(system).manager())
                .filter(actor -> streamsTo(actor, address))
                .map(ActorRef.class::cast)
                .toList();
        connections.forEach(connection -> connection.tell(TcpMessage.abort(), getSelf()));
        if (!connections.isEmpty()) {
            LOG.info(
                    "[{}] reconnects to {} (it does not answer through Artery)",
                    system.settings().config().getString("murmuration.node"),
                    address);
        }
    }

    private static Stream<ActorRefWithCell> descendants(ActorRef actor) {
        if (!(actor instanceof ActorRefWithCell parent)) {
            return Stream.empty();
        }
        Collection<ActorRef> children = CollectionConverters.asJavaCollection(parent.children());
        return Stream.concat(Stream.of(parent), children.stream().flatMap(ArteryWatchdog::descendants));
    }

    /**
     * Whether an actor holds a stream's connection to this address. Pekko has no API for Artery's connections, but
     * creates each such actor with its connect command. Streams use pull mode, and liveness connections do not.
     */
    private static boolean streamsTo(ActorRefWithCell actor, String address) {
        return CollectionConverters.asJava(actor.underlying().props().args()).stream()
                .anyMatch(argument -> argument instanceof Tcp.Connect connect
                        && connect.pullMode()
                        && address.equals(connect.remoteAddress().getHostString() + ":"
                                + connect.remoteAddress().getPort()));
    }
}
