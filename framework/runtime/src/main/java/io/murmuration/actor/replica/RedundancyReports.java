package io.murmuration.actor.replica;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;

/** What the sharded services of a node have reported about a lack of redundancy, by group. Thread-safe. */
public final class RedundancyReports implements Extension {
    private static final ExtensionId<RedundancyReports> ID = new ExtensionId<>() {
        @Override
        public RedundancyReports createExtension(ActorSystem<?> system) {
            return new RedundancyReports();
        }
    };

    private final Map<String, String> messages = new ConcurrentHashMap<>();

    public static RedundancyReports of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** Null removes the group's report. */
    public void set(String group, @Nullable String message) {
        messages.compute(group, (name, earlier) -> message);
    }

    @Nullable
    String get(String group) {
        return messages.get(group);
    }
}
