package io.murmuration.http;

import io.murmuration.spi.HttpMemory;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The events that a node has last read for the streams of all its feeds. They take an eighth of the memory for HTTP and
 * at most 16 MiB, unless one page is larger. Thread-safe.
 */
final class EventCache {
    private static final long BYTES_MAX = 16 << 20;

    /** The objects and the offset of one event. */
    private static final int OVERHEAD_BYTES = 224;

    private static final int STRING_BYTES = 48;

    /**
     * @param partition null if the machine has none
     * @param endsPage whether it is the last of those that were read together
     * @param unreadable whether the text is the reason why it cannot be sent
     */
    @SuppressWarnings("ArrayRecordComponent") // equal only if they share their text
    record Event(String offset, @Nullable String partition, byte[] text, boolean endsPage, boolean unreadable) {
        long bytes() {
            return (long) OVERHEAD_BYTES
                    + text.length
                    + (partition == null ? 0 : STRING_BYTES + 2L * partition.length());
        }
    }

    private record Key(Object shard, String after) {}

    private final HttpMemory memory;

    /** The oldest is first. */
    private final Map<Key, Event> events = new LinkedHashMap<>();

    private long held;

    EventCache(HttpMemory memory) {
        this.memory = memory;
    }

    synchronized @Nullable Event after(Object shard, String offset) {
        return events.get(new Key(shard, offset));
    }

    /** Adds the consecutive events after an offset. */
    synchronized void add(Object shard, String offset, List<Event> page) {
        long before = held;
        long room = Math.min(BYTES_MAX, memory.limit() / 8)
                - page.stream().mapToLong(Event::bytes).sum();
        for (Iterator<Event> oldest = events.values().iterator(); held > room && oldest.hasNext(); oldest.remove()) {
            held -= oldest.next().bytes();
        }
        String after = offset;
        for (Event event : page) {
            held += events.putIfAbsent(new Key(shard, after), event) == null ? event.bytes() : 0;
            after = event.offset();
        }
        memory.add(held - before);
    }

    synchronized void forget(Object shard) {
        long before = held;
        events.keySet().removeIf(key -> key.shard().equals(shard));
        held = events.values().stream().mapToLong(Event::bytes).sum();
        memory.add(held - before);
    }
}
