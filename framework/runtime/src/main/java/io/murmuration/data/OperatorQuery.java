package io.murmuration.data;

import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.rows.RowInput;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import org.jspecify.annotations.Nullable;

/** An operator's read of one replica, whose answer is JSON. It is sent as a query with a reserved serializer id. */
public sealed interface OperatorQuery permits EntityQuery, KeyRoomQuery, PreviewQuery, SampleQuery {
    Encoded encoded();

    /** Runs on the Machine's thread, with bounded work. */
    byte[] answer(AppliedState<?> state, Codec codec, int bytesMax);

    /** Reverses {@link #encoded}. Returns null for any other query. */
    static @Nullable OperatorQuery of(Encoded query) {
        return switch (query.serializer()) {
            case EntityQuery.SERIALIZER -> EntityQuery.of(new RowInput(query.bytes()));
            case KeyRoomQuery.SERIALIZER -> new KeyRoomQuery();
            case PreviewQuery.SERIALIZER -> PreviewQuery.of(new RowInput(query.bytes()));
            case SampleQuery.SERIALIZER -> SampleQuery.of(new RowInput(query.bytes()));
            default -> null;
        };
    }
}
