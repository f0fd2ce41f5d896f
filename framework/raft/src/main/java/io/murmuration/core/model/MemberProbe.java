package io.murmuration.core.model;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Asks another member's Gateway about its replica, or answers that. An answer also shows that the link works in both
 * directions. It concerns the group's name, because a replica that is down may not know the id.
 *
 * <p>It travels as a {@link ClientRpc.Answer} for no Gateway. The bytes are the flags, the time, and the UTF-8 of the
 * leader's name.
 *
 * @param sentAt when the question was sent, by its sender's monotonic clock
 * @param works whether the member has a working state, and has known a leader since it started
 * @param leader the leader that the member knows, or empty
 */
public record MemberProbe(long sentAt, boolean isAnswer, boolean works, String leader) {
    private static final UUID NO_GATEWAY = new UUID(0, 0);
    private static final int SERIALIZER = -0x4D454D;
    private static final int HEADER_BYTES = 1 + Long.BYTES;
    private static final int ANSWER = 1;
    private static final int WORKS = 2;

    /** {@return whether the member has a working state and knows a leader} */
    public boolean serves() {
        return works && !leader.isEmpty();
    }

    /** {@return the form that is sent} */
    public ClientRpc wrapped() {
        byte[] name = leader.getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + name.length)
                .put((byte) ((isAnswer ? ANSWER : 0) | (works ? WORKS : 0)))
                .putLong(sentAt)
                .put(name);
        return new ClientRpc.Answer(
                NO_GATEWAY, 0, 0, new ClientRpc.Reply.Replied(new Encoded(SERIALIZER, "", bytes.array())));
    }

    /** Reverses {@link #wrapped}. Returns null for any other message. */
    public static @Nullable MemberProbe in(Rpc message) {
        if (message instanceof ClientRpc.Answer answer
                && answer.gatewayId().equals(NO_GATEWAY)
                && answer.reply() instanceof ClientRpc.Reply.Replied replied
                && replied.value().serializer() == SERIALIZER
                && replied.value().bytes().length >= HEADER_BYTES) {
            ByteBuffer bytes = ByteBuffer.wrap(replied.value().bytes());
            int flags = bytes.get();
            return new MemberProbe(
                    bytes.getLong(),
                    (flags & ANSWER) != 0,
                    (flags & WORKS) != 0,
                    StandardCharsets.UTF_8.decode(bytes).toString());
        }
        return null;
    }
}
