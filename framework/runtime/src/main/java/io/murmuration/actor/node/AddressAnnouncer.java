package io.murmuration.actor.node;

import com.typesafe.config.Config;
import io.murmuration.actor.Wire;
import io.murmuration.actor.transport.Bundler;
import io.murmuration.actor.transport.Links;
import io.murmuration.core.model.NodeRpc;
import io.murmuration.core.model.Peer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.ExtendedActorSystem;

/**
 * Announces this node's address, so that other nodes can reply although their Pekko cluster does not list it: seed
 * nodes that restart together form a cluster of their own. Thread-safe; announces at most once a second to each
 * address.
 */
final class AddressAnnouncer {
    private static final long INTERVAL_NANOS = 1_000_000_000;
    private static final String SEED_NODES = "pekko.cluster.seed-nodes";

    private final ActorSystem system;
    private final Address own;
    private final Wire announcement;
    private final List<String> seeds;
    private final AtomicLong seedsDueAt = new AtomicLong(System.nanoTime());

    AddressAnnouncer(ActorSystem system, UUID token) {
        Config config = system.settings().config();
        this.system = system;
        this.own = ((ExtendedActorSystem) system).provider().getDefaultAddress();
        this.seeds = config.hasPath(SEED_NODES) ? config.getStringList(SEED_NODES) : List.of();
        // Port 0 means that no link is requested.
        NodeRpc.LinkAt place = new NodeRpc.LinkAt(
                own.getHost().orElse("") + ":" + own.getPort().orElse(0), 0);
        this.announcement =
                new Wire(Bundler.READS_BUNDLES, new Peer(config.getString("murmuration.node"), token), place);
    }

    /** Call before sending a message to a node through Artery. */
    void to(Links.Other other) {
        if (isDue(other.announcementDueAt)) {
            announce("pekko://" + system.name() + "@" + other.address());
        }
    }

    /** Call when a node's address is unknown: it may be a seed node that does not know this node either. */
    void toSeeds() {
        if (isDue(seedsDueAt)) {
            seeds.forEach(this::announce);
        }
    }

    private static boolean isDue(AtomicLong dueAt) {
        long due = dueAt.get();
        long now = System.nanoTime();
        return now - due >= 0 && dueAt.compareAndSet(due, now + INTERVAL_NANOS);
    }

    /** An actor selection bypasses the quarantine of a departed process and starts the handshake with its successor. */
    private void announce(String address) {
        if (own.hasGlobalScope() && !address.equals(own.toString())) {
            system.actorSelection(address + "/system/murmuration/" + LinkActor.NAME)
                    .tell(announcement, ActorRef.noSender());
        }
    }
}
