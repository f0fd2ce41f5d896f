package io.murmuration.persistence.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Writes a file from its beginning, without a buffer. It neither fsyncs nor closes the file. */
public final class FileOutput extends OutputStream {

    private final Disk.File file;
    private long position;

    public FileOutput(Disk.File file) {
        this.file = file;
    }

    @Override
    public void write(int octet) throws IOException {
        write(new byte[] {(byte) octet}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        DiskIo.writeFully(file, ByteBuffer.wrap(bytes, offset, length), position);
        position += length;
    }
}
