package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import io.murmuration.actor.disk.DiskSpace;
import java.io.File;

/** The volume of the data directory, which need not exist yet. */
final class DataVolume {
    private DataVolume() {}

    static boolean holdsJournal(Config config) {
        return config.getString("murmuration.journal-plugin").equals("murmuration.journal")
                && config.hasPath("murmuration.data-dir");
    }

    static File directory(Config config) {
        return new File(config.getString("murmuration.data-dir")).getAbsoluteFile();
    }

    /** Its total size, or 0 if that is unknown. */
    static long bytes(Config config) {
        return of(directory(config)).totalBytes();
    }

    static DiskSpace.Volume of(File path) {
        File directory = path;
        while (!directory.exists() && directory.getParentFile() != null) {
            directory = directory.getParentFile();
        }
        // In this order, a directory that is deleted meanwhile is unknown instead of full.
        long free = directory.getUsableSpace();
        return new DiskSpace.Volume(directory.getTotalSpace(), free);
    }
}
