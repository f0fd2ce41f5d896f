package io.murmuration.data.archive;

import java.io.IOException;
import java.nio.file.Path;

/** A file of an archive is missing, incomplete or corrupt. The other files may still restore some times. */
public final class DamagedFile extends IOException {
    private static final long serialVersionUID = 1L;

    private final transient Path file;

    /** The problem is a predicate, such as "is truncated". */
    public DamagedFile(Path file, String problem) {
        super(file + " " + problem + ".");
        this.file = file;
    }

    /** For a failure whose message names the file. */
    public DamagedFile(Path file, IOException cause) {
        super(cause.getMessage(), cause);
        this.file = file;
    }

    public Path file() {
        return file;
    }
}
