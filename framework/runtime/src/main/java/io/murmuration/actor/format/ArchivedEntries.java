package io.murmuration.actor.format;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import java.util.List;

/** The binary format of consecutive log entries in an archive: a version, and then the entries as in the journal. */
public final class ArchivedEntries {
    /** Has the kinds of entries up to feature level 7. A new kind needs a new version. */
    private static final int VERSION = 1;

    /** Written if an entry has the kind of feature level 8. */
    private static final int WITH_HOLD = 2;

    private ArchivedEntries() {}

    public static Blocks toBlocks(List<Entry> entries) {
        Blocks.Builder blocks = new Blocks.Builder(Long.MAX_VALUE);
        BinaryOutput out = BinaryOutput.into(blocks);
        out.octet(EntryFormat.hasKindOfLevel8(entries) ? WITH_HOLD : VERSION);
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
        if (version != VERSION && version != WITH_HOLD) {
            throw MalformedException.unsupported("The entries have version " + version + ", but this build reads"
                    + " versions up to " + WITH_HOLD + ". Use the newest release of the murmuration command.");
        }
        List<Entry> entries = EntryFormat.entries(in);
        in.end();
        return entries;
    }
}
