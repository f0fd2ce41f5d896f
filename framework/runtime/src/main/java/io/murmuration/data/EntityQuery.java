package io.murmuration.data;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.apply.rows.RowOutput;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;

/**
 * An operator's read of entities.
 *
 * @param kind empty for the first kind
 * @param key the entity to show with its rows and pending work, or empty to list entities
 * @param after the position after which the list, or the entity's rows, continue; empty at their start
 */
public record EntityQuery(String kind, String key, String after, int limit) implements OperatorQuery {
    static final int SERIALIZER = -0x454E54;

    @Override
    public Encoded encoded() {
        return new Encoded(
                SERIALIZER,
                "",
                new RowOutput().text(kind).text(key).text(after).number(limit).finish());
    }

    @Override
    public byte[] answer(AppliedState<?> state, Codec codec, int bytesMax) {
        return new EntityDocuments(state, codec, bytesMax).answer(this);
    }

    static EntityQuery of(RowInput in) {
        return new EntityQuery(in.text(), in.text(), in.text(), (int) in.number());
    }
}
