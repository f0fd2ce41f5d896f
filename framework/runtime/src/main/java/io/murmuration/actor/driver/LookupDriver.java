package io.murmuration.actor.driver;

import io.murmuration.ReplicaRole;
import io.murmuration.actor.GatewayMessage;
import io.murmuration.actor.GroupMessage;
import io.murmuration.actor.Wire;
import io.murmuration.core.client.ContactLookup;
import io.murmuration.core.client.Lookup;
import io.murmuration.core.model.FoundingRpc;
import io.murmuration.core.model.Peer;
import io.murmuration.core.model.time.Deadline;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds a group for a gateway that has no replica to tell it the id and the members. A client with contacts looks only
 * while it is in use. Not thread-safe.
 */
public final class LookupDriver {
    /** This node repeats its address after this many ticks of T/2, because a restarted member has forgotten it. */
    private static final int ANNOUNCE_EVERY_TICKS = 4;

    /** The actor or simulated node that owns the gateway. Its timer sends {@link GroupMessage.Tick}. */
    public interface Host extends DriverHost {
        /** The nodes whose addresses are known. */
        Collection<String> nodes();

        void toGateway(GatewayMessage message);

        /** Logs a sentence unless it was logged before. */
        void logOnce(@Nullable String sentence, boolean warning);

        /** Tells these nodes this node's address, to which they reply. */
        default void announceAddress(Collection<String> nodes) {}

        /** Receives the members before any request is sent to them. */
        default void found(List<String> members) {}
    }

    private final String group;
    private final String node;
    private final long tickNanos;
    private final Host host;
    private final @Nullable Supplier<Collection<String>> contacts;

    /** Null without contacts. */
    private final @Nullable ContactLookup directed;

    private final Lookup lookup;
    private boolean idle;
    private long usedUntil;
    private int ticksSinceAnnouncement;
    private @Nullable String obstacle;

    /** @param contacts supplies the nodes to ask first, or null if the application has named none */
    public LookupDriver(
            String group,
            String node,
            Duration electionTimeout,
            @Nullable Supplier<Collection<String>> contacts,
            Host host) {
        this.group = group;
        this.node = node;
        this.tickNanos = electionTimeout.toNanos() / 2;
        this.host = host;
        this.contacts = contacts;
        this.directed = contacts == null ? null : new ContactLookup(group, node, electionTimeout);
        this.lookup = directed == null ? new Lookup(group, node, electionTimeout) : directed.result();
        this.usedUntil = host.nanos();
    }

    /** Starts a client's search. Called once, before any message. */
    public void start() {
        host.toGateway(new GatewayMessage.ReplicaDown(ReplicaRole.CLIENT, "This client is looking for the group."));
        probeAndWait();
    }

    /** Handles a {@link Wire}, a {@link GroupMessage.Tick} or a {@link GroupMessage.InUse}. */
    public void receive(GroupMessage message) {
        if (message instanceof Wire wire) {
            heard(wire);
        } else if (message instanceof GroupMessage.Tick) {
            tick();
        } else if (message instanceof GroupMessage.InUse use) {
            inUse(use);
        } else {
            throw new IllegalArgumentException("A client cannot handle " + message + ".");
        }
    }

    private void inUse(GroupMessage.InUse use) {
        usedUntil = use.until();
        if (directed != null && idle) {
            idle = false;
            directed.resume(host.nanos());
            probeAndWait();
        } else if (directed != null && use.misrouted()) {
            directed.doubt();
            probe();
        }
    }

    private void tick() {
        reportObstacle();
        idle = directed != null && Deadline.due(usedUntil, host.nanos());
        if (!idle) {
            probeAndWait();
        }
    }

    private void probeAndWait() {
        host.startTimer(Deadline.after(host.nanos(), tickNanos));
        probe();
    }

    /** Sends the probes that are due. A host that has a timer of its own calls it every T/2, and never starts this. */
    void probe() {
        List<String> next = directed == null
                ? lookup.tick(host.nodes(), host.nanos())
                : directed.tick(Objects.requireNonNull(contacts).get(), host::nodes, host.nanos());
        if (!next.isEmpty() || ++ticksSinceAnnouncement >= ANNOUNCE_EVERY_TICKS) {
            ticksSinceAnnouncement = 0;
            Set<String> nodes = new LinkedHashSet<>(next);
            nodes.addAll(lookup.members());
            host.announceAddress(nodes);
        }
        Wire probe = new Wire(null, new Peer(node, FoundingRpc.CLIENT), new FoundingRpc.BootstrapProbe());
        next.forEach(other -> host.send(Endpoint.GROUP, other, probe));
    }

    private void reportObstacle() {
        String why = directed == null ? lookup.obstacle() : directed.obstacle();
        if (why != null && !why.equals(obstacle)) {
            if (directed == null) {
                host.logOnce(why, false);
            } else { // A service has such a client for each shard, and they all search while it starts.
                host.log().debug("[{}/{}] {}", group, node, why);
            }
            host.toGateway(new GatewayMessage.ReplicaDown(ReplicaRole.CLIENT, why));
        }
        obstacle = why;
    }

    private void heard(Wire wire) {
        if (!(wire.body() instanceof FoundingRpc rpc)
                || wire.from().incarnation().equals(FoundingRpc.HALTED)) {
            return;
        }
        long now = host.nanos();
        Lookup.Known known =
                directed == null ? lookup.heard(wire.from().node(), rpc, now) : directed.heard(wire.from(), rpc, now);
        if (known != null) {
            host.found(known.nodes());
            host.log()
                    .debug(
                            "[{}/{}] client found its group id={} members={}",
                            group,
                            node,
                            known.group(),
                            known.nodes());
            host.toGateway(new GatewayMessage.AskThese(known.nodes()));
            host.toGateway(new GatewayMessage.GroupIs(known.group()));
        }
    }
}
