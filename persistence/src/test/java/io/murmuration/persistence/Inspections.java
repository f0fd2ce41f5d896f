package io.murmuration.persistence;

import io.murmuration.persistence.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Lets tests in other packages inspect a simulated disk. */
public final class Inspections {
    private Inspections() {}

    public static JournalInspection of(Disk disk, Path directory) throws IOException {
        return JournalInspection.of(disk, directory, () -> {});
    }
}
