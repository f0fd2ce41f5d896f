package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import io.murmuration.actor.disk.DiskSpace;
import io.murmuration.core.model.DiskLevel;
import java.io.File;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the volumes of the embedded storage for the {@link DiskSpace} that all groups of an ActorSystem share. */
public final class NodeDiskSpace implements Extension {

    private static final Logger LOG = LoggerFactory.getLogger(NodeDiskSpace.class);
    private static final String KEY = "murmuration.disk-reserve-bytes";
    private static final Duration INTERVAL = Duration.ofMillis(100);

    /** Each snapshot and compaction may change the level for a moment, which must not flood the log. */
    private static final int RELIEF_MEASUREMENTS = 300;

    private final DiskSpace space;
    private DiskLevel logged = DiskLevel.AMPLE;
    private int measurementsBelow;

    private NodeDiskSpace(ActorSystem<?> system) {
        Config config = system.settings().config();
        space = new DiskSpace(config.getBytes(KEY));
        if (DataVolume.holdsJournal(config)) {
            File directory = DataVolume.directory(config);
            measure(directory);
            // A file system may hang, so no actor asks it.
            system.scheduler()
                    .scheduleWithFixedDelay(
                            INTERVAL,
                            INTERVAL,
                            () -> measure(directory),
                            system.dispatchers()
                                    .lookup(DispatcherSelector.fromConfig("murmuration.disk-space-dispatcher")));
        }
    }

    private void measure(File directory) {
        Map<DiskSpace.Use, DiskSpace.Volume> volumes = new EnumMap<>(DiskSpace.Use.class);
        for (DiskSpace.Use use : DiskSpace.Use.values()) {
            volumes.put(use, DataVolume.of(new File(directory, use.name().toLowerCase(Locale.ROOT))));
        }
        space.measured(volumes);
        DiskLevel level = space.status().level();
        measurementsBelow = level.reaches(logged) ? 0 : measurementsBelow + 1;
        if (!logged.reaches(level)) {
            logged = level;
            LOG.warn(
                    "is short of disk space ({}) level={} directory={}",
                    space.status().sentence(),
                    level,
                    directory);
        } else if (measurementsBelow >= RELIEF_MEASUREMENTS) {
            logged = level;
            LOG.info("has more disk space again level={} directory={}", level, directory);
        }
    }

    public static DiskSpace of(ActorSystem<?> system) {
        return system.registerExtension(Id.INSTANCE).space;
    }

    private static final class Id extends ExtensionId<NodeDiskSpace> {
        private static final Id INSTANCE = new Id();

        @Override
        public NodeDiskSpace createExtension(ActorSystem<?> system) {
            return new NodeDiskSpace(system);
        }
    }
}
