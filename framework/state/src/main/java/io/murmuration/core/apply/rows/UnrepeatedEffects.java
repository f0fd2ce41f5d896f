package io.murmuration.core.apply.rows;

import static io.murmuration.core.apply.rows.OutcomeRows.UNREPEATED;
import static io.murmuration.core.apply.rows.OutcomeRows.key;

import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState.Effect;
import io.murmuration.core.model.table.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The undone effects whose outcomes are unused. The outside world may have them, but the state does not, so once their
 * list has expired, an operator sees them after the pending effects. Replicated state. Not thread-safe.
 */
public final class UnrepeatedEffects {
    /** The value of such an effect in a page. */
    public static final Encoded VALUE = new Encoded(0, "(not repeated)", new byte[0]);

    /** Their places in a page are above those of the backlog, and have at most 18 digits. */
    private static final long FIRST_PLACE = 1L << 58;

    private final ManagedRows rows;

    UnrepeatedEffects(ManagedRows rows) {
        this.rows = rows;
    }

    static byte[] keyOf(UUID id) {
        long bits = id.getMostSignificantBits() ^ id.getLeastSignificantBits();
        return key(UNREPEATED, FIRST_PLACE | (bits & (FIRST_PLACE - 1)));
    }

    static byte[] valueOf(ListedOutcome outcome) {
        UUID id = outcome.id();
        RowOutput value = new RowOutput().number(id.getMostSignificantBits()).number(id.getLeastSignificantBits());
        return value.number(outcome.index()).finish();
    }

    /** Returns whether it is new. */
    boolean add(ListedOutcome outcome) {
        Row row = rows.get(keyOf(outcome.id()));
        rows.replace(row, valueOf(outcome));
        return row.isDeleted();
    }

    /** Returns whether there was one with this id. */
    boolean remove(UUID id) {
        Row row = rows.get(keyOf(id));
        if (!row.isDeleted()) {
            rows.delete(row);
        }
        return !row.isDeleted();
    }

    RowPage<Effect> append(RowPage<Effect> page, long after, int limit, long count) {
        List<RowPage.Item<Effect>> items = new ArrayList<>(page.items());
        boolean more = page.more()
                || rows.scan(
                                key(UNREPEATED),
                                key(UNREPEATED, Math.max(0, after)),
                                row -> items.size() < limit && items.add(itemOf(row)))
                        != null;
        return new RowPage<>(page.total() + (int) count, items, more);
    }

    private static RowPage.Item<Effect> itemOf(Row row) {
        RowInput in = new RowInput(row.value());
        Effect effect = new Effect("", new UUID(in.number(), in.number()), in.number(), 0, VALUE);
        return new RowPage.Item<>(effect, ByteBuffer.wrap(row.key()).getLong(row.key().length - Long.BYTES), 0);
    }
}
