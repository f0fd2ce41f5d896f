package io.murmuration.actor.replica;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** The groups in which this node allows no activation for now. Thread-safe. */
public final class NodeActivationHolds implements Extension {
    private static final ExtensionId<NodeActivationHolds> ID = new ExtensionId<>() {
        @Override
        public NodeActivationHolds createExtension(ActorSystem<?> system) {
            return new NodeActivationHolds();
        }
    };

    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    public static NodeActivationHolds of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    public void set(String group, boolean held) {
        if (held) {
            groups.add(group);
        } else {
            groups.remove(group);
        }
    }

    public boolean includes(String group) {
        return groups.contains(group);
    }
}
