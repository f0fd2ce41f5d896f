package io.murmuration.data;

import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.model.Encoded;

/**
 * An operator's read of entities. It is sent as a query with a reserved serializer id, which an older node declines.
 *
 * @param kind empty for the first kind
 * @param key the entity to show with its rows and pending work, or empty to list entities
 * @param after the position after which the list, or the entity's rows, continue; empty at their start
 */
public record EntityQuery(String kind, String key, String after, int limit) {
    private static final int SERIALIZER = -0x454E54;

    public Encoded encoded() {
        return new Encoded(
                SERIALIZER,
                "",
                new RowOutput().text(kind).text(key).text(after).number(limit).finish());
    }

    public static boolean isOne(Encoded query) {
        return query.serializer() == SERIALIZER;
    }

    public static EntityQuery of(Encoded query) {
        RowInput in = new RowInput(query.bytes());
        return new EntityQuery(in.text(), in.text(), in.text(), (int) in.number());
    }
}
