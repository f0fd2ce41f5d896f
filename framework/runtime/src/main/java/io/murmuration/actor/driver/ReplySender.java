package io.murmuration.actor.driver;

import io.murmuration.actor.ReplyPath;
import io.murmuration.core.model.ClientRpc;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends replies to a Gateway on the path by which its latest request came. Log, Election and Machine each have one.
 * Only Log sees the requests, and it sends each change to the others before the work that they will reply to. Not
 * thread-safe.
 */
final class ReplySender {
    /** A node's next request restores a path that was evicted. */
    private static final int PATHS_MAX = 1_024;

    private final ReplicaId replica;
    private final ReplicaHost host;
    /** In the order of insertion, so that the three copies evict the same path. */
    private final Map<String, List<String>> paths = new LinkedHashMap<>();

    ReplySender(ReplicaId replica, ReplicaHost host) {
        this.replica = replica;
        this.host = host;
    }

    /** Log has received a request. The way back is empty if it came directly. */
    void requested(String node, List<String> wayBack) {
        if (!wayBack.equals(paths.getOrDefault(node, List.of()))) {
            ReplyPath change = new ReplyPath(node, wayBack);
            update(change);
            host.toElection(change);
            host.toMachine(change);
        }
    }

    void update(ReplyPath change) {
        paths.remove(change.node());
        if (!change.path().isEmpty()) {
            paths.put(change.node(), change.path());
        }
        if (paths.size() > PATHS_MAX) {
            paths.remove(paths.keySet().iterator().next());
        }
    }

    /** Sends a reply to the gateway of a node, which may be this one. */
    void send(String node, ClientRpc reply) {
        List<String> path = paths.get(node);
        if (node.equals(replica.self().node())) {
            host.toGateway(replica.wire(reply));
        } else if (path == null) {
            host.send(Endpoint.GATEWAY, node, replica.wire(reply));
        } else {
            host.send(Endpoint.GATEWAY, path.get(1), replica.wire(new ClientRpc.Relayed(path, reply)));
        }
    }
}
