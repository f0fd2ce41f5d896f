package io.murmuration.persistence;

import java.io.StreamCorruptedException;
import java.nio.file.Path;

/**
 * Thrown when a journal file is corrupt. The message gives the file, the offset and the remedy.
 *
 * <p>The corrupt data may have been acknowledged, so the journal neither truncates it nor serves the remaining records.
 * Only a torn tail, which was never acknowledged, is truncated. The cause is a {@link StreamCorruptedException}, which
 * tells code that does not know this class that a retry will not help.
 */
public final class DamagedJournalException extends StorageException {

    private static final long serialVersionUID = 1L;

    /** The remedy for corruption. */
    static final String REMEDY =
            "The affected data may have been acknowledged, so nothing was truncated or changed. Leave this node"
                    + " stopped: while a majority is running, its groups continue on the other members, which hold"
                    + " all acknowledged data. Never restore an older copy of the data directory: this node would"
                    + " forget votes and acknowledgements that other nodes rely on.";

    private final String file;
    private final long offset;
    private final String finding;
    private final String remedy;

    /** For the journal, not for applications: reports what is wrong at an offset of a file. */
    public DamagedJournalException(Path file, long offset, String finding) {
        this(file, offset, finding, REMEDY);
    }

    /** For the journal, not for applications: reports a finding that has its own remedy. */
    public DamagedJournalException(Path file, long offset, String finding, String remedy) {
        this(file, offset, finding, "", " " + remedy);
    }

    private DamagedJournalException(Path file, long offset, String finding, String extent, String remedy) {
        super(
                "The journal is corrupt in " + file + " at offset " + offset + ": " + finding + extent + remedy,
                new StreamCorruptedException(finding));
        this.file = file.toString();
        this.offset = offset;
        this.finding = finding;
        this.remedy = remedy;
    }

    /** For the journal: reports a file that is not part of it. Nothing is lost, so the usual remedy does not apply. */
    public static DamagedJournalException foreignFile(Path file) {
        String finding = "this file does not belong to the journal; move it elsewhere and start the node again.";
        return new DamagedJournalException(file, 0, finding, "", "");
    }

    String remedy() {
        return remedy.strip();
    }

    /** Describes what is wrong at the offset. */
    String finding() {
        return finding;
    }

    /** For the journal: returns a copy whose message also describes what is lost. */
    public DamagedJournalException withExtent(String sentence) {
        DamagedJournalException told =
                new DamagedJournalException(Path.of(file), offset, finding, " " + sentence, remedy);
        told.setStackTrace(getStackTrace());
        return told;
    }

    /**
     * Returns the corrupt file.
     *
     * @return its path
     */
    public String file() {
        return file;
    }

    /**
     * Returns where the corruption begins.
     *
     * @return the offset in bytes from the beginning of the file
     */
    public long offset() {
        return offset;
    }
}
