package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import java.io.IOException;
import java.util.Locale;

/**
 * Distinguishes a torn tail from corruption where the intact records of the last segment end.
 *
 * <p>A write group is written only after the previous one was fsynced. So an intact record of a later group proves that
 * the unreadable range was durable and may have been acknowledged, which is corruption. Without such a record, the
 * range belongs to the last write group, which a crash interrupted: a torn tail, unless other evidence shows a
 * {@link LostEnd}.
 *
 * <p>Zeros follow the end of the log. In a reused file they cover at least a record header, and are followed by old
 * records whose checksums do not match.
 */
final class TailRule {

    private TailRule() {}

    /**
     * Examines the end of the last segment.
     *
     * @param end where the last intact record ends
     * @param durableTo the offset up to which the segment is known to be durable
     * @return whether there is a torn tail; if not, the log ends cleanly
     * @throws DamagedJournalException if intact records follow an unreadable range that was durable
     */
    static boolean isTorn(SegmentReader reader, long end, long durableTo) throws IOException {
        boolean recycled = reader.header().recycled();
        long content = recycled ? reader.size() : reader.endOfContent(end);
        for (long at = end + RecordFrame.ALIGNMENT; at < content; at += RecordFrame.ALIGNMENT) {
            SegmentReader.Found found = reader.at(at);
            if (found != null && end < durableTo) {
                throw new DamagedJournalException(reader.path(), end, beforeCreatedEnd(durableTo));
            }
            if (found != null && found.groupStart() > end) {
                throw new DamagedJournalException(
                        reader.path(),
                        end,
                        String.format(
                                Locale.ROOT,
                                "no intact record begins here, but a record of a later write is at offset %d, so the"
                                        + " data in between was durable and may have been acknowledged.",
                                at));
            }
        }
        return recycled ? !reader.isZeroAt(end) : content > end;
    }

    /** The finding for records that end within the part that the segment's header declares durable. */
    static String beforeCreatedEnd(long durableTo) {
        return "no intact record begins here, although everything up to offset " + durableTo
                + " was made durable when the file was created.";
    }
}
