package io.murmuration.core.apply.schema;

import io.murmuration.core.apply.entities.RowTable;
import io.murmuration.core.apply.feed.EventRow;
import io.murmuration.core.apply.feed.FeedLoader;
import io.murmuration.core.apply.rows.RowFormat;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.Row;
import io.murmuration.core.model.table.RowCursor;
import io.murmuration.machine.internal.CellKeys;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Searches the application's values in a table, without decoding them. */
final class StoredValues {
    private StoredValues() {}

    /** Whether an entity, row, event, timer, effect or kept reply matches. If none does, it reads the whole table. */
    static boolean anyMatch(RowTable table, Predicate<Encoded> wanted) {
        try (RowCursor rows = table.cursor()) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                Encoded value = valueIn(row);
                if (value != null && wanted.test(value)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static @Nullable Encoded valueIn(Row row) {
        if (CellKeys.holdsValue(row.key())) {
            return Row.entityOf(row.value());
        } else if (CellKeys.isBelowEntity(row.key())) {
            return null;
        } else if (FeedLoader.isEvent(row)) {
            return EventRow.of(row.value()).value();
        }
        return switch (RowFormat.contentOf(row)) {
            case ManagedState.Timer timer -> timer.command();
            case ManagedState.Effect effect -> effect.value();
            case ManagedState.Key key when key.reply() instanceof Reply.Replied replied -> replied.value();
            case ManagedState.Key key when key.reply() instanceof Reply.Declined declined -> declined.value();
            case null, default -> null;
        };
    }
}
