package io.murmuration.data.archive;

import io.murmuration.core.model.Blocks;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.zip.CRC32C;

/** Writes one {@link SegmentFile}, which appears under its name only when it is complete and durable. Thread-safe. */
public final class SegmentWriter implements Closeable {
    /** Ends the names of files that are being written. A copy of the archive needs none of them. */
    public static final String PARTIAL = ".partial";

    private final Path timeline;
    private final Path partial;
    private final FileChannel file;

    /** Only its owner can read the file. */
    public SegmentWriter(Path timeline) throws IOException {
        this.timeline = timeline;
        this.partial = Files.createTempFile(timeline, "", PARTIAL);
        this.file = FileChannel.open(partial, StandardOpenOption.WRITE);
    }

    /** Appends the {@code ArchivedEntries} from one index to another, and returns what the description must list. */
    public synchronized Segment.Chunk append(long first, long last, Blocks entries) throws IOException {
        long offset = file.position();
        OutputStream out = Channels.newOutputStream(file);
        CRC32C checksum = new CRC32C();
        for (byte[] block : entries.arrays()) {
            checksum.update(block);
            out.write(block);
        }
        return new Segment.Chunk(first, last, offset, Math.toIntExact(entries.size()), (int) checksum.getValue());
    }

    public synchronized long bytes() throws IOException {
        return file.position();
    }

    public synchronized SegmentFile complete(Segment segment) throws IOException {
        byte[] description = SegmentFormat.toBytes(segment);
        OutputStream out = Channels.newOutputStream(file);
        out.write(description);
        out.write(ByteBuffer.allocate(Integer.BYTES).putInt(description.length).array());
        file.force(true);
        file.close();
        SegmentFile named = new SegmentFile(timeline, segment.sequence(), SegmentFile.hashOf(description));
        Files.move(partial, named.path(), StandardCopyOption.ATOMIC_MOVE);
        forceDirectory(timeline);
        return named;
    }

    /** Windows cannot open a directory. */
    static void forceDirectory(Path directory) throws IOException {
        if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            try (FileChannel channel = FileChannel.open(directory)) {
                channel.force(true);
            }
        }
    }

    /** Discards the file unless it is complete. */
    @Override
    public synchronized void close() throws IOException {
        file.close();
        Files.deleteIfExists(partial);
    }
}
