package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.core.apply.AppliedState;
import io.murmuration.core.apply.KeyLookup;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.data.EntityDocuments;
import io.murmuration.data.EntityQuery;
import java.util.function.BiFunction;

/** The read function of an {@link EntityQuery}, which receives the whole {@link AppliedState}. */
record EntityLookup(EntityQuery query, Codec codec, int bytesMax) implements BiFunction<Object, Long, Object> {
    @Override
    public KeyLookup.Result apply(Object state, Long index) {
        byte[] json = new EntityDocuments((AppliedState<?>) state, codec, bytesMax).answer(query);
        return new KeyLookup.Result(index, new Reply.Replied(new Encoded(0, "json", json)));
    }

    static byte[] jsonOf(KeyLookup.Result result) {
        if (result.reply() instanceof Reply.Replied replied) {
            return replied.value().bytes();
        }
        throw new DeclinedException("A member cannot show entities, which needs 0.4.0 or later. "
                + (result.reply() instanceof Reply.Declined declined ? declined.reason() : ""));
    }
}
