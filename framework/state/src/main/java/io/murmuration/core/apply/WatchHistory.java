package io.murmuration.core.apply;

import io.murmuration.core.apply.tables.ReplyLimits;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.Entry;
import io.murmuration.core.model.EntryId;
import io.murmuration.core.model.request.SourcedCommand;
import io.murmuration.machine.Changed;
import io.murmuration.machine.Command;
import io.murmuration.machine.Meta;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recently applied commands for watchers. It holds every command from {@link #oldest} on, without gaps.
 * The garbage collector copies every surviving object and most commands are never read, so each is stored as a few
 * numbers and its encoded bytes, and decoded on demand. Not thread-safe; on the hot path.
 *
 * <p>Bounded by {@code bytesMax}, which counts the encoded bytes plus {@link #OVERHEAD} for each command. States are
 * not kept, because their size is unknown when they share structure.
 */
final class WatchHistory {
    /** The bytes that a command costs in addition to its encoding: its numbers and spare array capacity. */
    static final int OVERHEAD = 128;

    private static final int LEAST = 256 << 10;
    private static final int FIRST_CAPACITY = 64;
    private static final Encoded NO_VALUE = new Encoded(0, "", new byte[0]);
    /**
     * The longs per command: index, term, time, elapsed time, version and size, position, two serializers, two lengths.
     */
    private static final int NUMBERS = 8;

    /** Without a watcher, the history has no minimum, which many groups could not afford. */
    private boolean watched;

    private final Codec codec;
    private final UUID group;
    private final long settingsMax;
    private long bytesMax;
    private final PagedBuffer pages = new PagedBuffer();
    /** The manifest of a command, or a large command itself. An evicted slot keeps a manifest, which usually recurs. */
    private @Nullable Object[] commands = new Object[FIRST_CAPACITY];
    /** The manifest of a reply, or the {@link Reply} itself if it has no encoded value. */
    private @Nullable Object[] outcomes = new Object[FIRST_CAPACITY];

    private long[] numbers = new long[NUMBERS * FIRST_CAPACITY];
    private int head;
    private int count;
    private long bytes;
    private long added;
    private long origin;
    private long oldest = 1;
    private long newest;
    private int version;

    /**
     * A history that begins with index 1.
     *
     * @param bytesMax the size limit; 0 to keep nothing
     */
    WatchHistory(Codec codec, UUID group, long bytesMax) {
        this.group = group;
        this.codec = codec;
        this.settingsMax = bytesMax;
        this.bytesMax = bytesMax;
    }

    /** Changes the size limit. It never exceeds the configured limit, and otherwise leaves room for one command. */
    void keep(long most) {
        bytesMax = Math.min(settingsMax, Math.max(watched ? LEAST : 1, most));
        while (bytes > bytesMax) {
            drop();
        }
        // The node's memory budget counts only used bytes, so a formerly busy group must release its spare capacity.
        int enough = Math.max(FIRST_CAPACITY, 2 * count);
        if (enough <= commands.length / 4) {
            resize(enough);
        }
    }

    void markWatched() {
        watched = true;
        bytesMax = Math.min(settingsMax, Math.max(LEAST, bytesMax));
    }

    /** Sets the machine version of the commands that follow. */
    void version(int active) {
        version = active;
    }

    /** Clears the history, because the state was restored from a snapshot at this index. */
    void restart(long index) {
        pages.clear();
        commands = new Object[FIRST_CAPACITY];
        outcomes = new Object[FIRST_CAPACITY];
        numbers = new long[NUMBERS * FIRST_CAPACITY];
        head = 0;
        count = 0;
        bytes = 0;
        origin = index;
        oldest = index + 1;
        newest = index;
    }

    /** Adds an applied command, which is wrapped with any caller. */
    void add(EntryId id, LogTime time, Encoded command, Reply reply) {
        newest = id.index();
        if (bytesMax == 0) {
            return;
        }
        if (count == commands.length) {
            resize(2 * count);
        }
        int at = slot(count);
        Encoded value = reply instanceof Reply.Replied replied ? replied.value() : NO_VALUE;
        int size = OVERHEAD + command.size() + ReplyLimits.size(reply);
        boolean shared = command.bytes().length >= Entry.SHARED_BYTES_MIN;
        byte[] copied = shared ? NO_VALUE.bytes() : command.bytes();
        put(commands, at, shared ? command : command.manifest());
        put(outcomes, at, reply instanceof Reply.Replied ? value.manifest() : reply);
        int first = NUMBERS * at;
        numbers[first] = id.index();
        numbers[first + 1] = id.term();
        numbers[first + 2] = time.millis();
        numbers[first + 3] = time.elapsedMillis();
        numbers[first + 4] = pair(version, size);
        numbers[first + 5] = pages.add(copied, value.bytes());
        numbers[first + 6] = pair(command.serializer(), value.serializer());
        numbers[first + 7] = pair(copied.length, value.bytes().length);
        count++;
        bytes += size;
        added += size;
        while (bytes > bytesMax) {
            drop();
        }
    }

    /** Skips the write if the value is equal, because the garbage collector rescans modified parts of an old array. */
    private static void put(@Nullable Object[] all, int at, Object one) {
        if (!one.equals(all[at])) {
            all[at] = one;
        }
    }

    private static long pair(int command, int reply) {
        return ((long) command << Integer.SIZE) | Integer.toUnsignedLong(reply);
    }

    private static int ofCommand(long pair) {
        return (int) (pair >>> Integer.SIZE);
    }

    private static int ofReply(long pair) {
        return (int) pair;
    }

    /** Changes the capacity, which must exceed the current number of commands. */
    private void resize(int capacity) {
        @Nullable Object[] otherCommands = new Object[capacity];
        @Nullable Object[] otherOutcomes = new Object[capacity];
        long[] otherNumbers = new long[NUMBERS * capacity];
        int behind = Math.min(count, commands.length - head);
        int before = count - behind;
        System.arraycopy(commands, head, otherCommands, 0, behind);
        System.arraycopy(commands, 0, otherCommands, behind, before);
        System.arraycopy(outcomes, head, otherOutcomes, 0, behind);
        System.arraycopy(outcomes, 0, otherOutcomes, behind, before);
        System.arraycopy(numbers, NUMBERS * head, otherNumbers, 0, NUMBERS * behind);
        System.arraycopy(numbers, 0, otherNumbers, NUMBERS * behind, NUMBERS * before);
        commands = otherCommands;
        outcomes = otherOutcomes;
        numbers = otherNumbers;
        head = 0;
    }

    private void drop() {
        oldest = indexAt(0) + 1;
        bytes -= sizeAt(0);
        if (commands[head] instanceof Encoded) {
            commands[head] = null;
        }
        if (outcomes[head] instanceof Reply) {
            outcomes[head] = null;
        }
        head = slot(1);
        count--;
        if (count == 0) {
            pages.clear();
        } else {
            pages.dropBefore(numbers[NUMBERS * head + 5]);
        }
    }

    private int slot(int place) {
        return (head + place) % commands.length;
    }

    private long indexAt(int place) {
        return numbers[NUMBERS * slot(place)];
    }

    private long sizeAt(int place) {
        return (int) numbers[NUMBERS * slot(place) + 4];
    }

    private Changed at(int place) {
        int at = slot(place);
        int first = NUMBERS * at;
        Meta meta = new LogTime(numbers[first + 2], numbers[first + 3])
                .meta(numbers[first], numbers[first + 1], group, (int) (numbers[first + 4] >>> Integer.SIZE));
        long serializers = numbers[first + 6];
        long lengths = numbers[first + 7];
        byte[] command = pages.get(numbers[first + 5], 0, ofCommand(lengths));
        Object kept = Objects.requireNonNull(commands[at]);
        Encoded encoded =
                kept instanceof Encoded shared ? shared : new Encoded(ofCommand(serializers), (String) kept, command);
        Object outcome = Objects.requireNonNull(outcomes[at]);
        return new Changed(
                SourcedCommand.callerOf(encoded).map(meta::withCaller).orElse(meta),
                (Command<?>) codec.decode(SourcedCommand.unwrap(encoded)),
                outcome instanceof String manifest
                        ? replied(new Encoded(
                                ofReply(serializers),
                                manifest,
                                pages.get(numbers[first + 5], command.length, ofReply(lengths))))
                        : other(outcome));
    }

    private Changed.Outcome replied(Encoded value) {
        if (new Reply.Replied(value).isVoid()) {
            return new Changed.Replied(Optional.empty());
        }
        try {
            return new Changed.Replied(codec.decode(value));
        } catch (Codec.CodecException undecodable) {
            return new Changed.ReplyLost("The reply cannot be decoded: " + undecodable.getMessage());
        }
    }

    private static Changed.Outcome other(Object reply) {
        return reply instanceof Reply.Declined declined
                ? new Changed.Rejected(declined.reason())
                : new Changed.ReplyLost(((Reply.Unencodable) reply).why());
    }

    /**
     * The commands from an index on, as many as fit into a batch.
     *
     * @param from at least {@link #oldest}
     * @param bytesEnough the size at which the batch is complete
     * @return the next commands in order; empty if none has been applied yet
     * @throws Codec.CodecException if this release cannot decode the first one
     */
    List<Changed> from(long from, int countMax, long bytesEnough) {
        int place = placeOf(from);
        List<Changed> batch = new ArrayList<>(Math.min(countMax, count - place));
        long taken = 0;
        while (place < count && batch.size() < countMax && taken < bytesEnough) {
            try {
                batch.add(at(place));
            } catch (Codec.CodecException ofAnotherRelease) {
                if (batch.isEmpty()) {
                    throw ofAnotherRelease;
                }
                break;
            }
            taken += sizeAt(place);
            place++;
        }
        return batch;
    }

    /** The index of the first command from an index on, which must exist. */
    long firstFrom(long index) {
        return indexAt(placeOf(index));
    }

    /** The first position with at least this index; {@link #count} if there is none. */
    private int placeOf(long index) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (indexAt(middle) < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The index from which the history is complete. */
    long oldest() {
        return oldest;
    }

    /** Whether this node applied the entry at an index, instead of restoring a snapshot that includes it. */
    boolean folded(long index) {
        return index > origin;
    }

    /** The index of the last applied command, or of a snapshot that was restored after it. */
    long newest() {
        return newest;
    }

    /**
     * Whether more than a quarter of the limit was added since {@link #markNotified}, so that watchers must be
     * notified.
     */
    boolean isNotificationDue() {
        return added > bytesMax / 4;
    }

    /** Records that the waiting watchers have been notified. */
    void markNotified() {
        added = 0;
    }

    long bytes() {
        return bytes;
    }

    /** The capacity in commands. Each slot uses memory even when it is empty. */
    int room() {
        return commands.length;
    }
}
