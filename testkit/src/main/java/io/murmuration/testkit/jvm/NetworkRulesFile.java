package io.murmuration.testkit.jvm;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shares {@link NetworkRules} between processes. Writers take a lock, and readers never wait. Thread-safe. */
final class NetworkRulesFile {
    private final Path file;
    private final Path lock;
    /** Grows by one byte with each change, so that one system call tells whether the rules must be read again. */
    private final Path changes;

    NetworkRulesFile(Path directory) {
        this.file = directory.resolve("rules");
        this.lock = directory.resolve("lock");
        this.changes = directory.resolve("changes");
    }

    NetworkRules read() {
        try {
            return NetworkRules.read(new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file))));
        } catch (NoSuchFileException none) {
            return new NetworkRules();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read " + file + ". Stop the nodes and delete its directory.", e);
        }
    }

    void change(Consumer<NetworkRules> change) {
        // A file lock excludes only other processes.
        synchronized (NetworkRulesFile.class) {
            try (FileChannel locked = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                locked.lock();
                NetworkRules rules = read();
                change.accept(rules);
                ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                rules.write(new DataOutputStream(bytes));
                Path next = Files.write(file.resolveSibling("rules.next"), bytes.toByteArray());
                Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
                Files.write(changes, new byte[1], StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException("Cannot change the network's rules in " + file + ".", e);
            }
        }
    }

    /** Follows rules that have been changed at least once. */
    Follower follow() throws IOException {
        return new Follower();
    }

    /** A cached copy of the rules, for one thread. */
    final class Follower implements AutoCloseable {
        private final @Nullable Object identity = identity();
        private final FileChannel channel = FileChannel.open(changes);
        private long seen = channel.size();
        private NetworkRules rules = read();

        private Follower() throws IOException {}

        /** The rules, with every change whose call has returned. */
        NetworkRules latest() throws IOException {
            long count = channel.size();
            if (count != seen) {
                seen = count;
                rules = read();
            }
            return rules;
        }

        /** Whether the directory was deleted, even if it has been created again. Callable from any thread. */
        boolean isDeleted() {
            try {
                return !Objects.equals(identity, identity());
            } catch (IOException gone) {
                return true;
            }
        }

        private @Nullable Object identity() throws IOException {
            return Files.readAttributes(changes, BasicFileAttributes.class).fileKey();
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
