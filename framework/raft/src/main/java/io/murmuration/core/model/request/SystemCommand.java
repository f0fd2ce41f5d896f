package io.murmuration.core.model.request;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An operator's change to pending work, or the report of a projection. It is sent and logged as a command with a
 * reserved serializer id, so a session applies it once. The bytes are a version, the kind, and the target in UTF-8.
 *
 * @param target a timer's {@linkplain ManagedState.Timer#idOf id}, or an effect's id; empty for all timers
 */
public record SystemCommand(Kind kind, String target) {
    /** A type that a member announces exactly if its release has a feed. */
    public static final String FEED_TYPE = "io.murmuration.core.apply.feed.FeedView";

    private static final int SERIALIZER = -0x4F5053;
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 2;

    /** A kind is stored as its position in this list. */
    private static final List<Kind> KINDS = List.of(
            Kind.RETRY_TIMER,
            Kind.RETRY_TIMERS,
            Kind.DISCARD_TIMER,
            Kind.RETRY_EFFECT,
            Kind.DISCARD_EFFECT,
            Kind.PROJECTION,
            Kind.PURGE,
            Kind.REBUILD_INDEX,
            Kind.HOLD,
            Kind.RELEASE,
            Kind.COMPLETE_EFFECT,
            Kind.DELIVER_EFFECTS);

    /** What an operator can do. */
    public enum Kind {
        /** Lets a timer that was set aside fire. */
        RETRY_TIMER,
        /** Lets all timers that were set aside fire. */
        RETRY_TIMERS,
        /** Removes a timer. */
        DISCARD_TIMER,
        /** Ends the backoff of an effect. */
        RETRY_EFFECT,
        /** Removes an effect. */
        DISCARD_EFFECT,
        /** Changes the record of a projection. The target describes the change. */
        PROJECTION,
        /** Deletes expired keys and old replies, and gives the members of a purge an index to pass. */
        PURGE,
        /** Discards the index whose id is the target, so that it is built again. */
        REBUILD_INDEX,
        /** Adds the kinds of work that the target lists to the group's hold. */
        HOLD,
        /** Removes them from it. */
        RELEASE,
        /** Lets a doubtful effect complete with its listed result. An empty target stands for all. */
        COMPLETE_EFFECT,
        /** Lets all doubtful effects be delivered. */
        DELIVER_EFFECTS
    }

    /** {@return the form that is sent and logged} */
    public Encoded encoded() {
        byte[] text = target.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + text.length)
                .put(VERSION)
                .put((byte) KINDS.indexOf(kind))
                .put(text);
        return new Encoded(SERIALIZER, "", bytes.array());
    }

    /** Reverses {@link #encoded}. Returns null for any other command, and for malformed bytes. */
    public static @Nullable SystemCommand of(Encoded logged) {
        byte[] bytes = logged.bytes();
        if (logged.serializer() != SERIALIZER
                || bytes.length < HEADER_BYTES
                || bytes[0] != VERSION
                || Byte.toUnsignedInt(bytes[1]) >= KINDS.size()) {
            return null;
        }
        return new SystemCommand(
                KINDS.get(bytes[1]),
                new String(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES, StandardCharsets.UTF_8));
    }
}
