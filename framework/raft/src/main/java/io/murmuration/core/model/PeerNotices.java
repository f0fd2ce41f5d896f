package io.murmuration.core.model;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a running replica has learned about other nodes outside its log.
 *
 * @param otherGroups the nodes that belong to another group of this name
 * @param lostMajority the problem and its remedy if the voters that still have their disks are no quorum, else null
 */
public record PeerNotices(
        List<Notice> otherGroups, @Nullable String lostMajority) {
    /** Nothing is known. */
    public static final PeerNotices NONE = new PeerNotices(List.of(), null);
}
