package io.murmuration.benchmarks.peers;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * The state machine of the other JVM systems: a map of counters. A command is a key (8 bytes), a delta (8) and padding.
 * A read is only the key. Thread-safe; holding its monitor excludes updates.
 */
public final class CounterStore {
    private final Map<Long, Long> counters = new HashMap<>();

    public CounterStore() {}

    /** Encodes a command that increments a counter, padded to the given size. */
    public static byte[] command(long key, int commandBytes) {
        return ByteBuffer.allocate(Math.max(2 * Long.BYTES, commandBytes))
                .putLong(key)
                .putLong(1)
                .array();
    }

    public static byte[] encode(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    public static long decode(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    public synchronized long apply(ByteBuffer command) {
        return add(command.getLong(command.position()), command.getLong(command.position() + Long.BYTES));
    }

    public synchronized long add(long key, long delta) {
        return counters.merge(key, delta, Long::sum);
    }

    public synchronized long get(long key) {
        return counters.getOrDefault(key, 0L);
    }

    public synchronized void save(DataOutput out) throws IOException {
        out.writeInt(counters.size());
        for (Map.Entry<Long, Long> counter : counters.entrySet()) {
            out.writeLong(counter.getKey());
            out.writeLong(counter.getValue());
        }
    }

    public void save(Path file) throws IOException {
        try (DataOutputStream out = new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file)))) {
            save(out);
        }
    }

    public synchronized void load(DataInput in) throws IOException {
        counters.clear();
        for (int left = in.readInt(); left > 0; left--) {
            counters.put(in.readLong(), in.readLong());
        }
    }

    public void load(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)))) {
            load(in);
        }
    }
}
