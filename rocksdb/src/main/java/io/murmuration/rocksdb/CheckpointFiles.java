package io.murmuration.rocksdb;

import io.murmuration.actor.table.TableDirectory;
import io.murmuration.core.model.table.TableFailed;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a checkpoint of a database, and a database of a checkpoint. RocksDB never modifies a table file, so the two
 * share those as hard links. A file that cannot be linked, for whatever reason, is copied and fsynced instead.
 */
final class CheckpointFiles {
    static final String CURRENT = "CURRENT";
    static final String TABLE_SUFFIX = ".sst";

    private static final Logger LOG = LoggerFactory.getLogger(CheckpointFiles.class);
    private static final int BUFFER_BYTES = 256 << 10;
    private static final AtomicBoolean WARNED = new AtomicBoolean();

    private CheckpointFiles() {}

    /** Durably writes a checkpoint into a new directory. After a failure, the caller deletes that. */
    static void create(RocksDB db, Path directory) throws RocksDBException, IOException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(directory.toString());
        } catch (RocksDBException e) {
            if (!mayBeRefusedLink(e) || Files.exists(directory) || !RocksLibrary.canPauseDeletions()) {
                throw e;
            }
            db.disableFileDeletions();
            try {
                assemble(Path.of(db.getName()), db.getLiveFiles(true), directory);
            } finally {
                db.enableFileDeletions();
            }
        }
    }

    /** RocksDB copies after EXDEV and ENOTSUP, but FAT and many FUSE file systems refuse a link with EPERM. */
    static boolean mayBeRefusedLink(RocksDBException failure) {
        Status status = failure.getStatus();
        return status != null
                && status.getCode() == Status.Code.IOError
                && status.getSubCode() != Status.SubCode.NoSpace;
    }

    private static void assemble(Path database, RocksDB.LiveFiles live, Path directory) throws IOException {
        Files.createDirectory(directory);
        for (String each : live.files) {
            String name = Path.of(each).getFileName().toString();
            if (name.startsWith("MANIFEST")) {
                // A compaction may meanwhile append to the manifest, or replace it.
                copy(database.resolve(name), directory.resolve(name), live.manifestFileSize);
                try (FileOutputStream current =
                        new FileOutputStream(directory.resolve(CURRENT).toFile())) {
                    current.write((name + "\n").getBytes(StandardCharsets.ISO_8859_1));
                    current.getFD().sync();
                }
            } else if (!name.equals(CURRENT)) {
                linkOrCopy(database.resolve(name), directory.resolve(name));
            }
        }
        TableDirectory.fsync(directory);
    }

    /** Fills the empty directory of a database, which no restart uses, and returns the names of the files. */
    static Set<String> unpack(Path checkpoint, Path directory) throws IOException {
        Set<String> names = new HashSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(checkpoint)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                names.add(name);
                if (name.endsWith(TABLE_SUFFIX)) {
                    linkOrCopy(file, directory.resolve(name));
                } else {
                    Files.copy(file, directory.resolve(name));
                }
            }
        }
        return names;
    }

    private static void linkOrCopy(Path file, Path target) throws IOException {
        try {
            Files.createLink(target, file);
        } catch (IOException | UnsupportedOperationException refused) {
            copy(file, target, Files.size(file));
            if (!WARNED.getAndSet(true)) {
                LOG.warn(
                        "Entity stores copy their files, because a hard link was refused ({}). That takes time and disk"
                                + " space at each snapshot and start. Move the data directory to a file system with"
                                + " hard links.",
                        refused.toString());
            }
        }
    }

    /** Even a working table's copy needs the fsync, because a later checkpoint may succeed in linking to it. */
    private static void copy(Path file, Path target, long bytes) throws IOException {
        // Unlike channels, these streams do not fail when the thread is interrupted.
        try (FileInputStream in = new FileInputStream(file.toFile());
                FileOutputStream out =
                        new FileOutputStream(Files.createFile(target).toFile())) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (long left = bytes; left > 0; ) {
                int read = read(in, buffer, (int) Math.min(left, buffer.length), file);
                if (read < 0) {
                    throw new EOFException(file + " is shorter than " + bytes + " bytes");
                }
                out.write(buffer, 0, read);
                left -= read;
            }
            out.getFD().sync();
        }
    }

    /** A restart would meet a bad sector again, so it counts as corruption, unless other files are unreadable too. */
    private static int read(InputStream in, byte[] buffer, int bytes, Path file) throws IOException {
        try {
            return in.read(buffer, 0, bytes);
        } catch (IOException e) {
            Files.readAllBytes(file.resolveSibling(CURRENT));
            throw TableFailed.corrupt(file + ": " + e.getMessage(), e);
        }
    }
}
