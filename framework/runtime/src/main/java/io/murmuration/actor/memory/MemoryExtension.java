package io.murmuration.actor.memory;

import com.typesafe.config.Config;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link NodeMemory} of an ActorSystem. */
public final class MemoryExtension implements Extension {

    public static final String LOGS_KEY = "murmuration.all-groups-bytes-max";

    private final NodeMemory memory;

    private MemoryExtension(Config config) {
        long heap = Runtime.getRuntime().maxMemory();
        long bytes = config.getBytes(NodeMemory.KEY);
        long logs = config.getBytes(LOGS_KEY);
        if (bytes != 0 && (bytes < 8 << 20 || bytes > heap)) {
            throw new IllegalArgumentException(
                    NodeMemory.KEY + " is " + bytes + "; it must be from 8 MiB to the size of the heap (" + heap
                            + "), or 0 for three quarters of that.");
        }
        if (logs != 0 && logs < 1 << 20) {
            throw new IllegalArgumentException(
                    LOGS_KEY + " is " + logs + "; it must be at least 1 MiB, or 0 for a quarter of the heap.");
        }
        long total = bytes == 0 ? heap / 4 * 3 : bytes;
        boolean onDisk = config.getString("murmuration.entities.storage").equals("disk");
        memory = new NodeMemory(
                () -> total, logs == 0 ? heap / 4 : logs, onDisk, new JvmHeap(this::dataIsFull), System::nanoTime);
    }

    private boolean dataIsFull() {
        return memory.pool(MemoryUse.DATA).isFull();
    }

    /** Throws {@link IllegalArgumentException} if a setting is out of range. */
    public static NodeMemory of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).memory;
    }

    private static final class Id extends ExtensionId<MemoryExtension> {
        private static final Id INSTANCE = new Id();

        @Override
        public MemoryExtension createExtension(ActorSystem<?> system) {
            return new MemoryExtension(system.settings().config());
        }
    }
}
