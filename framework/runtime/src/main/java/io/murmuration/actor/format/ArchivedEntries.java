package io.murmuration.actor.format;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import java.util.List;

/** The binary format of consecutive log entries in an archive: a version, and then the entries as in the journal. */
public final class ArchivedEntries {
    /** A new kind of entry needs a new version. */
    private static final int VERSION = 2;

    /** The same layout, with fewer kinds. */
    private static final int OLDEST = 1;

    private ArchivedEntries() {}

    public static Blocks toBlocks(List<Entry> entries) {
        Blocks.Builder blocks = new Blocks.Builder(Long.MAX_VALUE);
        BinaryOutput out = BinaryOutput.into(blocks);
        out.octet(VERSION);
        EntryFormat.write(out, entries);
        return blocks.build();
    }

    /**
     * Reverses {@link #toBlocks}.
     *
     * @throws MalformedException if the bytes are invalid, or have a later version
     */
    public static List<Entry> fromBlocks(Blocks blocks) {
        BinaryInput in = new BinaryInput(blocks);
        int version = in.readVersion();
        if (version < OLDEST || version > VERSION) {
            throw MalformedException.unsupported("The entries have version " + version + ", but this build reads"
                    + " versions up to " + VERSION + ". Use the newest release of the murmuration command.");
        }
        List<Entry> entries = EntryFormat.entries(in);
        in.end();
        return entries;
    }
}
