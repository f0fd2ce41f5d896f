package io.murmuration.actor.replica;

import com.typesafe.config.Config;
import java.io.File;

/** The volume of the data directory, which need not exist yet. */
final class DataVolume {
    private DataVolume() {}

    /** Its total size, or 0 if that is unknown. */
    static long bytes(Config config) {
        File directory = new File(config.getString("murmuration.data-dir")).getAbsoluteFile();
        while (!directory.exists() && directory.getParentFile() != null) {
            directory = directory.getParentFile();
        }
        return directory.getTotalSpace();
    }
}
