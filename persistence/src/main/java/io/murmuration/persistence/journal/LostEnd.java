package io.murmuration.persistence.journal;

import io.murmuration.persistence.DamagedJournalException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Detects and reports a journal that ends too early. Unlike other corruption, an operator can accept this loss. */
public final class LostEnd {

    public static final String REMEDY = "The journal has lost its end, which may have been acknowledged, so this node"
            + " must not vote. Nothing was truncated or changed. If the directory is an incomplete copy, copy it again"
            + " from the stopped original. Otherwise, if each of its groups has a majority on other nodes, move the"
            + " directory away, start the node with an empty one and murmuration.bootstrap-mode = never, and run"
            + " \"murmuration members replace NODE --group NAME\" for each group. If no other member has the data,"
            + " restore a backup, or keep what is left with \"murmuration recover --data-dir DIR --group NAME"
            + " --accept-loss\". Never restore an older copy of the data directory, or delete " + DurableMark.FILE
            + ".";

    private LostEnd() {}

    public static DamagedJournalException at(Path file, long offset, String finding) {
        return new DamagedJournalException(file, offset, finding, REMEDY);
    }

    /** Returns the loss if the newest segment ends before the mark, otherwise null. */
    static @Nullable DamagedJournalException before(
            @Nullable DurableMark mark, SegmentWriter.Place place, Segment last) {
        if (mark == null
                || !mark.journal().equals(place.journal())
                || mark.segment().number() < last.id().number()) {
            return null;
        }
        Path file = mark.segment().in(place.folder());
        String evidence = DurableMark.FILE + " shows that the segment was durable up to offset " + mark.end() + ".";
        if (mark.segment().number() > last.id().number()) {
            return at(file, 0, "the file is missing, but " + evidence);
        }
        if (!mark.segment().equals(last.id())) {
            return at(file, 0, "the file is from another copy of the directory than " + DurableMark.FILE + ".");
        }
        return last.end() < mark.end() ? at(file, last.end(), "no intact record begins here, but " + evidence) : null;
    }
}
