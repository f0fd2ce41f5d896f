package io.murmuration.core.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commands without an outcome: by serial, by deadline, and those that wait to be sent. Mutable. Its owner bounds
 * it: serials are given one after the other and lie at most {@link CommandTracker#AHEAD_MAX} apart, so that a ring of
 * little more places than that holds them all.
 */
final class CommandBacklog {
    private static final int PLACES_MIN = 16;

    /** Each command at its serial, in a number of places that is a power of two. */
    private @Nullable PendingCommand[] ring = new PendingCommand[PLACES_MIN];

    private final DeadlineQueue<PendingCommand> deadlines = new DeadlineQueue<>();
    private int size;
    private long bytes;

    /** The lowest serial without an outcome; meaningless if there is none. */
    private long lowest;
    /** Above the highest serial. */
    private long end;
    /** No command below waits to be sent. */
    private long unsentFrom;

    /** Adds one with a serial above all that were added since {@link #removeAll}. */
    void add(PendingCommand command) {
        long serial = command.serial;
        if (size == 0) {
            lowest = serial;
            unsentFrom = serial;
        }
        if (serial - lowest >= ring.length) {
            widen(serial);
        }
        ring[place(serial)] = command;
        end = serial + 1;
        size++;
        Request request = command.request;
        command.expiry = deadlines.set(request.deadline(), request.number(), command);
        bytes += command.command.size();
    }

    private void widen(long serial) {
        @Nullable PendingCommand[] narrow = ring;
        int places = narrow.length;
        while (serial - lowest >= places) {
            places *= 2;
        }
        ring = new PendingCommand[places];
        for (PendingCommand command : narrow) {
            if (command != null) {
                ring[place(command.serial)] = command;
            }
        }
    }

    private int place(long serial) {
        return (int) serial & (ring.length - 1);
    }

    void remove(PendingCommand command) {
        ring[place(command.serial)] = null;
        size--;
        while (size > 0 && ring[place(lowest)] == null) {
            lowest++;
        }
        deadlines.cancel(command.expiry);
        bytes -= command.command.size();
    }

    /** Empties it. */
    List<PendingCommand> removeAll() {
        List<PendingCommand> removed = new ArrayList<>(size);
        for (long serial = lowest; removed.size() < size; serial++) {
            PendingCommand command = ring[place(serial)];
            if (command != null) {
                removed.add(command);
            }
        }
        Arrays.fill(ring, null);
        deadlines.clear();
        size = 0;
        bytes = 0;
        return removed;
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** Whether a command has left and has no outcome yet. */
    boolean someLeft() {
        for (long serial = lowest; size > 0 && serial < end; serial++) {
            PendingCommand command = ring[place(serial)];
            if (command != null && command.session != 0) {
                return true;
            }
        }
        return false;
    }

    /** The size of all commands. */
    long bytes() {
        return bytes;
    }

    @Nullable
    PendingCommand bySerial(long serial) {
        return size > 0 && serial >= lowest && serial < end ? ring[place(serial)] : null;
    }

    /** The lowest serial without an outcome, or this one if there is none. */
    long lowestOr(long next) {
        return size == 0 ? next : lowest;
    }

    int size() {
        return size;
    }

    /** The one that was asked first, or null. */
    @Nullable
    PendingCommand oldest() {
        return bySerial(lowest);
    }

    /**
     * What goes into the next message, serials ascending: as much as one may hold, and as the bounds of what is in
     * flight leave room for.
     */
    List<PendingCommand> next(SendWindow inFlight) {
        PendingCommand command = firstUnsent();
        if (command == null || inFlight.holdsBack(this)) {
            return List.of();
        }
        List<PendingCommand> next = new ArrayList<>();
        long sum = 0;
        for (; command != null && command.serial - lowest <= CommandTracker.WINDOW; command = unsentAfter(command)) {
            sum += command.command.size();
            if ((sum > CommandTracker.BATCH_BYTES_MAX && !next.isEmpty()) || !inFlight.hasRoomFor(sum)) {
                break;
            }
            next.add(command);
        }
        return next;
    }

    /** The one with the lowest serial that waits to be sent, or null. */
    @Nullable
    PendingCommand firstUnsent() {
        PendingCommand first = unsentFrom(Math.max(unsentFrom, lowest));
        unsentFrom = first == null ? end : first.serial;
        return first;
    }

    /** The next one after this that waits to be sent, or null. */
    @Nullable
    PendingCommand unsentAfter(PendingCommand command) {
        return unsentFrom(command.serial + 1);
    }

    private @Nullable PendingCommand unsentFrom(long from) {
        for (long serial = from; size > 0 && serial < end; serial++) {
            PendingCommand command = ring[place(serial)];
            if (command != null && command.batch == null) {
                return command;
            }
        }
        return null;
    }

    /** No message that is waited for holds a copy of it any more, so it is to be sent again. */
    void sendAgain(PendingCommand command) {
        unsentFrom = Math.min(unsentFrom, command.serial);
    }

    /** To be sent again, all of it. */
    void sendAllAgain() {
        unsentFrom = lowest;
    }

    /** Whose caller stops waiting first, or null. */
    @Nullable
    PendingCommand nextToExpire() {
        return deadlines.first();
    }
}
