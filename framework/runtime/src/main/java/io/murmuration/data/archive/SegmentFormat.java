package io.murmuration.data.archive;

import io.murmuration.BackupInfo;
import io.murmuration.core.model.EntryId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** The binary format of a {@link Segment}: its fields in order, as {@link DataOutputStream} writes them. */
final class SegmentFormat {
    /** The first byte. Any change of the output needs a new version. */
    static final int VERSION = 1;

    private interface Writer<T> {
        void write(T value) throws IOException;
    }

    private interface Reader<T> {
        T read() throws IOException;
    }

    private SegmentFormat() {}

    static byte[] toBytes(Segment segment) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        write(out, segment.timeline());
        out.writeLong(segment.sequence());
        out.writeLong(segment.previous());
        list(out, segment.parts(), part -> write(out, part));
        Segment.Checkpoint checkpoint = segment.checkpoint();
        out.writeBoolean(checkpoint != null);
        if (checkpoint != null) {
            out.writeLong(checkpoint.began().toEpochMilli());
            out.writeLong(checkpoint.ended().toEpochMilli());
            list(out, checkpoint.indices(), out::writeLong);
        }
        Segment.Base base = segment.base();
        out.writeBoolean(base != null);
        if (base != null) {
            out.writeUTF(base.id());
            out.writeLong(base.firstSegment());
            list(out, base.groups(), info -> write(out, info));
        }
        return bytes.toByteArray();
    }

    /** The caller has checked the hash and the version. */
    static Segment fromBytes(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1));
        return new Segment(
                timeline(in),
                in.readLong(),
                in.readLong(),
                list(in, () -> part(in)),
                in.readBoolean() ? new Segment.Checkpoint(time(in), time(in), list(in, in::readLong)) : null,
                in.readBoolean() ? new Segment.Base(in.readUTF(), in.readLong(), list(in, () -> backup(in))) : null);
    }

    private static void write(DataOutputStream out, Timeline timeline) throws IOException {
        out.writeUTF(timeline.id());
        out.writeUTF(timeline.name());
        out.writeInt(timeline.replicationFactor());
        list(out, timeline.logs(), log -> {
            out.writeUTF(log.group());
            out.writeLong(log.groupId().getMostSignificantBits());
            out.writeLong(log.groupId().getLeastSignificantBits());
        });
        out.writeUTF(timeline.cause());
    }

    private static Timeline timeline(DataInputStream in) throws IOException {
        return new Timeline(
                in.readUTF(),
                in.readUTF(),
                in.readInt(),
                list(in, () -> new Timeline.Log(in.readUTF(), new UUID(in.readLong(), in.readLong()))),
                in.readUTF());
    }

    private static void write(DataOutputStream out, Segment.Part part) throws IOException {
        list(out, part.chunks(), chunk -> {
            out.writeLong(chunk.first());
            out.writeLong(chunk.last());
            out.writeLong(chunk.offset());
            out.writeInt(chunk.bytes());
            out.writeInt(chunk.checksum());
        });
        out.writeLong(part.last().index());
        out.writeLong(part.last().term());
        out.writeLong(part.nonce());
    }

    private static Segment.Part part(DataInputStream in) throws IOException {
        return new Segment.Part(
                list(
                        in,
                        () -> new Segment.Chunk(
                                in.readLong(), in.readLong(), in.readLong(), in.readInt(), in.readInt())),
                new EntryId(in.readLong(), in.readLong()),
                in.readLong());
    }

    private static void write(DataOutputStream out, BackupInfo info) throws IOException {
        out.writeUTF(info.group());
        out.writeUTF(info.groupId());
        out.writeLong(info.index());
        out.writeLong(info.taken().toEpochMilli());
        out.writeLong(info.bytes());
    }

    private static BackupInfo backup(DataInputStream in) throws IOException {
        return new BackupInfo(in.readUTF(), in.readUTF(), in.readLong(), time(in), in.readLong());
    }

    private static Instant time(DataInputStream in) throws IOException {
        return Instant.ofEpochMilli(in.readLong());
    }

    private static <T> void list(DataOutputStream out, List<T> values, Writer<T> writer) throws IOException {
        out.writeInt(values.size());
        for (T value : values) {
            writer.write(value);
        }
    }

    private static <T> List<T> list(DataInputStream in, Reader<T> reader) throws IOException {
        List<T> values = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            values.add(reader.read());
        }
        return values;
    }
}
