package io.murmuration.core.apply.feed;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.FeedQuery.Piece;
import io.murmuration.core.apply.feed.FeedQuery.Stage;
import io.murmuration.core.model.Blocks;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.EncodedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.CellKeys;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Cuts one state into pieces for a consumer, while its replica continues. It must be closed. Not thread-safe. */
public final class StateScan implements AutoCloseable {
    /** A plain state is sent under this prefix, its serializer id and its manifest. No entity or row has such a key. */
    private static final byte[] PLAIN = {Row.NOT_AN_ENTITY, Row.NOT_AN_ENTITY};

    private static final byte[] CONTINUES = {};
    private static final int PIECE_BYTES = 64 << 10;

    private final RowCursor rows;
    private final RowCursor garbage;
    private final String holder;
    private @Nullable Row deleted;
    private boolean begun;
    private byte[] key = CONTINUES;
    private @Nullable Blocks value;
    private long sent;
    private long pieces;

    /** Kept because a request may be repeated. */
    private Piece last;

    private String lastAsked = "";

    private StateScan(RowCursor rows, RowCursor garbage, FeedOffset offset, String holder) {
        this.rows = rows;
        this.garbage = garbage;
        this.holder = holder;
        this.last = new Piece(Stage.MORE, holder, offset, List.of(), List.of());
    }

    /** Scans the entities and rows of a replica's current table. No other scan may have the same {@code holder}. */
    public static StateScan of(RowTable table, FeedOffset offset, String holder) {
        return new StateScan(
                table.unwatchedCursor(new byte[0]), table.unwatchedCursor(CellKeys.firstGarbage()), offset, holder);
    }

    /** Scans a plain state. */
    public static StateScan of(EncodedState state, FeedOffset offset, String holder) {
        StateScan scan = new StateScan(RowCursor.EMPTY, RowCursor.EMPTY, offset, holder);
        byte[] type = Row.valueOf(new Encoded(state.serializer(), state.manifest(), new byte[0]));
        scan.key = ByteBuffer.allocate(PLAIN.length + type.length)
                .put(PLAIN)
                .put(type)
                .array();
        scan.value = state.bytes();
        return scan;
    }

    /** Decodes a value that a consumer has put together. */
    public static Object decode(byte[] key, Blocks value, Codec codec) {
        if (CellKeys.holdsValue(key)) {
            return codec.decodeCell(key, Row.entityOf(value.joined()));
        }
        Encoded type = Row.entityOf(Arrays.copyOfRange(key, PLAIN.length, key.length));
        return codec.decodeState(new EncodedState(type.serializer(), type.manifest(), value));
    }

    /** Returns the piece after the one with a token, or for an empty token the first, which has no parts. */
    public Piece after(String token) {
        if (token.equals(last.token()) && last.stage() == Stage.MORE) {
            last = read();
            lastAsked = token;
        }
        return token.equals(lastAsked) ? last : Piece.empty(Stage.UNKNOWN, "");
    }

    /** Whether a consumer has chosen this scan, and has not reached its end. */
    public boolean isInUse() {
        return pieces > 0 && last.stage() == Stage.MORE;
    }

    private Piece read() {
        List<byte[]> keys = new ArrayList<>();
        List<byte[]> parts = new ArrayList<>();
        Stage stage = Stage.MORE;
        for (long room = PIECE_BYTES; room > 0 && stage == Stage.MORE; ) {
            Blocks current = value;
            if (current != null) {
                long until = Math.min(current.size(), sent + room);
                parts.add(current.slice(sent, until).joined());
                keys.add(until == current.size() ? key : CONTINUES);
                room -= until - sent + key.length + Long.BYTES;
                sent = until;
                value = until == current.size() ? null : current;
                continue;
            }
            Row row = rows.next();
            if (row == null || !CellKeys.holdsValue(row.key())) {
                stage = Stage.LAST;
            } else if (isDeleted(row)) {
                room -= Row.size(row.key(), row.value());
            } else {
                key = row.key();
                value = Blocks.of(row.value());
                sent = 0;
            }
        }
        return new Piece(stage, holder + " " + ++pieces, last.offset(), List.copyOf(keys), List.copyOf(parts));
    }

    /** The rows of a deleted entity remain until they are swept. The cells that name them are in the same order. */
    private boolean isDeleted(Row row) {
        while (!begun || (deleted != null && CellKeys.compareGarbage(deleted.key(), row.key()) < 0)) {
            begun = true;
            deleted = garbage.next();
        }
        return deleted != null && CellKeys.compareGarbage(deleted.key(), row.key()) == 0;
    }

    @Override
    public void close() {
        try (rows;
                garbage) {
            value = null;
        }
    }
}
