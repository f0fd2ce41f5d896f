package io.murmuration.persistence.journal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;

/**
 * Checks the structure of a record's body. A valid checksum only shows that the bytes are those that were written, so
 * {@link SegmentReader} applies this check too, and its callers can trust every length and count.
 */
final class RecordBodies {
    private RecordBodies() {}

    /**
     * Whether the body is exactly one value of its kind, with numbers that a writer can produce. Does not change the
     * buffer's position.
     */
    static boolean isWellFormed(RecordKind kind, ByteBuffer body) {
        ByteBuffer rest = body.duplicate();
        try {
            boolean possible = switch (kind) {
                case CHECKPOINT -> isPossible(Checkpoint.decode(rest));
                case STREAM -> rest.getInt() > 0 && skipField(rest);
                case EVENTS, COPIED -> skipEvents(rest);
                case DELETED -> rest.getInt() > 0 && rest.getLong() > 0;
                case SEALED -> true;
            };
            return possible && !rest.hasRemaining();
        } catch (BufferUnderflowException tooShort) {
            return false;
        }
    }

    private static boolean isPossible(Checkpoint checkpoint) {
        return checkpoint.replaced() >= 0
                && checkpoint.streams().stream()
                        .allMatch(stream ->
                                stream.id() > 0 && stream.deletedTo() >= 0 && stream.deletedTo() <= stream.highest());
    }

    private static boolean skipEvents(ByteBuffer rest) {
        EventsBody head = EventsBody.read(rest);
        if (head.stream() < 1 || head.previous() < 0 || head.first() < 1 || head.count() < 1 || head.last() < 1) {
            return false;
        }
        for (int i = 0; i < head.count(); i++) {
            if (!skipField(rest)) {
                return false;
            }
        }
        return true;
    }

    private static boolean skipField(ByteBuffer rest) {
        int length = rest.getInt();
        if (length < 0 || length > rest.remaining()) {
            return false;
        }
        rest.position(rest.position() + length);
        return true;
    }
}
