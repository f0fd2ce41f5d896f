package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import io.murmuration.actor.driver.LogDiskBudget;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link LogDiskBudget} that all groups of an ActorSystem share. */
public final class NodeLogDiskBudget implements Extension {
    public static final String KEY = "murmuration.log-disk-bytes-max";

    private static final long DEFAULT_BYTES = 2L << 30;

    private final LogDiskBudget budget;

    private NodeLogDiskBudget(Config config) {
        long bytes = config.getBytes(KEY);
        if (bytes != 0 && bytes < LogDiskBudget.SHARE_BYTES_MIN) {
            throw new IllegalArgumentException(
                    KEY + " is " + bytes + "; it must be at least 1 MiB, or 0 for the larger of 2 GiB and the heap.");
        }
        budget = new LogDiskBudget(
                bytes == 0 ? Math.max(DEFAULT_BYTES, Runtime.getRuntime().maxMemory()) : bytes);
    }

    public static LogDiskBudget of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).budget;
    }

    private static final class Id extends ExtensionId<NodeLogDiskBudget> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeLogDiskBudget createExtension(ActorSystem<?> system) {
            return new NodeLogDiskBudget(system.settings().config());
        }
    }
}
