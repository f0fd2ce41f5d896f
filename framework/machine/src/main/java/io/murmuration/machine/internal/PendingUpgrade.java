package io.murmuration.machine.internal;

import io.murmuration.machine.internal.CellKeys.Space;
import org.jspecify.annotations.Nullable;

/**
 * A machine version that is active, but whose command no leader has applied yet. No other command precedes that. The
 * text of its cell is the two components, separated by a space.
 *
 * @param from the version that the state is in
 * @param failure why the last attempt has failed, with the remedy; or empty
 */
public record PendingUpgrade(int from, String failure) {

    static byte[] key() {
        return Space.SCHEMA.key("upgrade");
    }

    /** That of a state, or null. */
    public static @Nullable PendingUpgrade in(Cells cells) {
        Cells.Cell cell = cells.cell(key());
        if (!cell.exists()) {
            return null;
        }
        String[] parts = ((String) cell.value()).split(" ", 2);
        return new PendingUpgrade(Integer.parseInt(parts[0]), parts[1]);
    }

    /** Records an activation at a log index. After two, one command covers both. */
    public static Cells begun(Cells cells, int from, long index) {
        Cells.Cell cell = cells.cell(key());
        return cell.exists() ? cells : cells.with(cell, from + " ", index);
    }

    static void failed(CellWriter writer, String why) {
        PendingUpgrade pending = in(writer.cells());
        if (pending != null) {
            writer.set(key(), pending.from + " " + why);
        }
    }
}
