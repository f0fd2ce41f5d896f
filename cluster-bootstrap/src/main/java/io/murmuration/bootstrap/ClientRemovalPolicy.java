package io.murmuration.bootstrap;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides which client nodes have been unreachable long enough to be removed from the Pekko cluster. Time is counted in
 * ticks, so a pause of this process does not count against a client. Not thread-safe.
 *
 * <p>Time counts only while this node reaches a majority of the nodes that are not clients. Otherwise a partitioned
 * node would mark every client as down, and its gossip would stop them all once the partition heals. A client that
 * another node still hears stays, because its requests are relayed.
 */
final class ClientRemovalPolicy {
    /** A node counts as reachable for this many ticks after it answers a probe. */
    private static final int HEARD_TICKS = 3;

    /**
     * Another member of the Pekko cluster.
     *
     * @param id identifies this incarnation of the member
     * @param clientRole whether it has {@link ClientReaper#ROLE}
     * @param unreachable whether Pekko's failure detector considers it unreachable
     */
    record Node(String id, boolean clientRole, boolean unreachable) {}

    private static final class History {
        /** Whether the node is a client. Its latest answer overrides its role. */
        private boolean client;

        private long ticksSinceAnswer = HEARD_TICKS;
        private long silentTicks;
        private long ticksSinceHeardElsewhere = HEARD_TICKS;

        History(boolean client) {
            this.client = client;
        }
    }

    private final long timeoutTicks;
    private final Map<String, History> histories = new HashMap<>();

    ClientRemovalPolicy(long timeoutTicks) {
        this.timeoutTicks = timeoutTicks;
    }

    /** Records a node's answer to a probe, which tells whether it is only a client. */
    void answered(String id, boolean client) {
        History history = histories.get(id);
        if (history != null) {
            history.client = client;
            history.ticksSinceAnswer = 0;
            history.silentTicks = 0;
        }
    }

    /** Records that another node hears this client. */
    void heardElsewhere(String id) {
        History history = histories.get(id);
        if (history != null) {
            history.ticksSinceHeardElsewhere = 0;
        }
    }

    boolean isClient(String id) {
        History history = histories.get(id);
        return history != null && history.client;
    }

    /** Whether the node has answered this one recently. */
    boolean hears(String id) {
        History history = histories.get(id);
        return history != null && history.ticksSinceAnswer <= HEARD_TICKS;
    }

    /** Records that a group lists the node, so it is not a client, whatever it answered. */
    void isMember(String id) {
        histories.computeIfPresent(id, (key, history) -> new History(false));
    }

    /** Advances time, and returns the ids of the clients to remove. */
    Set<String> tick(List<Node> others) {
        histories.keySet().retainAll(others.stream().map(Node::id).collect(Collectors.toSet()));
        int servers = 1;
        int heard = 1;
        for (Node node : others) {
            History history = historyOf(node);
            history.ticksSinceAnswer++;
            history.ticksSinceHeardElsewhere++;
            if (!history.client) {
                servers++;
                heard += history.ticksSinceAnswer <= HEARD_TICKS ? 1 : 0;
            }
        }
        Set<String> due = new HashSet<>();
        if (2 * heard > servers) {
            for (Node node : others) {
                History history = historyOf(node);
                if (history.client
                        && ++history.silentTicks > timeoutTicks
                        && node.unreachable()
                        && history.ticksSinceHeardElsewhere > HEARD_TICKS) {
                    due.add(node.id());
                }
            }
        }
        return due;
    }

    private History historyOf(Node node) {
        return histories.computeIfAbsent(node.id(), id -> new History(node.clientRole()));
    }
}
