package io.murmuration.core.apply.feed;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the nodes that run a projection pass on to each other about its target. The text is stored as a part of
 * {@link ProjectionRecord#owner}, which replicas do not interpret.
 *
 * @param refused whether the target could be opened, and yet has repeatedly refused the next event
 * @param reached the target's last known offset in this history, or {@link #UNKNOWN}
 * @param begun the end of the feed when the projection was first started or last rebuilt, or {@link #UNKNOWN}
 * @param begunFor the wanted generation at that time
 */
public record ProjectionNotes(
        Standing standing,
        Request request,
        boolean refused,
        boolean loadsState,
        FeedOffset reached,
        FeedOffset begun,
        long begunFor) {
    /** To continue here repeats no event. */
    public static final FeedOffset UNKNOWN = FeedOffset.NEWEST;

    /** How the target relates to this feed. */
    public enum Standing {
        /** No node has seen the target. */
        NEW,
        /** No node has seen it since a restore or recovery. */
        RESTORED,
        /** It has no offset of another history, and is about to be filled. */
        STARTING,
        FOLLOWING,
        /** It has events of another history or name, and would miss none of this feed if it were resumed. */
        FORKED,
        /** It may miss events if it is resumed. */
        GAP,
        /** It has the state from before an export was edited. */
        EDITED,
        /** It was written by another number of shards, or under another partition rule. */
        RESHARDED;

        public boolean needsOperator() {
            return this == FORKED || this == GAP || this == EDITED || this == RESHARDED;
        }

        public boolean isUnseen() {
            return this == NEW || this == RESTORED;
        }

        /** Whether any offset in the target was written for this history. */
        public boolean isTrusted() {
            return this == STARTING || this == FOLLOWING;
        }
    }

    /** What an operator has allowed, until a node has compared the target with the feed. */
    public enum Request {
        NONE,
        RESUME,
        ACCEPT_GAP
    }

    static ProjectionNotes initial(Standing standing, boolean loadsState) {
        return new ProjectionNotes(standing, Request.NONE, false, loadsState, UNKNOWN, UNKNOWN, 0);
    }

    /** Notes that this release cannot read vouch for nothing. */
    static ProjectionNotes parse(String text) {
        String[] words = text.split(" ", -1);
        try {
            return new ProjectionNotes(
                    Standing.valueOf(words[0]),
                    Request.valueOf(words[1]),
                    Boolean.parseBoolean(words[2]),
                    Boolean.parseBoolean(words[3]),
                    FeedOffset.parse(words[4]),
                    FeedOffset.parse(words[5]),
                    Long.parseLong(words[6]));
        } catch (IllegalArgumentException | IndexOutOfBoundsException unreadable) {
            return initial(Standing.NEW, false);
        }
    }

    String text() {
        return Stream.of(standing, request, refused, loadsState, reached, begun, begunFor)
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    /** Also ends any request. */
    public ProjectionNotes with(Standing next) {
        return new ProjectionNotes(next, Request.NONE, refused, loadsState, reached, begun, begunFor);
    }

    public ProjectionNotes with(Request next) {
        return new ProjectionNotes(standing, next, refused, loadsState, reached, begun, begunFor);
    }

    public ProjectionNotes withRefused(boolean next) {
        return new ProjectionNotes(standing, request, next, loadsState, reached, begun, begunFor);
    }

    public ProjectionNotes withLoadsState(boolean next) {
        return new ProjectionNotes(standing, request, refused, next, reached, begun, begunFor);
    }

    public ProjectionNotes withReached(FeedOffset next) {
        return new ProjectionNotes(standing, request, refused, loadsState, next, begun, begunFor);
    }

    public ProjectionNotes withBegun(FeedOffset end, long wanted) {
        return new ProjectionNotes(standing, request, refused, loadsState, reached, end, wanted);
    }
}
