package io.murmuration.persistence.journal;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * Identifies a segment, and is part of the checksum of each of its records.
 *
 * <p>A dead segment's file is reused, so old records may follow the new ones. {@link #of} chooses the salt so that a
 * record never validates in a segment with another number. Two attempts to create the same segment have different salts
 * but the same checksums: see {@link SegmentWriter}.
 *
 * @param number counts up from 1, and is never reused in a fully created directory
 * @param salt distinguishes files with the same number; its upper half is random
 */
public record SegmentId(long number, long salt) {

    public static final String UNFINISHED_SUFFIX = ".tmp";
    public static final String SPARE_SUFFIX = ".spare";
    /** The polynomial of CRC32C with its bits reversed. */
    private static final int CRC32C_POLYNOMIAL = 0x82F6_3B78;

    private static final Pattern NAME = Pattern.compile("\\d{19}\\.wal");

    /**
     * Creates a segment's identity from its number and a random value.
     *
     * <p>The lower half of the salt is chosen so that the CRC32C of number and salt equals the number's lower half. For
     * the same following bytes, a CRC is a one-to-one function of the CRC before them. So two segments with different
     * numbers are guaranteed to have different checksums for the same bytes at the same position.
     */
    static SegmentId of(long number, long random) {
        CRC32C checksum = new CRC32C();
        ByteBuffer head = ByteBuffer.allocate(Long.BYTES + Integer.BYTES);
        int high = (int) (random ^ random >>> 32);
        checksum.update(head.putLong(number).putInt(high).flip());
        // Run the 32 CRC steps of the last four bytes backwards from the desired result.
        int register = ~(int) number;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            register = register < 0 ? (register ^ CRC32C_POLYNOMIAL) << 1 | 1 : register << 1;
        }
        int low = Integer.reverseBytes(register ^ ~(int) checksum.getValue());
        return new SegmentId(number, (long) high << 32 | Integer.toUnsignedLong(low));
    }

    /** The name of the segment's file; names sort like numbers. */
    public static String fileName(long number) {
        return String.format(Locale.ROOT, "%019d.wal", number);
    }

    /** The number in a file's name, or -1 if it is not the name of a segment. */
    public static long numberOf(String fileName) {
        if (!NAME.matcher(fileName).matches()) {
            return -1;
        }
        try {
            return Long.parseLong(fileName.substring(0, 19));
        } catch (NumberFormatException e) {
            return -1;
        }
    }

    public Path in(Path folder) {
        return folder.resolve(fileName(number));
    }
}
