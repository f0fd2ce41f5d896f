package io.murmuration.actor.node;

import io.murmuration.core.model.NodeRpc;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to warn that messages to a node use Artery although links are enabled here. A node that is down, or
 * whose link is just being opened, causes no warning. Not thread-safe.
 */
final class LinkFallbacks {
    /** How long messages must have fallen back, while the other node was heard through Artery. */
    static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The minimum interval between two warnings about one node. */
    static final long WARN_EVERY_NANOS = TimeUnit.MINUTES.toNanos(10);

    /** A node announces itself every second while it sends through Artery, so a longer gap ends an episode. */
    private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final int NODES_MAX = 1_024;

    private final NodeRpc.LinkAt own;
    /** By Artery address, the most recently heard last. */
    private final Map<String, Other> others = new LinkedHashMap<>();

    private static final class Other {
        private String node = "";
        private long heardAt;
        private long since;
        private long fellBackAt;
        private long warnedAt;
        /** Its last announcement with a port. Those without one do not show that it has disabled links. */
        private NodeRpc.@Nullable LinkAt offer;

        Other(long now) {
            fellBackAt = now - 2 * GAP_NANOS;
            warnedAt = now - WARN_EVERY_NANOS;
        }
    }

    LinkFallbacks(NodeRpc.LinkAt own) {
        this.own = own;
    }

    /** Records an announcement, which shows that its sender is running. */
    void announced(String node, NodeRpc.LinkAt at, long now) {
        Other other = Objects.requireNonNullElseGet(others.remove(at.address()), () -> new Other(now));
        other.node = node;
        other.heardAt = now;
        if (at.port() != 0) {
            other.offer = at;
        }
        others.put(at.address(), other);
        if (others.size() > NODES_MAX) {
            others.remove(others.keySet().iterator().next());
        }
    }

    /** Records that a message to this Artery address found no link, and returns a warning if one is due. */
    Optional<String> fellBack(String address, long now) {
        Other other = others.get(address);
        if (other == null || now - other.heardAt > GAP_NANOS) {
            return Optional.empty();
        }
        if (now - other.fellBackAt > GAP_NANOS) {
            other.since = now;
            other.offer = null; // It may have restarted with other settings.
        }
        other.fellBackAt = now;
        if (now - other.since < WARN_AFTER_NANOS || now - other.warnedAt < WARN_EVERY_NANOS) {
            return Optional.empty();
        }
        other.warnedAt = now;
        return Optional.of("messages to " + other.node + " use Artery instead of a link: " + cause(other));
    }

    private String cause(Other other) {
        NodeRpc.LinkAt offer = other.offer;
        if (offer == null) {
            return other.node + " offers no link. Set murmuration.links.enabled = on there and check its log, or set it"
                    + " to off here.";
        }
        NodeRpc.LinkAt listener = own.address().compareTo(offer.address()) > 0 ? own : offer;
        String host = listener.address().substring(0, listener.address().lastIndexOf(':'));
        return "no connection to " + host + ":" + listener.port() + " succeeds. On "
                + (listener.equals(own) ? "this node" : other.node)
                + ", set a fixed murmuration.links.port and open it in the firewall. Behind NAT, also set"
                + " murmuration.links.bind-port.";
    }
}
