package io.murmuration.persistence;

import io.murmuration.persistence.disk.DirectoryInUseException;
import io.murmuration.persistence.disk.Disk;
import java.io.Closeable;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * An in-memory disk that tracks fsyncs, counts its operations and can fail or crash at any of them.
 *
 * <p>As on a real disk, data without an fsync may be lost, kept or partly kept: bytes in sectors of 512, and directory
 * entries individually. A failed fsync drops its data, and the next one does not write it (ATC'20).
 */
public final class FaultyDisk implements Disk {

    /** What happens at one operation. */
    public enum Fault {
        /** The process dies before the operation takes effect. */
        CRASH_BEFORE,
        /** The process dies after the operation took effect, before the call returns. */
        CRASH_AFTER,
        /** The process dies in the middle of a write. */
        CRASH_WITHIN,
        /** The operation fails without effect. */
        FAIL,
        /** A write stores half of the bytes and returns that count. */
        SHORT,
        /** A write stores half of the bytes, and then the disk stays full. */
        FULL,
        /** The operation finds no space, once. As on NFS, a write also loses the file's earlier unforced writes. */
        NO_SPACE
    }

    /** The process is dead; nothing reaches the disk any more. */
    public static final class Crashed extends Error {
        private static final long serialVersionUID = 1L;

        Crashed(String message) {
            super(message, null, false, false);
        }
    }

    private final DiskImage image;
    private final Set<Path> locked = new HashSet<>();
    private final Map<Integer, Fault> faults = new HashMap<>();
    private final Set<Path> unreadable = new HashSet<>();
    private final List<String> operations = new ArrayList<>();
    private boolean crashed;
    private boolean full;
    private boolean forceIgnored;
    private int secondForces;
    private volatile Runnable beforeSegmentForce = () -> {};

    public FaultyDisk(Path... existingFolders) {
        this(new DiskImage(Set.of(existingFolders)), false);
    }

    private FaultyDisk(DiskImage image, boolean forceIgnored) {
        this.image = image;
        this.forceIgnored = forceIgnored;
    }

    /** Lets a fault happen at the operation of that number, counted from 0. */
    public FaultyDisk at(int operation, Fault fault) {
        faults.put(operation, fault);
        return this;
    }

    /** Whether the file cannot be read, as when a sector of it has gone bad. */
    public synchronized FaultyDisk unreadable(Path file, boolean gone) {
        if (gone) {
            unreadable.add(file);
        } else {
            unreadable.remove(file);
        }
        return this;
    }

    /** Makes every later fsync a no-op, a fault that the checker must detect. */
    public FaultyDisk ignoringForce() {
        forceIgnored = true;
        return this;
    }

    /** Runs an action before each later fsync of a segment, on the thread that calls it. */
    public void beforeSegmentForce(Runnable action) {
        beforeSegmentForce = action;
    }

    public synchronized List<String> operations() {
        return List.copyOf(operations);
    }

    public synchronized boolean isCrashed() {
        return crashed;
    }

    /** How often a file was fsynced again after a failed fsync. */
    public synchronized int secondForces() {
        return secondForces;
    }

    /** The process dies here. */
    synchronized void crash() {
        crashed = true;
    }

    /** The disk after a process kill. The page cache survives, so nothing is lost and nothing becomes durable. */
    public synchronized FaultyDisk afterKill() {
        return new FaultyDisk(image.afterKill(), forceIgnored);
    }

    /** The disk after a power failure. */
    public synchronized FaultyDisk afterPowerFailure(DiskImage.Outage outage, long seed) {
        return new FaultyDisk(image.afterPowerFailure(outage, seed), forceIgnored);
    }

    /** Changes a file's bytes directly, to simulate corruption. */
    public synchronized void tamper(Path file, UnaryOperator<byte[]> change) {
        image.tamper(file, change);
    }

    /** Puts a file there, durably. */
    public synchronized void put(Path file, byte[] content) {
        image.put(file, content);
    }

    public synchronized byte[] content(Path file) {
        return image.content(file);
    }

    public synchronized void remove(Path file) {
        image.remove(file);
    }

    public synchronized List<Path> files() {
        return image.files();
    }

    /** The effect of an operation. */
    @FunctionalInterface
    private interface Effect<T> {
        T run() throws IOException;
    }

    private <T> T operate(String what, Effect<T> effect) throws IOException {
        if (crashed) {
            throw new Crashed("dead before " + what);
        }
        int number = operations.size();
        operations.add(what);
        Fault fault = faults.get(number);
        if (fault == Fault.FAIL) {
            throw new IOException("injected failure of " + what);
        }
        if (fault == Fault.NO_SPACE) {
            throw new IOException("No space left on device");
        }
        if (fault == Fault.CRASH_BEFORE || fault == Fault.CRASH_WITHIN) {
            crashed = true;
            throw new Crashed("died before " + what);
        }
        T result = effect.run();
        if (fault == Fault.CRASH_AFTER) {
            crashed = true;
            throw new Crashed("died after " + what);
        }
        return result;
    }

    @Override
    public synchronized Disk.File openForReading(Path file) throws IOException {
        return operate("open " + file.getFileName(), () -> {
            DiskImage.Inode inode = image.names.get(file);
            if (inode == null) {
                throw new FileNotFoundException(file.toString());
            }
            return new MemoryFile(file, inode);
        });
    }

    @Override
    public synchronized Disk.File openForWriting(Path file) throws IOException {
        return operate("openForWriting " + file.getFileName(), () -> new MemoryFile(file, image.inode(file)));
    }

    @Override
    public synchronized Disk.File create(Path file) throws IOException {
        return operate("create " + file.getFileName(), () -> {
            if (image.names.containsKey(file)) {
                throw new FileAlreadyExistsException(file.toString());
            }
            DiskImage.Inode inode = new DiskImage.Inode();
            image.change(new DiskImage.NameChange(null, file, inode));
            return new MemoryFile(file, inode);
        });
    }

    @Override
    public synchronized boolean isFolder(Path path) {
        return image.folders.contains(path);
    }

    @Override
    public synchronized boolean exists(Path path) {
        return image.folders.contains(path) || image.names.containsKey(path);
    }

    @Override
    public synchronized void createFolder(Path folder) throws IOException {
        operate("mkdir " + folder.getFileName(), () -> image.folders.add(folder) && image.unforcedFolders.add(folder));
    }

    @Override
    public synchronized List<String> list(Path folder) throws IOException {
        return operate(
                "list " + folder.getFileName(),
                () -> image.names.keySet().stream()
                        .filter(path -> folder.equals(path.getParent()))
                        .map(path -> path.getFileName().toString())
                        .toList());
    }

    @Override
    public synchronized void rename(Path from, Path to) throws IOException {
        operate("rename " + to.getFileName(), () -> {
            image.change(new DiskImage.NameChange(from, to, image.inode(from)));
            return true;
        });
    }

    @Override
    public synchronized void delete(Path file) throws IOException {
        operate("delete " + file.getFileName(), () -> {
            if (!image.names.containsKey(file)) {
                throw new FileNotFoundException(file.toString());
            }
            image.change(new DiskImage.NameChange(file, null, null));
            return true;
        });
    }

    @Override
    public synchronized void forceFolder(Path folder) throws IOException {
        operate("forceFolder " + folder.getFileName(), () -> {
            if (!forceIgnored) {
                image.forceNames(folder);
            }
            return true;
        });
    }

    @Override
    public synchronized Closeable lock(Path file) throws IOException {
        return operate("lock", () -> {
            if (!locked.add(file)) {
                throw new DirectoryInUseException(file + " is locked");
            }
            return () -> locked.remove(file);
        });
    }

    private final class MemoryFile implements Disk.File {

        private final Path path;
        private final DiskImage.Inode inode;
        private volatile boolean closed;

        MemoryFile(Path path, DiskImage.Inode inode) {
            this.path = path;
            this.inode = inode;
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            synchronized (FaultyDisk.this) {
                return operate("read " + path.getFileName(), () -> {
                    if (unreadable.contains(path)) {
                        throw new IOException("Input/output error");
                    }
                    if (position >= inode.cache.length) {
                        return -1;
                    }
                    int count = (int) Math.min(target.remaining(), inode.cache.length - position);
                    target.put(inode.cache, (int) position, count);
                    return count;
                });
            }
        }

        @Override
        public int write(ByteBuffer source, long position) throws IOException {
            if (closed) {
                throw new ClosedChannelException();
            }
            synchronized (FaultyDisk.this) {
                Fault fault = crashed ? null : faults.get(operations.size());
                if (fault == Fault.NO_SPACE) {
                    inode.unforced.clear();
                }
                boolean half = fault == Fault.SHORT || fault == Fault.FULL || fault == Fault.CRASH_WITHIN;
                int count = half ? source.remaining() / 2 : source.remaining();
                if (fault == Fault.FULL || fault == Fault.CRASH_WITHIN) {
                    store(source, position, count);
                    full = full || fault == Fault.FULL;
                }
                return operate("write " + path.getFileName() + " " + position + "+" + count, () -> {
                    if (full) {
                        throw new IOException("No space left on device");
                    }
                    store(source, position, count);
                    return count;
                });
            }
        }

        private void store(ByteBuffer source, long position, int count) {
            byte[] bytes = new byte[count];
            source.get(bytes);
            inode.cache = DiskImage.put(inode.cache, position, bytes);
            inode.unforced.add(new DiskImage.Write(position, bytes));
        }

        @Override
        public void force(boolean metadata) throws IOException {
            if (path.toString().contains(".wal")) {
                beforeSegmentForce.run();
            }
            synchronized (FaultyDisk.this) {
                if (inode.forceFailed) {
                    secondForces++;
                }
                if (!crashed && faults.get(operations.size()) == Fault.FAIL) {
                    // The kernel marks the pages clean: they are read as written and never stored.
                    inode.forceFailed = true;
                    inode.unforced.clear();
                }
                operate("force " + path.getFileName() + " " + metadata, () -> {
                    boolean grows = inode.cache.length > inode.durable.length;
                    if (!forceIgnored) {
                        for (DiskImage.Write write : inode.unforced) {
                            boolean insideOldSize = write.position() + write.bytes().length <= inode.durable.length;
                            if (metadata || insideOldSize || !grows) {
                                inode.durable = DiskImage.put(inode.durable, write.position(), write.bytes());
                            }
                        }
                        if (metadata || !grows) {
                            inode.unforced.clear();
                        }
                    }
                    return true;
                });
            }
        }

        @Override
        public long size() throws IOException {
            synchronized (FaultyDisk.this) {
                return operate("size " + path.getFileName(), () -> (long) inode.cache.length);
            }
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
