package io.murmuration.core.apply.feed;

import io.murmuration.machine.Query;
import java.util.List;
import java.util.Optional;

/** The queries that every machine with a feed answers. The names of the records are a wire format. */
public sealed interface FeedQuery<R> extends Query<R> {
    List<Class<?>> TYPES = List.of(ReadEvents.class, ReadState.class, ReadProjections.class);

    /**
     * Reads the events after an offset: at least one if there is one, and then as many as fit.
     *
     * @param skip how many bytes of the first the consumer has, if that needs several pages
     */
    record ReadEvents(FeedOffset after, int bytesMax, int skip) implements FeedQuery<Events> {
        public ReadEvents(FeedOffset after, int bytesMax) {
            this(after, bytesMax, 0);
        }
    }

    /** Identifies an event that needs several pages. Another replica may have encoded it differently. */
    record Large(int bytes, int hash) {}

    /** What has become of an offset. */
    enum Presence {
        RETAINED,
        TRIMMED,
        LOST
    }

    /**
     * A page of events.
     *
     * @param after the offset before them, or before the oldest if the requested one is not retained
     * @param end how many events have been published
     * @param rows see {@link EventRow}, or for a trimmed offset {@link DroppedPartitions}
     * @param partOf present if the only row is a part of an event
     */
    record Events(Presence presence, FeedOffset after, long end, List<byte[]> rows, Optional<Large> partOf) {
        public Events(Presence presence, FeedOffset after, long end, List<byte[]> rows) {
            this(presence, after, end, rows, Optional.empty());
        }
    }

    /**
     * Reads the state at one index, which the answering replica holds meanwhile.
     *
     * @param scan the consumer's id for this
     * @param token empty to open the scan, and then that of the previous piece
     * @param close whether to release the scan instead
     */
    record ReadState(String scan, String token, boolean close) implements FeedQuery<Piece> {}

    /** How far a scan has come. */
    enum Stage {
        /** The replica is preparing the scan, or has no room for it yet. */
        WAITING,
        /** Another replica holds the scan, or none does any more. */
        UNKNOWN,
        /** The token is the reason. */
        FAILED,
        MORE,
        LAST
    }

    /**
     * A piece of the state.
     *
     * @param offset the end of the feed at the state's index
     * @param keys for each part, the key of the value that it completes, or an empty one if the value continues
     */
    record Piece(Stage stage, String token, FeedOffset offset, List<byte[]> keys, List<byte[]> parts) {
        public static Piece empty(Stage stage, String token) {
            return new Piece(stage, token, FeedOffset.START, List.of(), List.of());
        }
    }

    /** Reads the record of one projection, or with an empty name those of all. */
    record ReadProjections(String name) implements FeedQuery<FeedView> {}
}
