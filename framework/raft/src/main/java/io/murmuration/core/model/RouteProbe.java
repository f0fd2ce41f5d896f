package io.murmuration.core.model;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Looks for a path from a client's Gateway to the leader's, and returns along it. So a probe that has returned shows
 * that each link works in both directions, and that each node reads {@link ClientRpc.Relayed}.
 *
 * <p>It travels as a {@link ClientRpc.Answer} for no Gateway. The bytes are a format version, the three numbers, and
 * the length and UTF-8 of each name.
 *
 * @param path the nodes that it has been sent through on its way out, the client first
 * @param relaysMax how many nodes may lie between the client and the leader
 * @param sentAt when the client sent it, by the client's monotonic clock
 * @param term the term that the last node leads, or 0 on the way out
 */
public record RouteProbe(List<String> path, int relaysMax, long sentAt, long term) {
    private static final UUID NO_GATEWAY = new UUID(0, 0);
    private static final int SERIALIZER = -0x524F55;
    private static final byte FORMAT = 1;

    public RouteProbe {
        path = List.copyOf(path);
    }

    /** {@return the probe on its way out to one more node} */
    public RouteProbe to(String node) {
        List<String> longer = new ArrayList<>(path);
        longer.add(node);
        return new RouteProbe(longer, relaysMax, sentAt, 0);
    }

    /** {@return the last node of the path, which is the leader on the way back} */
    public String last() {
        return path.get(path.size() - 1);
    }

    /** {@return the nodes between the first and the last} */
    public List<String> relays() {
        return path.subList(1, path.size() - 1);
    }

    /** {@return the form that is sent} */
    public ClientRpc wrapped() {
        List<byte[]> names =
                path.stream().map(name -> name.getBytes(StandardCharsets.UTF_8)).toList();
        int size = names.stream().mapToInt(name -> Integer.BYTES + name.length).sum();
        ByteBuffer bytes = ByteBuffer.allocate(2 + 2 * Long.BYTES + size)
                .put(FORMAT)
                .put((byte) relaysMax)
                .putLong(sentAt)
                .putLong(term);
        names.forEach(name -> bytes.putInt(name.length).put(name));
        return new ClientRpc.Answer(
                NO_GATEWAY, 0, 0, new ClientRpc.Reply.Replied(new Encoded(SERIALIZER, "", bytes.array())));
    }

    /** Reverses {@link #wrapped}. Returns null for any other message, and for bytes that this build cannot read. */
    public static @Nullable RouteProbe in(Rpc message) {
        if (message instanceof ClientRpc.Answer answer
                && answer.gatewayId().equals(NO_GATEWAY)
                && answer.reply() instanceof ClientRpc.Reply.Replied replied
                && replied.value().serializer() == SERIALIZER) {
            try {
                return read(ByteBuffer.wrap(replied.value().bytes()));
            } catch (BufferUnderflowException | IndexOutOfBoundsException truncated) {
                return null;
            }
        }
        return null;
    }

    private static @Nullable RouteProbe read(ByteBuffer bytes) {
        if (bytes.get() != FORMAT) {
            return null;
        }
        int relaysMax = bytes.get();
        long sentAt = bytes.getLong();
        long term = bytes.getLong();
        List<String> path = new ArrayList<>();
        while (bytes.hasRemaining()) {
            int length = bytes.getInt();
            path.add(StandardCharsets.UTF_8
                    .decode(bytes.slice(bytes.position(), length))
                    .toString());
            bytes.position(bytes.position() + length);
        }
        return ClientRpc.Relayed.isPath(path) ? new RouteProbe(path, relaysMax, sentAt, term) : null;
    }
}
