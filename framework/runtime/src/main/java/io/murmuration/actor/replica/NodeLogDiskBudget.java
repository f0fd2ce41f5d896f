package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.actor.disk.LogDiskBudget;
import io.murmuration.actor.memory.MemoryExtension;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/** Holds the {@link LogDiskBudget} that all groups of an ActorSystem share. */
public final class NodeLogDiskBudget implements Extension {
    public static final String KEY = "murmuration.log-disk-bytes-max";

    private static final long DEFAULT_BYTES = 2L << 30;

    /** A follower accepts twice the limit, and the journal's files take up to three times their live records. */
    private static final int VOLUME_DIVISOR = 8;

    private final LogDiskBudget budget;

    private NodeLogDiskBudget(Config config, DiskSpace space) {
        long bytes = config.getBytes(KEY);
        if (bytes != 0 && bytes < LogDiskBudget.SHARE_BYTES_MIN) {
            throw new IllegalArgumentException(
                    KEY + " is " + bytes + "; it must be at least 1 MiB, or 0 for a default that fits the volume.");
        }
        long configured = bytes == 0 ? defaultBytes(config) : bytes;
        budget = new LogDiskBudget(() -> Math.min(configured, space.logBytesMax()));
    }

    private static long defaultBytes(Config config) {
        return defaultBytes(
                Runtime.getRuntime().maxMemory(),
                DataVolume.holdsJournal(config) ? DataVolume.bytes(config) : 0,
                config.getBytes(MemoryExtension.LOGS_KEY));
    }

    /** Never less than the logs' share of the heap. A size of 0 is unknown or not set. */
    static long defaultBytes(long heapBytes, long volumeBytes, long allGroupsBytes) {
        long wanted = Math.max(DEFAULT_BYTES, heapBytes);
        long fitting = volumeBytes > 0 ? Math.min(wanted, volumeBytes / VOLUME_DIVISOR) : wanted;
        return Math.max(fitting, allGroupsBytes > 0 ? allGroupsBytes : heapBytes / 4);
    }

    public static LogDiskBudget of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).budget;
    }

    private static final class Id extends ExtensionId<NodeLogDiskBudget> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeLogDiskBudget createExtension(ActorSystem<?> system) {
            return new NodeLogDiskBudget(system.settings().config(), NodeDiskSpace.of(system));
        }
    }
}
