package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import io.murmuration.actor.driver.MemoryBudget;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link MemoryBudget} that all groups of an ActorSystem share. */
public final class NodeMemoryBudget implements Extension {
    public static final String KEY = "murmuration.all-groups-bytes-max";

    private static final long BYTES_MIN = 1 << 20;
    private static final int HEAP_DIVISOR = 4;

    private final MemoryBudget budget;

    private NodeMemoryBudget(Config config) {
        long bytes = config.getBytes(KEY);
        if (bytes != 0 && bytes < BYTES_MIN) {
            throw new IllegalArgumentException(
                    KEY + " is " + bytes + "; it must be at least 1 MiB, or 0 for a quarter of the heap.");
        }
        budget = new MemoryBudget(
                bytes == 0 ? Runtime.getRuntime().maxMemory() / HEAP_DIVISOR : bytes, System::nanoTime);
    }

    public static MemoryBudget of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).budget;
    }

    private static final class Id extends ExtensionId<NodeMemoryBudget> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeMemoryBudget createExtension(ActorSystem<?> system) {
            return new NodeMemoryBudget(system.settings().config());
        }
    }
}
