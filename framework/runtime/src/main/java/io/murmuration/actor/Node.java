package io.murmuration.actor;

import io.murmuration.Group;
import io.murmuration.GroupClient;
import io.murmuration.Replica;
import io.murmuration.actor.node.NodeRuntime;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Starts the groups of a node. An ActorSystem can have either one instance of this class or the extension.
 *
 * @deprecated Use {@link io.murmuration.Murmuration}, which has the same operations.
 */
@Deprecated(since = "0.2.0")
public final class Node {
    private final NodeRuntime runtime;

    /** Starts the node's actors. */
    public Node(ActorSystem<?> system) {
        this.runtime = new NodeRuntime(system);
    }

    /** See {@link io.murmuration.Murmuration#start}. */
    public <S> Replica<S> start(Group<S> group) {
        return runtime.start(group, false, false, null, new ConcurrentHashMap<>());
    }

    /** See {@link io.murmuration.Murmuration#client(String, Class, Class)}. */
    public GroupClient client(String group, Class<?> commands, @Nullable Class<?> queries) {
        return runtime.client(group, commands, queries);
    }

    /** See {@link io.murmuration.Murmuration#stop}. */
    public CompletionStage<Void> stop(String group) {
        return runtime.stop(group);
    }

    /** See {@link io.murmuration.Murmuration#failed}. */
    public Set<String> failed() {
        return runtime.failed();
    }
}
