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
    private final Map<String, String> risks = new ConcurrentHashMap<>();

    public static RedundancyReports of(ActorSystem<?> system) {
        return system.registerExtension(ID);
    }

    /** Null removes the group's report. */
    public void set(String group, @Nullable String message) {
        messages.compute(group, (name, earlier) -> message);
    }

    /** Reports that losing this node's disk could create a second service. It shows once there is no other report. */
    public void setRisk(String group, @Nullable String risk) {
        risks.compute(group, (name, earlier) -> risk);
    }

    @Nullable
    String get(String group) {
        String message = messages.get(group);
        return message != null ? message : risks.get(group);
    }
}
