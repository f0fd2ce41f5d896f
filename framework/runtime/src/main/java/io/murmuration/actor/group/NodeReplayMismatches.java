package io.murmuration.actor.group;

import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.machine.StateMachine;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link ReplayMismatches} of each state machine in an ActorSystem. Thread-safe. */
final class NodeReplayMismatches implements Extension {
    /** The actors of the running groups keep a value alive. */
    private final Map<StateMachine<?>, WeakReference<ReplayMismatches>> byOrigin = new WeakHashMap<>();

    /** The machines of a service's shards are derived from one origin. */
    static ReplayMismatches of(ActorSystem<?> system, StateMachine<?> machine) {
        return system.registerExtension(Id.INSTANCE).ofOrigin(machine.spi().origin());
    }

    /** The data of a group that does not run has been erased. */
    static void erased(ActorSystem<?> system, String group) {
        system.registerExtension(Id.INSTANCE).remove(group);
    }

    private synchronized void remove(String group) {
        byOrigin.values().stream()
                .map(WeakReference::get)
                .filter(Objects::nonNull)
                .forEach(each -> each.remove(group));
    }

    private synchronized ReplayMismatches ofOrigin(StateMachine<?> origin) {
        WeakReference<ReplayMismatches> known = byOrigin.get(origin);
        ReplayMismatches shared = known == null ? null : known.get();
        if (shared == null) {
            shared = new ReplayMismatches();
            byOrigin.put(origin, new WeakReference<>(shared));
        }
        return shared;
    }

    private static final class Id extends ExtensionId<NodeReplayMismatches> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeReplayMismatches createExtension(ActorSystem<?> system) {
            return new NodeReplayMismatches();
        }
    }
}
