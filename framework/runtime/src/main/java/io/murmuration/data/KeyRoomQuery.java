package io.murmuration.data;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.murmuration.codec.ValueJson;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.rows.RowKeys;
import io.murmuration.core.apply.tables.IdempotencyKeys;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.ManagedState;
import io.murmuration.core.model.table.RowCounters;

/**
 * Asks how many bytes of idempotency keys a shard can add without dropping or refusing any, and how long it keeps one.
 * The shard still has every key that was added after an answer whose {@code end} is at least {@code keptFrom}, and
 * every key that is younger than {@code oldestMillis}.
 */
public record KeyRoomQuery() implements OperatorQuery {
    static final int SERIALIZER = -0x4B4559;

    @Override
    public Encoded encoded() {
        return new Encoded(SERIALIZER, "", new byte[0]);
    }

    @Override
    public byte[] answer(AppliedState<?> state, Codec codec, int bytesMax) {
        IdempotencyKeys keys = state.managed().keys;
        long limit = keys.retention().bytes() / 2;
        ManagedState.Key oldest = keys.oldest();
        // Keys in the heap have no positions, but are dropped in the order of their entries.
        long end = state.applied().index() + 1;
        long keptFrom = oldest == null ? 0 : oldest.index();
        if (keys instanceof RowKeys rows) {
            RowCounters.OfKeys counters = rows.counters();
            boolean inOrder = counters.partitions().gapBytes() == 0;
            end = counters.end();
            keptFrom = inOrder ? end - keys.keyBytes() : end;
            oldest = inOrder ? oldest : null;
        }
        // A tenth remains for the keys that callers add meanwhile.
        return ValueJson.bytesOf(JsonNodeFactory.instance
                .objectNode()
                .put("bytes", Math.max(0, limit - limit / 10 - keys.keyBytes()))
                .put("limitBytes", limit)
                .put("end", end)
                .put("keptFrom", keptFrom)
                .put("group", state.blueprint().id().toString())
                .put("oldestMillis", oldest == null ? 0 : state.time().elapsedMillis() - oldest.elapsedMillis())
                .put("millis", keys.retention().millis()));
    }
}
