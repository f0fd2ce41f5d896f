package io.murmuration.core.client;

import io.murmuration.core.model.flow.Patience;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Holds the pending commands, indexed by sequence number ({@code sequence}) and by deadline. The owner bounds it:
 * sequence numbers are consecutive and at most {@link CommandTracker#AHEAD_MAX} apart, so they fit into a ring buffer.
 * Not thread-safe.
 */
final class CommandBacklog {
    private static final int PLACES_MIN = 16;

    /** Indexed by sequence number modulo the length, which is a power of two. */
    private @Nullable PendingCommand[] ring = new PendingCommand[PLACES_MIN];

    private final DeadlineQueue<PendingCommand> deadlines = new DeadlineQueue<>();
    private int size;
    private long bytes;

    /** How many commands have each rank of {@link Patience}, and the set of the ranks that have any. */
    private final int[] sizeByRank = new int[Patience.RANKS];

    private int ranks;

    /** The lowest pending sequence number; undefined while the backlog is empty. */
    private long lowest;
    /** The highest sequence number plus one. */
    private long end;
    /** No command below this sequence number is waiting to be sent. */
    private long unsentFrom;

    /** Adds a command. Its sequence number must exceed all those added since {@link #removeAll}. */
    void add(PendingCommand command) {
        long sequence = command.sequence;
        if (size == 0) {
            lowest = sequence;
            unsentFrom = sequence;
        }
        if (sequence - lowest >= ring.length) {
            widen(sequence);
        }
        ring[place(sequence)] = command;
        end = sequence + 1;
        size++;
        Request request = command.request;
        command.expiry = deadlines.set(request.deadline(), request.number(), command);
        bytes += command.command.size();
        count(command, 1);
    }

    private void widen(long sequence) {
        @Nullable PendingCommand[] narrow = ring;
        int places = narrow.length;
        while (sequence - lowest >= places) {
            places *= 2;
        }
        ring = new PendingCommand[places];
        for (PendingCommand command : narrow) {
            if (command != null) {
                ring[place(command.sequence)] = command;
            }
        }
    }

    private int place(long sequence) {
        return (int) sequence & (ring.length - 1);
    }

    void remove(PendingCommand command) {
        ring[place(command.sequence)] = null;
        size--;
        while (size > 0 && ring[place(lowest)] == null) {
            lowest++;
        }
        deadlines.cancel(command.expiry);
        bytes -= command.command.size();
        count(command, -1);
    }

    private void count(PendingCommand command, int sign) {
        int rank = command.request.patience();
        sizeByRank[rank] += sign;
        ranks = holds(rank) ? ranks | 1 << rank : ranks & ~(1 << rank);
    }

    boolean holds(int rank) {
        return sizeByRank[rank] > 0;
    }

    int highestRank() {
        return Patience.highest(ranks);
    }

    /** Removes all commands and returns them in order. */
    List<PendingCommand> removeAll() {
        List<PendingCommand> removed = new ArrayList<>(size);
        for (long sequence = lowest; removed.size() < size; sequence++) {
            PendingCommand command = ring[place(sequence)];
            if (command != null) {
                removed.add(command);
            }
        }
        Arrays.fill(ring, null);
        deadlines.clear();
        Arrays.fill(sizeByRank, 0);
        ranks = 0;
        size = 0;
        bytes = 0;
        return removed;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Whether any pending command has been sent. */
    boolean anySent() {
        for (long sequence = lowest; size > 0 && sequence < end; sequence++) {
            PendingCommand command = ring[place(sequence)];
            if (command != null && command.session != 0) {
                return true;
            }
        }
        return false;
    }

    /** The total size of all commands. */
    long bytes() {
        return bytes;
    }

    @Nullable
    PendingCommand bySequence(long sequence) {
        return size > 0 && sequence >= lowest && sequence < end ? ring[place(sequence)] : null;
    }

    /** The lowest pending sequence number, or {@code next} if there is none. */
    long lowestOr(long next) {
        return size == 0 ? next : lowest;
    }

    int size() {
        return size;
    }

    /** The command that was submitted first, or null. */
    @Nullable
    PendingCommand oldest() {
        return bySequence(lowest);
    }

    /** The commands for the next message, in order, limited by the batch size and the send window. */
    List<PendingCommand> next(SendWindow inFlight) {
        PendingCommand command = firstUnsent();
        if (command == null || inFlight.holdsBack(this)) {
            return List.of();
        }
        List<PendingCommand> next = new ArrayList<>();
        long sum = 0;
        for (; command != null && command.sequence - lowest <= CommandTracker.WINDOW; command = unsentAfter(command)) {
            sum += command.command.size();
            if ((sum > CommandTracker.BATCH_BYTES_MAX && !next.isEmpty()) || !inFlight.hasRoomFor(sum)) {
                break;
            }
            next.add(command);
        }
        return Collections.unmodifiableList(next);
    }

    /** The first command that is waiting to be sent, or null. */
    @Nullable
    PendingCommand firstUnsent() {
        PendingCommand first = unsentFrom(Math.max(unsentFrom, lowest));
        unsentFrom = first == null ? end : first.sequence;
        return first;
    }

    /** The next command after this one that is waiting to be sent, or null. */
    @Nullable
    PendingCommand unsentAfter(PendingCommand command) {
        return unsentFrom(command.sequence + 1);
    }

    private @Nullable PendingCommand unsentFrom(long from) {
        for (long sequence = from; size > 0 && sequence < end; sequence++) {
            PendingCommand command = ring[place(sequence)];
            if (command != null && command.batch == null) {
                return command;
            }
        }
        return null;
    }

    /** Marks a command for resending, because no in-flight message contains it any more. */
    void sendAgain(PendingCommand command) {
        unsentFrom = Math.min(unsentFrom, command.sequence);
    }

    /** Marks all commands for resending. */
    void sendAllAgain() {
        unsentFrom = lowest;
    }

    /** The command with the earliest deadline, or null. */
    @Nullable
    PendingCommand nextToExpire() {
        return deadlines.first();
    }
}
