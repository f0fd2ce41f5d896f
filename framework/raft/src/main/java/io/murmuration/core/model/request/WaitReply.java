package io.murmuration.core.model.request;

import io.murmuration.core.model.ClientRpc;
import io.murmuration.core.model.Encoded;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A member's reply to a {@link WaitQuery}, which travels as the value of a {@link ClientRpc.Reply.Replied}. Its first
 * byte gives the kind.
 */
public sealed interface WaitReply {
    /** {@return the form that is sent} */
    Encoded wrapped();

    /** The answer has the version that the client knows. */
    record Unchanged() implements WaitReply {
        private static final byte KIND = 1;

        @Override
        public Encoded wrapped() {
            return new Encoded(WaitQuery.SERIALIZER, "", new byte[] {KIND});
        }
    }

    /** Another answer: the value's serializer id, the length of the version, its ASCII characters, and the value. */
    record Changed(String version, Encoded value) implements WaitReply {
        private static final byte KIND = 2;
        private static final int HEADER_BYTES = 1 + Integer.BYTES + 1;

        @Override
        public Encoded wrapped() {
            ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + version.length() + value.bytes().length)
                    .put(KIND)
                    .putInt(value.serializer())
                    .put((byte) version.length())
                    .put(version.getBytes(StandardCharsets.US_ASCII))
                    .put(value.bytes());
            return new Encoded(WaitQuery.SERIALIZER, value.manifest(), bytes.array());
        }
    }

    /** The query failed. The reason is in UTF-8. */
    record Failed(String why) implements WaitReply {
        private static final byte KIND = 3;

        @Override
        public Encoded wrapped() {
            byte[] text = why.getBytes(StandardCharsets.UTF_8);
            ByteBuffer bytes = ByteBuffer.allocate(1 + text.length).put(KIND).put(text);
            return new Encoded(WaitQuery.SERIALIZER, "", bytes.array());
        }
    }

    /** Reverses {@link #wrapped}. Returns null for an ordinary reply, and for bytes that this build cannot read. */
    static @Nullable WaitReply of(Encoded sent) {
        byte[] bytes = sent.bytes();
        if (sent.serializer() != WaitQuery.SERIALIZER || bytes.length == 0) {
            return null;
        } else if (bytes[0] == Unchanged.KIND) {
            return new Unchanged();
        } else if (bytes[0] == Failed.KIND) {
            return new Failed(new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8));
        } else if (bytes[0] != Changed.KIND || bytes.length < Changed.HEADER_BYTES) {
            return null;
        }
        ByteBuffer header = ByteBuffer.wrap(bytes, 1, Changed.HEADER_BYTES - 1);
        int serializer = header.getInt();
        int length = header.get();
        if (length < 1 || length > bytes.length - Changed.HEADER_BYTES) {
            return null;
        }
        byte[] value = Arrays.copyOfRange(bytes, Changed.HEADER_BYTES + length, bytes.length);
        return new Changed(
                new String(bytes, Changed.HEADER_BYTES, length, StandardCharsets.US_ASCII),
                new Encoded(serializer, sent.manifest(), value));
    }
}
