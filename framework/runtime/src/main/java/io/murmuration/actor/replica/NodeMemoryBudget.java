package io.murmuration.actor.replica;

import io.murmuration.actor.memory.EvictionShares;
import io.murmuration.actor.memory.MemoryExtension;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link EvictionShares} that all groups of an ActorSystem share. */
public final class NodeMemoryBudget implements Extension {
    private final EvictionShares budget;

    private NodeMemoryBudget(ActorSystem<?> system) {
        budget = new EvictionShares(MemoryExtension.of(system), System::nanoTime);
    }

    public static EvictionShares of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).budget;
    }

    private static final class Id extends ExtensionId<NodeMemoryBudget> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeMemoryBudget createExtension(ActorSystem<?> system) {
            return new NodeMemoryBudget(system);
        }
    }
}
