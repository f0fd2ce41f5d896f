package io.murmuration.core.model.table;

import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * The snapshot of a machine of entities, apart from its rows. The whole has this format:
 *
 * <pre>
 *  u8 version 8, u64 number of entities, u64 size of all rows, u64 size of the head, u8 length of the source
 *  source, in ASCII
 *  head: a snapshot of another version, whose state has the initial entity in place of the table
 *  unless there is a source, the rows in ascending order: u16 length of the key, u32 length of the value, key, value
 *  u32 CRC32C of all this, little-endian
 * </pre>
 *
 * <p>Bytes that end with their own CRC32C all have the same CRC32C. So a snapshot with a source has the checksum of the
 * form with rows, in which it is sent and backed up, and a node can announce that without reading the table.
 *
 * @param rows the number of entities
 * @param rowBytes the size of their rows and of those that follow them, as {@link Row#size} counts it
 * @param source the checkpoint or file in the group's table directory that holds the rows, or empty
 * @param head the rest of the snapshot. If it is a successor's, the rows belong to its innermost predecessor
 */
public record TableEnvelope(long rows, long rowBytes, String source, Blocks head) {
    public static final int VERSION = 8;

    /** The size of the fields before the source. */
    public static final int PREFIX_BYTES = 2 + 3 * Long.BYTES;

    /**
     * Marks a source that is a file with a whole snapshot, as a restore writes it. Its head is the end of this one's.
     */
    public static final String FILE_SUFFIX = ".rows";

    /** Keeps a source within its directory. */
    private static final Pattern SOURCE = Pattern.compile("([0-9a-z-]{1,64}\\.[a-z]{1,16})?");

    public TableEnvelope {
        if (rows < 0 || rowBytes < 0 || !SOURCE.matcher(source).matches()) {
            throw malformed("its header is invalid");
        }
    }

    /** Whether a snapshot has this format. */
    public static boolean isFormatOf(Blocks snapshot) {
        return snapshot.size() > 0 && snapshot.arrays().get(0)[0] == VERSION;
    }

    /** Whether a snapshot has this format, and its rows are elsewhere. */
    public static boolean hasSource(Blocks snapshot) {
        return isFormatOf(snapshot)
                && snapshot.size() >= PREFIX_BYTES
                && snapshot.slice(PREFIX_BYTES - 1, PREFIX_BYTES).joined()[0] != 0;
    }

    /** The size of a stored snapshot of any version when it is sent or backed up. */
    public static long transferBytes(Blocks snapshot) {
        if (!hasSource(snapshot)) {
            return snapshot.size();
        }
        ByteBuffer prefix = ByteBuffer.wrap(snapshot.slice(0, PREFIX_BYTES).joined());
        return snapshot.size() - Byte.toUnsignedInt(prefix.get(PREFIX_BYTES - 1)) + prefix.getLong(1 + Long.BYTES);
    }

    /** Returns the beginning of a snapshot of any version, without the fields that this format puts before its head. */
    public static ByteBuffer fromHead(ByteBuffer beginning) {
        int start = beginning.position();
        if (beginning.remaining() < PREFIX_BYTES || beginning.get(start) != VERSION) {
            return beginning.duplicate();
        }
        int head = start + PREFIX_BYTES + Byte.toUnsignedInt(beginning.get(start + PREFIX_BYTES - 1));
        return beginning.duplicate().position(Math.min(head, beginning.limit()));
    }

    /** Reads and checks a whole snapshot, and skips any rows. */
    public static TableEnvelope of(Blocks snapshot) {
        return new TableReader(row -> {}).readAll(snapshot);
    }

    public TableEnvelope withSource(String other) {
        return new TableEnvelope(rows, rowBytes, other, head);
    }

    /** Returns the bytes of a snapshot that has a source. */
    public Blocks toBlocks() {
        return new TableWriter(this, RowCursor.EMPTY).rest(Long.MAX_VALUE);
    }

    /** The bytes before the head. */
    byte[] prefix() {
        return new TablePrefix(rows, rowBytes, head.size(), source).toBytes();
    }

    static Codec.CodecException malformed(String finding) {
        return new Malformed(finding);
    }

    /** The bytes are corrupt, so no other release could read them either. */
    public static final class Malformed extends Codec.CodecException {
        private static final long serialVersionUID = 1L;

        private Malformed(String finding) {
            super("The snapshot of entities is malformed: " + finding + ".", null);
        }
    }
}
