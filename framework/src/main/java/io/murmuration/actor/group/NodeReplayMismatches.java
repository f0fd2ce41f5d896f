package io.murmuration.actor.group;

import io.murmuration.actor.driver.ReplayMismatches;
import io.murmuration.machine.StateMachine;
import java.util.Map;
import java.util.WeakHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link ReplayMismatches} of each state machine in an ActorSystem. Thread-safe. */
final class NodeReplayMismatches implements Extension {
    private final Map<StateMachine<?>, ReplayMismatches> byOrigin = new WeakHashMap<>();

    /** The machines of a service's shards are derived from one origin. */
    static ReplayMismatches of(ActorSystem<?> system, StateMachine<?> machine) {
        return system.registerExtension(Id.INSTANCE).ofOrigin(machine.spi().origin());
    }

    private synchronized ReplayMismatches ofOrigin(StateMachine<?> origin) {
        return byOrigin.computeIfAbsent(origin, any -> new ReplayMismatches());
    }

    private static final class Id extends ExtensionId<NodeReplayMismatches> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeReplayMismatches createExtension(ActorSystem<?> system) {
            return new NodeReplayMismatches();
        }
    }
}
