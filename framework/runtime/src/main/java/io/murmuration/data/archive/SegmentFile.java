package io.murmuration.data.archive;

import io.murmuration.actor.format.ArchivedEntries;
import io.murmuration.actor.format.MalformedException;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An immutable file of a timeline: the chunks, the description, and the length of that as a u32. Its name has a hash of
 * the description, which has the checksums of the chunks and the hash of the previous file. Archivers that continue two
 * copies of a directory therefore never give different files the same name.
 *
 * @param timeline its directory
 * @param hash the first 8 bytes of the SHA-256 of the description
 */
public record SegmentFile(Path timeline, long sequence, long hash) {
    private static final Pattern NAME = Pattern.compile("([0-9]{10})-([0-9a-f]{16})\\.segment");
    private static final int DESCRIPTION_BYTES_MAX = 64 << 20;

    /** Null if the name is not that of a segment. */
    public static @Nullable SegmentFile of(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        Path timeline = file.getParent();
        return timeline != null && name.matches()
                ? new SegmentFile(timeline, Long.parseLong(name.group(1)), Long.parseUnsignedLong(name.group(2), 16))
                : null;
    }

    static long hashOf(byte[] description) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(description))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("Every JDK has SHA-256.", e);
        }
    }

    public Path path() {
        return timeline.resolve(String.format(Locale.ROOT, "%010d-%016x.segment", sequence, hash));
    }

    /** Reads and verifies the description. Throws {@link DamagedFile} unless another error is at fault. */
    public Segment describe() throws IOException {
        try (FileChannel file = open()) {
            long end = file.size() - Integer.BYTES;
            int length = end < 0
                    ? 0
                    : ByteBuffer.wrap(read(file, end, Integer.BYTES)).getInt();
            if (length <= 0 || length > Math.min(end, DESCRIPTION_BYTES_MAX)) {
                throw new DamagedFile(path(), "is truncated or corrupt");
            }
            byte[] description = read(file, end - length, length);
            if (hashOf(description) != hash) {
                throw new DamagedFile(path(), "is truncated or corrupt");
            }
            if (description[0] != SegmentFormat.VERSION) {
                throw new IOException(path() + " has format version " + description[0] + ", but this build reads"
                        + " version " + SegmentFormat.VERSION + ". Use the build that wrote it, or a later one.");
            }
            Segment segment = SegmentFormat.fromBytes(description);
            if (segment.sequence() != sequence) {
                throw new DamagedFile(path(), "was renamed");
            }
            return segment;
        }
    }

    /** Reads and verifies a chunk that the description lists. */
    public List<Entry> entries(Segment.Chunk chunk) throws IOException {
        Blocks.Builder bytes = new Blocks.Builder(Long.MAX_VALUE);
        try (FileChannel file = open()) {
            verify(file, chunk, block -> bytes.add(Blocks.of(block)));
        }
        try {
            return ArchivedEntries.fromBlocks(bytes.build());
        } catch (MalformedException unknown) {
            throw new IOException(path() + " cannot be read by this build. " + unknown.getMessage(), unknown);
        }
    }

    /** Verifies the checksums of all chunks, without keeping any in the heap. */
    void verifyEntries(Segment segment) throws IOException {
        try (FileChannel file = open()) {
            for (Segment.Part part : segment.parts()) {
                for (Segment.Chunk chunk : part.chunks()) {
                    verify(file, chunk, block -> {});
                }
            }
        }
    }

    private void verify(FileChannel file, Segment.Chunk chunk, Consumer<byte[]> blocks) throws IOException {
        CRC32C checksum = new CRC32C();
        for (int at = 0; at < chunk.bytes(); at += Blocks.BLOCK_BYTES) {
            byte[] block = read(file, chunk.offset() + at, Math.min(Blocks.BLOCK_BYTES, chunk.bytes() - at));
            checksum.update(block);
            blocks.accept(block);
        }
        if ((int) checksum.getValue() != chunk.checksum()) {
            throw new DamagedFile(path(), "is corrupt: the checksum of its entries does not match");
        }
    }

    private FileChannel open() throws IOException {
        try {
            return FileChannel.open(path());
        } catch (NoSuchFileException missing) {
            throw new DamagedFile(path(), "is missing");
        } catch (AccessDeniedException denied) {
            throw new IOException("This user may not read " + path() + ".", denied);
        }
    }

    private byte[] read(FileChannel file, long offset, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (file.read(bytes, offset + bytes.position()) < 0) {
                throw new DamagedFile(path(), "is truncated");
            }
        }
        return bytes.array();
    }
}
