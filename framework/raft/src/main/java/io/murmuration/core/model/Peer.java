package io.murmuration.core.model;

import java.util.Comparator;
import java.util.Objects;
import java.util.UUID;

/**
 * Identifies a member by node name and incarnation. The name is stable. The incarnation is chosen randomly and made
 * durable before the node first takes part in a group, which distinguishes a node that lost its disk from the member
 * that voted before.
 *
 * @param node the stable name ({@code murmuration.node})
 * @param incarnation the random id that the replica stored when it started with empty storage
 */
public record Peer(String node, UUID incarnation) implements Comparable<Peer> {
    private static final Comparator<Peer> ORDER =
            Comparator.comparing(Peer::node).thenComparing(Peer::incarnation);

    /** Rejects null components. */
    public Peer {
        Objects.requireNonNull(node);
        Objects.requireNonNull(incarnation);
    }

    @Override
    public int compareTo(Peer other) {
        return ORDER.compare(this, other);
    }

    /**
     * The name and the first digits of the incarnation.
     *
     * @return for example {@code n1#3f2a}
     */
    @Override
    public String toString() {
        return node + "#" + incarnation.toString().substring(0, 4);
    }
}
