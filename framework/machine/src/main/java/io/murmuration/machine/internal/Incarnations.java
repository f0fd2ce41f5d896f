package io.murmuration.machine.internal;

import io.murmuration.machine.Meta;
import io.murmuration.machine.internal.CellKeys.Space;
import io.murmuration.machine.internal.Cells.Cell;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Tells the sender of a request from a later entity with its key. Each entity that has had the key is an incarnation.
 * Replay depends on all of this.
 *
 * <p>The cell of a pending request names its sender's incarnation. A deletion starts a new one, named by its log index,
 * so it writes one cell however many requests are pending. That cell is removed with the key's last pending request.
 */
public final class Incarnations {
    /** The answer is for whichever entity has the key: its sender did not exist, or the feature level was below 7. */
    public static final String ANY = CellKeys.PRESENT;

    /** The current incarnation of a key for which none is stored. */
    public static final String DEFAULT = "0";

    private Incarnations() {}

    /** The incarnation in the cell of a pending request if that sender was deleted, or else null. */
    public static @Nullable String ifDeleted(Cells cells, RequestOrAnswer<?> request, Cell pending) {
        String sender = (String) pending.value();
        return sender.equals(ANY) || sender.equals(current(cells, request.kind(), request.sender())) ? null : sender;
    }

    /**
     * The name of the incarnation that follows a deletion. An index never recurs, even after a resharding. The calls of
     * one entry can delete a key several times, so the highest byte holds the step.
     */
    public static String after(Meta deletion) {
        return Long.toString(deletion.index() | (long) deletion.step() << 56);
    }

    /** The incarnation of the entity that has a key, or of the next one if none has. */
    static String current(Cells cells, String kind, String entity) {
        return nameIn(cells.cell(Space.PENDING.key(kind, entity)));
    }

    private static String nameIn(Cell cell) {
        return cell.exists() ? (String) cell.value() : DEFAULT;
    }

    /** Sets the current incarnation, or keeps it if {@code next} is null. Without pending requests, none is stored. */
    static void update(CellWriter writer, String kind, String entity, @Nullable String next) {
        Cell cell = writer.cells().cell(Space.PENDING.key(kind, entity));
        String name = next == null ? nameIn(cell) : next;
        if (name.equals(DEFAULT) || !CellLayout.scanAwaited(writer.cells(), kind, entity, any -> false)) {
            writer.set(cell, null);
        } else if (next != null) {
            writer.set(cell, next);
        }
    }

    /** Ends the wait for an answer without reading its sender, which may be unreadable. */
    public static Cells forget(Cells cells, RequestOrAnswer<?> request, Meta meta) {
        CellWriter writer = new CellWriter(cells, meta);
        writer.set(request.pendingKey(), null);
        update(writer, request.kind(), request.sender(), null);
        return writer.cells();
    }

    /**
     * A pending request, in a form that needs no other cell.
     *
     * @param kind the sender's kind
     * @param entity the sender's key
     * @param request the request's id
     * @param incarnation {@link #ANY}, {@link #DEFAULT} for the entity that has the key, or another for a deleted one
     */
    public record Awaited(String kind, String entity, UUID request, String incarnation) {}

    /** Finds the pending requests among the cells of one group, which it takes in ascending order. Not thread-safe. */
    public static final class Reader {
        private List<String> owner = List.of();
        private String current = DEFAULT;

        /** Starts before the first cell. */
        public Reader() {}

        /** Whether {@link #next} needs the cell with this key. */
        public static boolean reads(byte[] key) {
            return Space.PENDING.includes(key);
        }

        /** Returns the request in such a cell, if it has one. The current and the default incarnation swap names. */
        public @Nullable Awaited next(byte[] key, String value) {
            List<String> parts = CellKeys.parts(key);
            if (parts.size() == 2) {
                owner = parts;
                current = value;
                return null;
            }
            String living = owner.equals(parts.subList(0, 2)) ? current : DEFAULT;
            String name = value.equals(living) ? DEFAULT : value.equals(DEFAULT) ? living : value;
            return new Awaited(parts.get(0), parts.get(1), UUID.fromString(parts.get(2)), name);
        }
    }

    /** All pending requests of a group, for tests. */
    public static List<Awaited> awaitedIn(Cells cells) {
        List<Awaited> all = new ArrayList<>();
        Reader reader = new Reader();
        cells.scanPrefix(Space.PENDING.key(), cell -> {
            Awaited awaited = reader.next(cell.key(), (String) cell.value());
            return awaited == null || all.add(awaited);
        });
        return all;
    }
}
