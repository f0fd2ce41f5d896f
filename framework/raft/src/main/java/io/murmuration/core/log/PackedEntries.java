package io.murmuration.core.log;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.Payload;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores consecutive entries as bytes in a few large arrays. Entries kept for followers are rarely read, and as objects
 * every garbage collection would copy them. Each read creates a new entry. Arrays are reused after their entries are
 * dropped, so a log of constant length creates no garbage. The caller tracks the terms. On the hot path. Not
 * thread-safe.
 */
final class PackedEntries {
    /** The maximum chunk size, unless one entry is larger. With its header it fills a G1 region of a small heap. */
    static final int CHUNK_BYTES = (1 << 20) - 64;
    /** The size of the first chunk, so that a short log is small. Each new chunk doubles it. */
    private static final int SMALLEST_BYTES = 4 << 10;
    /** The minimum size of a chunk that is kept for reuse. */
    private static final int SPARE_BYTES = 32 << 10;
    /** Entries that are kept as objects fill no chunk, so it would otherwise never be freed. */
    private static final int ENTRIES_MAX = 1 << 15;
    /** Time, session, sequence number, lowest, serializer, manifest, length of the result. */
    private static final int HEADER_BYTES = 4 * Long.BYTES + 3 * Integer.BYTES;

    private static final int NO_RESULT = -1;

    /** In order; only the first may begin with entries that were dropped. */
    private final ArrayList<Chunk> chunks = new ArrayList<>();
    /** The entries that are not commands, or are too large to copy, by index. */
    private final NavigableMap<Long, Entry> others = new TreeMap<>();

    /** Chunks kept for reuse. After each drop, their total size is at most that of the remaining entries. */
    private final ArrayDeque<Chunk> spares = new ArrayDeque<>();

    private long spareBytes;
    private long next;
    private long bytes;
    private int chunkBytes = SMALLEST_BYTES;
    private int chunkBytesMax = CHUNK_BYTES;

    /** Creates an empty store whose first entry will have this index. */
    PackedEntries(long first) {
        next = first;
    }

    /** One array and the entries in it. */
    private static final class Chunk {
        private final ByteBuffer content;
        private long first;
        /** The size of all entries before this chunk, from an arbitrary origin. */
        private long offset;

        /** The number of entries, including dropped ones. */
        private int count;
        /** The number of entries dropped from the front. */
        private int dropped;

        /** Where each entry ends in the content. */
        private int[] ends = new int[16];
        /** The sum of {@link Entry#size} up to each entry. */
        private long[] sizes = new long[16];

        private final List<String> manifests = new ArrayList<>();
        private final Map<String, Integer> numbers = new HashMap<>();

        Chunk(long first, int bytes) {
            this.first = first;
            this.content = ByteBuffer.allocate(bytes);
        }

        /** Clears the chunk for reuse, starting at this index. */
        void restart(long next) {
            content.clear();
            first = next;
            count = 0;
            dropped = 0;
            manifests.clear();
            numbers.clear();
        }

        long last() {
            return first + count - 1;
        }

        int place(long index) {
            return (int) (index - first);
        }

        int capacity() {
            return content.capacity();
        }

        int end(int place) {
            return place < 0 ? 0 : ends[place];
        }

        /** The sum of sizes up to this place, exclusive. */
        long before(int place) {
            return place == 0 ? 0 : sizes[place - 1];
        }

        long size() {
            return before(count) - before(dropped);
        }

        void add(int size) {
            if (count == ends.length) {
                ends = Arrays.copyOf(ends, 2 * count);
                sizes = Arrays.copyOf(sizes, 2 * count);
            }
            ends[count] = content.position();
            sizes[count] = before(count) + size;
            count++;
        }

        void put(Entry entry, Payload.Proposed command, byte @Nullable [] result) {
            Encoded encoded = command.command();
            content.putLong(entry.timeMillis())
                    .putLong(command.session())
                    .putLong(command.sequence())
                    .putLong(command.lowest())
                    .putInt(encoded.serializer())
                    .putInt(number(encoded.manifest()))
                    .putInt(result == null ? NO_RESULT : result.length)
                    .put(encoded.bytes());
            if (result != null) {
                content.put(result);
            }
        }

        Entry get(EntryId id, int place) {
            int at = end(place - 1);
            int resultBytes = content.getInt(at + HEADER_BYTES - Integer.BYTES);
            int commandEnd = ends[place] - Math.max(0, resultBytes);
            Encoded command = new Encoded(
                    content.getInt(at + 4 * Long.BYTES),
                    manifests.get(content.getInt(at + 4 * Long.BYTES + Integer.BYTES)),
                    Arrays.copyOfRange(content.array(), at + HEADER_BYTES, commandEnd));
            Payload payload = new Payload.Proposed(
                    content.getLong(at + Long.BYTES),
                    content.getLong(at + 2 * Long.BYTES),
                    content.getLong(at + 3 * Long.BYTES),
                    command);
            if (resultBytes != NO_RESULT) {
                payload = new Payload.Evaluated(payload, Arrays.copyOfRange(content.array(), commandEnd, ends[place]));
            }
            return new Entry(id, content.getLong(at), payload);
        }

        void truncate(int keep) {
            content.position(end(keep - 1));
            count = keep;
        }

        private int number(String manifest) {
            Integer known = numbers.get(manifest);
            if (known != null) {
                return known;
            }
            manifests.add(manifest);
            numbers.put(manifest, manifests.size() - 1);
            return manifests.size() - 1;
        }
    }

    /** The sum of {@link Entry#size} over all entries. */
    long bytes() {
        return bytes;
    }

    /** The additional size of the chunks kept for reuse. */
    long spareBytes() {
        return spareBytes;
    }

    /** Appends an entry, which must have the next index. */
    void add(Entry entry) {
        byte[] result = entry.payload() instanceof Payload.Evaluated evaluated ? evaluated.result() : null;
        int resultBytes = result == null ? 0 : result.length;
        Payload.Proposed command = entry.payload().unevaluated() instanceof Payload.Proposed proposed
                        && proposed.command().bytes().length + resultBytes < Entry.SHARED_BYTES_MIN
                ? proposed
                : null;
        int needed = command == null ? 0 : HEADER_BYTES + command.command().bytes().length + resultBytes;
        Chunk chunk = chunkFor(needed);
        if (command == null) {
            others.put(next, entry);
        } else {
            chunk.put(entry, command, result);
        }
        int size = entry.size();
        chunk.add(size);
        bytes += size;
        next++;
    }

    /**
     * Returns one entry.
     *
     * @param id its index, which must be present, and its term
     */
    Entry get(EntryId id) {
        Chunk chunk = chunks.get(chunkOf(id.index()));
        int place = chunk.place(id.index());
        if (chunk.end(place) > chunk.end(place - 1)) {
            return chunk.get(id, place);
        }
        return Objects.requireNonNull(
                others.get(id.index()), "an entry without packed bytes must be stored as an object");
    }

    /** {@link Entry#size} of one entry. */
    long size(long index) {
        Chunk chunk = chunks.get(chunkOf(index));
        int place = chunk.place(index);
        return chunk.sizes[place] - chunk.before(place);
    }

    /** The size of the entries after any index. */
    long bytesAfter(long index) {
        if (chunks.isEmpty() || index >= next - 1) {
            return 0;
        }
        if (index < chunks.get(0).first + chunks.get(0).dropped) {
            return bytes;
        }
        Chunk chunk = chunks.get(chunkOf(index));
        return endOffset() - chunk.offset - chunk.sizes[chunk.place(index)];
    }

    private long endOffset() {
        return chunks.isEmpty() ? 0 : newest().offset + newest().before(newest().count);
    }

    /** Removes all entries from this index on. */
    void truncate(long from) {
        while (!chunks.isEmpty() && newest().first + newest().dropped >= from) {
            bytes -= chunks.remove(chunks.size() - 1).size();
        }
        if (!chunks.isEmpty() && newest().last() >= from) {
            Chunk chunk = newest();
            bytes -= chunk.size();
            chunk.truncate(chunk.place(from));
            bytes += chunk.size();
        }
        others.tailMap(from, true).clear();
        next = Math.min(next, from);
    }

    /** Drops the entries up to this index, which must be present. */
    void dropTo(long index) {
        int gone = 0;
        while (gone < chunks.size() && chunks.get(gone).last() <= index) {
            bytes -= chunks.get(gone).size();
            gone++;
        }
        chunks.subList(0, gone).forEach(this::spare);
        chunks.subList(0, gone).clear();
        if (!chunks.isEmpty() && chunks.get(0).first <= index) {
            Chunk chunk = chunks.get(0);
            bytes -= chunk.size();
            chunk.dropped = Math.max(chunk.dropped, chunk.place(index + 1));
            bytes += chunk.size();
        }
        others.headMap(index, true).clear();
        while (spareBytes > bytes) {
            spareBytes -= spares.remove().capacity();
        }
    }

    /** Drops all entries. The next one will have this index. */
    void restart(long first) {
        chunks.clear();
        others.clear();
        spares.clear();
        spareBytes = 0;
        bytes = 0;
        next = first;
        chunkBytes = SMALLEST_BYTES;
    }

    /** The lowest index above {@code floor} from which the entries up to {@code end} fit into {@code bytesMax}. */
    long firstWithin(long floor, long end, long bytesMax) {
        long left = bytesMax;
        long index = end;
        while (index > floor) {
            Chunk chunk = chunks.get(chunkOf(index));
            int place = chunk.place(index);
            long whole = chunk.sizes[place] - chunk.before(chunk.dropped);
            if (whole > left) {
                while (index > floor && size(index) <= left) {
                    left -= size(index);
                    index--;
                }
                break;
            }
            left -= whole;
            index = chunk.first + chunk.dropped - 1;
        }
        return Math.max(index, floor) + 1;
    }

    /** Limits the chunk size. Chunks are freed whole, so a log with little memory needs small ones. */
    void chunkBytesMax(long most) {
        chunkBytesMax = (int) Math.max(SMALLEST_BYTES, Math.min(CHUNK_BYTES, most));
        if (spares.removeIf(chunk -> chunk.capacity() > chunkBytesMax)) {
            spareBytes = spares.stream().mapToLong(Chunk::capacity).sum();
        }
    }

    private void spare(Chunk chunk) {
        int capacity = chunk.capacity();
        if (capacity >= SPARE_BYTES && capacity <= chunkBytesMax) {
            spares.add(chunk);
            spareBytes += capacity;
        }
    }

    private Chunk newest() {
        return chunks.get(chunks.size() - 1);
    }

    private Chunk chunkFor(int needed) {
        if (chunks.isEmpty() || newest().content.remaining() < needed || newest().count == ENTRIES_MAX) {
            long offset = endOffset();
            Chunk spare = spares.poll();
            spareBytes -= spare == null ? 0 : spare.capacity();
            if (spare != null && spare.capacity() >= needed) {
                spare.restart(next);
                chunks.add(spare);
            } else {
                chunks.add(new Chunk(next, Math.max(Math.min(chunkBytes, chunkBytesMax), needed)));
                chunkBytes = Math.min(2 * chunkBytes, CHUNK_BYTES);
            }
            newest().offset = offset;
        }
        return newest();
    }

    /** Finds an entry's chunk. Checks the newest first, because older ones are read only for lagging readers. */
    private int chunkOf(long index) {
        if (chunks.isEmpty() || index < chunks.get(0).first + chunks.get(0).dropped || index >= next) {
            throw new IndexOutOfBoundsException(index + " is out of bounds: the entries end before " + next + ".");
        }
        int low = 0;
        int high = chunks.size() - 1;
        if (newest().first <= index) {
            return high;
        }
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (chunks.get(middle).first <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
