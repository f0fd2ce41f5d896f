package io.murmuration.persistence.journal;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The first record of every segment. It repeats the journal's metadata, so that any earlier segment can be removed once
 * its events are deleted.
 *
 * @param replaced the number of the segment that this one rewrites, or 0
 * @param earlier the segments that existed when this one was created
 * @param streams every persistence id that was ever written
 */
public record Checkpoint(long replaced, List<Earlier> earlier, List<Stream> streams) {

    /**
     * An earlier segment.
     *
     * @param end where its last record ends
     */
    record Earlier(SegmentId id, long end) {}

    /**
     * A persistence id and its sequence numbers.
     *
     * @param highest its highest sequence number, which never decreases
     * @param deletedTo the sequence number up to which events are deleted
     */
    record Stream(int id, long highest, long deletedTo, String persistenceId) {}

    ByteBuffer encode() {
        List<byte[]> names = new ArrayList<>(streams.size());
        int bytes = Long.BYTES + Integer.BYTES + earlier.size() * 3 * Long.BYTES + Integer.BYTES;
        for (Stream stream : streams) {
            byte[] name = stream.persistenceId().getBytes(StandardCharsets.UTF_8);
            names.add(name);
            bytes += 2 * Integer.BYTES + 2 * Long.BYTES + name.length;
        }
        ByteBuffer buffer = ByteBuffer.allocate(bytes);
        buffer.putLong(replaced).putInt(earlier.size());
        for (Earlier segment : earlier) {
            buffer.putLong(segment.id().number()).putLong(segment.id().salt()).putLong(segment.end());
        }
        buffer.putInt(streams.size());
        for (int i = 0; i < streams.size(); i++) {
            Stream stream = streams.get(i);
            buffer.putInt(stream.id()).putLong(stream.highest()).putLong(stream.deletedTo());
            putName(buffer, names.get(i));
        }
        return buffer.flip();
    }

    static Checkpoint decode(ByteBuffer body) {
        long replaced = body.getLong();
        int segmentCount = body.getInt();
        List<Earlier> earlier = new ArrayList<>();
        for (int i = 0; i < segmentCount; i++) {
            earlier.add(new Earlier(new SegmentId(body.getLong(), body.getLong()), body.getLong()));
        }
        int streamCount = body.getInt();
        List<Stream> streams = new ArrayList<>();
        for (int i = 0; i < streamCount; i++) {
            streams.add(new Stream(body.getInt(), body.getLong(), body.getLong(), readName(body)));
        }
        return new Checkpoint(replaced, List.copyOf(earlier), List.copyOf(streams));
    }

    public static void putName(ByteBuffer target, byte[] utf8) {
        target.putInt(utf8.length).put(utf8);
    }

    public static String readName(ByteBuffer body) {
        return new String(readBytes(body), StandardCharsets.UTF_8);
    }

    /** Reads what {@link #putName} wrote. Like any read past the end, an impossible length is a buffer underflow. */
    public static byte[] readBytes(ByteBuffer body) {
        int length = body.getInt();
        if (length < 0 || length > body.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }
}
