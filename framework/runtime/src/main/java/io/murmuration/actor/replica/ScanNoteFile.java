package io.murmuration.actor.replica;

import io.murmuration.actor.driver.ScanNotes;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ScanNotes} of a group in {@code scans/GROUP} of the data directory. They need no fsync. */
record ScanNoteFile(Path file) implements ScanNotes {
    static final String DIRECTORY = "scans";

    private static final Logger LOG = LoggerFactory.getLogger(ScanNoteFile.class);
    private static final int BYTES_MAX = 256;

    @Override
    public String read() {
        try {
            return Files.size(file) > BYTES_MAX ? "" : Files.readString(file);
        } catch (IOException missingOrDamaged) {
            return "";
        }
    }

    @Override
    public void write(String note) {
        try {
            if (note.isEmpty()) {
                Files.deleteIfExists(file);
                return;
            }
            // A late job must not create a data directory that has been removed.
            createIfMissing(file.resolveSibling(""));
            Files.writeString(file, note);
        } catch (IOException e) {
            LOG.debug("could not note a scan in {}", file, e);
        }
    }

    private static void createIfMissing(Path directory) throws IOException {
        try {
            Files.createDirectory(directory);
        } catch (FileAlreadyExistsException existing) {
            // If it is no directory, the write fails.
        }
    }
}
