package io.murmuration.core.client;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.ClientRpc.Relayed;
import io.murmuration.core.model.RouteProbe;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the messages of other nodes' clients that cannot reach the leader themselves. It sends each message once
 * and never retries or refuses, so a client can treat a path like any link that loses messages. Not thread-safe.
 */
public final class Relay {
    /** A path is needed only until its query is answered, and each query records it again. */
    static final int CLIENTS_MAX = 1_024;

    /** The network. */
    public interface Port {
        void toGateway(String node, ClientRpc message);

        void toLog(String node, Relayed request);
    }

    private final String node;
    private final Client client;
    private final Port port;

    /** The ways back for the answers to queries, by the client's instance id; least recently used first. */
    private final Map<UUID, List<String>> answerPaths = new LinkedHashMap<>(4, 0.75f, true);

    /** {@code client} is this node's own, which knows the members and the leader. */
    public Relay(Client client, Port port) {
        this.node = client.settings().node();
        this.client = client;
        this.port = port;
    }

    /** Passes another node's probe on toward the leader, or back toward that node. */
    public void probe(RouteProbe probe) {
        int position = probe.path().indexOf(node);
        if (position <= 0) {
            return;
        }
        String previous = probe.path().get(position - 1);
        String leader = client.search().elected();
        if (probe.term() > 0) {
            port.toGateway(previous, probe.wrapped());
        } else if (node.equals(leader)) {
            long term = client.search().term();
            port.toGateway(previous, new RouteProbe(probe.path(), probe.relaysMax(), probe.sentAt(), term).wrapped());
        } else if (position < probe.relaysMax()) {
            client.peers().forEach(next -> extend(probe, next));
        } else if (position == probe.relaysMax()) {
            extend(probe, leader);
        }
    }

    private void extend(RouteProbe probe, @Nullable String next) {
        if (next != null && !probe.path().contains(next)) {
            port.toGateway(next, probe.to(next).wrapped());
        }
    }

    /** Sends a message to the next node of its path. */
    public void forward(Relayed relayed) {
        List<String> path = relayed.path();
        int next = path.indexOf(node) + 1;
        if (next == 0 || next == path.size()) {
            return;
        }
        boolean arrives = next == path.size() - 1;
        if (arrives && relayed.message() instanceof ClientRpc.Query query) {
            // Answers leave from many threads, which know only a query's sender. So this node becomes the sender.
            answerPaths.put(query.gatewayId(), relayed.wayBack());
            if (answerPaths.size() > CLIENTS_MAX) {
                answerPaths.remove(answerPaths.keySet().iterator().next());
            }
            port.toGateway(path.get(next), query);
        } else if (arrives && isForLog(relayed.message())) {
            port.toLog(path.get(next), relayed);
        } else {
            port.toGateway(path.get(next), relayed);
        }
    }

    /** Passes a reply on if it belongs to another node's query, and returns whether it does. */
    public boolean forwardsAnswer(String from, ClientRpc reply) {
        List<String> path = answerPaths.get(reply.gatewayId());
        if (path != null && path.get(0).equals(from)) {
            forward(new Relayed(path, reply));
        }
        return path != null;
    }

    private static boolean isForLog(ClientRpc message) {
        return message instanceof ClientRpc.Propose
                || message instanceof ClientRpc.Deadlines
                || message instanceof ClientRpc.Open
                || message instanceof ClientRpc.ReadIndex
                || message instanceof ClientRpc.Control;
    }
}
