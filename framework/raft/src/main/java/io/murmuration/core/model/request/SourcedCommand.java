package io.murmuration.core.model.request;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.FeatureLevel;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a command, or a {@link KeyedCommand}, with its {@link Source}. It is logged from
 * {@link FeatureLevel#LOGGED_RESULTS} on, as an {@link Encoded} with a reserved serializer id. The bytes are the
 * command's serializer id, the length of the source, the source, and the command.
 */
public final class SourcedCommand {
    public static final int SERIALIZER = -0x535243;
    private static final int HEADER_BYTES = Integer.BYTES + Short.BYTES;
    private static final byte CALLER = 1;

    /** The code of its origin is added. */
    private static final byte DEPENDENCY = 2;

    private static final int DEPENDENCY_BYTES = 1 + 3 * Long.BYTES;

    private SourcedCommand() {}

    /** Returns the command itself if it has no source. */
    public static Encoded wrap(@Nullable Source source, Encoded command) {
        return source == null ? command : join(bytesOf(source), command);
    }

    /** The same for a result of {@link #bytesOf}. */
    public static Encoded join(byte[] source, Encoded command) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + source.length + command.bytes().length)
                .putInt(command.serializer())
                .putShort((short) source.length)
                .put(source)
                .put(command.bytes());
        return new Encoded(SERIALIZER, command.manifest(), bytes.array());
    }

    public static byte[] bytesOf(Source source) {
        if (source instanceof Source.Dependency entry) {
            return ByteBuffer.allocate(DEPENDENCY_BYTES)
                    .put((byte) (DEPENDENCY + entry.origin().code()))
                    .putLong(entry.group().getMostSignificantBits())
                    .putLong(entry.group().getLeastSignificantBits())
                    .putLong(entry.index())
                    .array();
        }
        byte[] name = ((Source.Caller) source).name().getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + name.length).put(CALLER).put(name).array();
    }

    public static boolean hasSource(Encoded logged) {
        return sourceLength(logged) > 0;
    }

    public static boolean hasCaller(Encoded logged) {
        return hasSource(logged) && logged.bytes()[HEADER_BYTES] == CALLER;
    }

    public static boolean hasDependency(Encoded logged) {
        return hasSource(logged) && logged.bytes()[HEADER_BYTES] != CALLER;
    }

    /** Returns null for a command without a source, and for malformed bytes. */
    public static @Nullable Source sourceOf(Encoded logged) {
        int length = sourceLength(logged);
        if (length == 0) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(logged.bytes(), HEADER_BYTES, length);
        byte kind = in.get();
        return kind == CALLER
                ? new Source.Caller(new String(logged.bytes(), in.position(), in.remaining(), StandardCharsets.UTF_8))
                : new Source.Dependency(
                        new UUID(in.getLong(), in.getLong()), in.getLong(), Source.Origin.of(kind - DEPENDENCY));
    }

    /** The name in a source that is a caller. */
    public static Optional<String> callerOf(Encoded logged) {
        return hasSource(logged)
                        && logged.bytes()[HEADER_BYTES] == CALLER
                        && sourceOf(logged) instanceof Source.Caller caller
                ? Optional.of(caller.name())
                : Optional.empty();
    }

    /** Removes any source. Malformed bytes are returned unchanged, and no codec can decode them. */
    public static Encoded unwrap(Encoded logged) {
        int length = sourceLength(logged);
        byte[] bytes = logged.bytes();
        return length == 0
                ? logged
                : new Encoded(
                        ByteBuffer.wrap(bytes).getInt(),
                        logged.manifest(),
                        Arrays.copyOfRange(bytes, HEADER_BYTES + length, bytes.length));
    }

    private static int sourceLength(Encoded logged) {
        byte[] bytes = logged.bytes();
        if (logged.serializer() != SERIALIZER || bytes.length <= HEADER_BYTES) {
            return 0;
        }
        int length = ByteBuffer.wrap(bytes).getShort(Integer.BYTES);
        byte kind = bytes[HEADER_BYTES];
        boolean known = (kind == CALLER && length > 1)
                || (Source.Origin.isCode(kind - DEPENDENCY) && length == DEPENDENCY_BYTES);
        return known && length <= bytes.length - HEADER_BYTES ? length : 0;
    }
}
