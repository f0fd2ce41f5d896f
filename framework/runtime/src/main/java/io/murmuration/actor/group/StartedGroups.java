package io.murmuration.actor.group;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The groups that the application has used since this node started, as a replica or a client, even if they have stopped
 * since. It holds one name for each. Thread-safe.
 */
public final class StartedGroups implements Extension {
    private static final ExtensionId<StartedGroups> ID = new ExtensionId<>() {
        @Override
        public StartedGroups createExtension(ActorSystem<?> system) {
            return new StartedGroups();
        }
    };

    private final Set<String> groups = ConcurrentHashMap.newKeySet();

    public static StartedGroups of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    public void add(String group) {
        groups.add(group);
    }

    boolean includes(String group) {
        return groups.contains(group);
    }
}
