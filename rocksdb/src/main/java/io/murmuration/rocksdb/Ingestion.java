package io.murmuration.rocksdb;

import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.TableFailed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/**
 * Writes the sorted rows of a new database straight into files of its last level, without a write buffer. Only the
 * index and filter of one file are in memory. That file is in the database's directory, which no restart uses. One
 * thread at a time may use it.
 */
final class Ingestion implements AutoCloseable {
    static final String FILE = "incoming.sst";

    /** RocksDB's 1 MiB would add up, because many groups may wait for their next chunks at once. */
    private static final int BUFFER_BYTES = 64 << 10;

    private final RocksDB db;
    private final Options format;
    private final TableVolume volume;
    private final Path file;
    private @Nullable SstFileWriter writer;
    private long rowBytes;

    Ingestion(RocksDB db, Options format, TableVolume volume) {
        this.db = db;
        this.format = format;
        this.volume = volume;
        this.file = Path.of(db.getName(), FILE);
    }

    void add(Row row) throws RocksDBException {
        SstFileWriter open = writer == null ? beginFile() : writer;
        open.put(row.key(), row.value());
        rowBytes += row.key().length + row.value().length;
        // The index grows with the rows, however well they compress.
        if (open.fileSize() >= volume.fileBytes() || rowBytes >= volume.stepBytes()) {
            endFile();
        }
    }

    private SstFileWriter beginFile() throws RocksDBException {
        try (EnvOptions output = new EnvOptions().setAllowFallocate(false).setWritableFileMaxBufferSize(BUFFER_BYTES)) {
            writer = new SstFileWriter(output, format);
        }
        writer.open(file.toString());
        rowBytes = 0;
        return writer;
    }

    /** Makes all rows so far a part of the database. */
    void endFile() throws RocksDBException {
        if (writer == null) {
            return;
        }
        writer.finish();
        close();
        try {
            ingest(true);
        } catch (RocksDBException e) {
            if (!CheckpointFiles.mayBeRefusedLink(e)) {
                throw e;
            }
            ingest(false);
        }
        try {
            // The next file must not overwrite one that RocksDB has linked to.
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw TableFailed.disk(e.toString(), e);
        }
    }

    private void ingest(boolean link) throws RocksDBException {
        try (IngestExternalFileOptions options = new IngestExternalFileOptions().setMoveFiles(link)) {
            db.ingestExternalFile(List.of(file.toString()), options);
        }
    }

    @Override
    public void close() {
        if (writer != null) {
            writer.close();
            writer = null;
        }
    }
}
