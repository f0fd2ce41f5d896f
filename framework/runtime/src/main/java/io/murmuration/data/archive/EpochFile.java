package io.murmuration.data.archive;

import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Epoch;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The leaderships that have led to the start of a timeline. They show where a rollback has left an earlier one. No
 * restore needs the file, and earlier releases neither write nor read it.
 *
 * <pre>
 *  u8 version; for each log, a u8 count and its epochs, newest first; u32 CRC32C of all this
 *  epoch: u64 term, u64 nonce, u64 index and u64 term of the previous entry
 * </pre>
 */
final class EpochFile {
    static final String NAME = "start.epochs";

    private static final int VERSION = 1;

    private EpochFile() {}

    static void write(Path timeline, List<List<Epoch>> logs) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeByte(VERSION);
        for (List<Epoch> epochs : logs) {
            out.writeByte(epochs.size());
            for (Epoch epoch : epochs) {
                out.writeLong(epoch.term());
                out.writeLong(epoch.nonce());
                out.writeLong(epoch.previous().index());
                out.writeLong(epoch.previous().term());
            }
        }
        out.writeInt(checksum(bytes.toByteArray(), bytes.size()));
        Path partial = Files.createTempFile(timeline, "", SegmentWriter.PARTIAL);
        Files.write(partial, bytes.toByteArray(), StandardOpenOption.WRITE, StandardOpenOption.SYNC);
        Files.move(partial, timeline.resolve(NAME), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Returns no epochs if the file is missing, damaged or of a later version. */
    static List<Epoch> read(Path timeline, int log) throws IOException {
        byte[] bytes;
        try {
            bytes = Files.readAllBytes(timeline.resolve(NAME));
        } catch (NoSuchFileException missing) {
            return List.of();
        }
        int end = bytes.length - Integer.BYTES;
        ByteBuffer in = ByteBuffer.wrap(bytes);
        List<Epoch> epochs = new ArrayList<>();
        if (end > 0 && in.getInt(end) == checksum(bytes, end) && in.get() == VERSION) {
            for (int at = 0; at <= log && in.position() < end; at++) {
                for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
                    Epoch epoch = new Epoch(in.getLong(), in.getLong(), new EntryId(in.getLong(), in.getLong()));
                    if (at == log) {
                        epochs.add(epoch);
                    }
                }
            }
        }
        return Collections.unmodifiableList(epochs);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32C checksum = new CRC32C();
        checksum.update(bytes, 0, length);
        return (int) checksum.getValue();
    }
}
