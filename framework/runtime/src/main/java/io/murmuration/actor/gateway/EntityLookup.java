package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.InternalQuery;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.data.EntityDocuments;
import io.murmuration.data.EntityQuery;

/** Answers an {@link EntityQuery} with JSON of at most {@code bytesMax}. */
record EntityLookup(EntityQuery query, Codec codec, int bytesMax) implements InternalQuery {
    @Override
    public Encoded encoded() {
        return query.encoded();
    }

    @Override
    public IndexedReply answer(ReadContext context) {
        byte[] json = new EntityDocuments(context.replica(), codec, bytesMax).answer(query);
        return new IndexedReply(context.index(), new Reply.Replied(new Encoded(0, "json", json)));
    }

    static byte[] jsonOf(IndexedReply result) {
        if (result.reply() instanceof Reply.Replied replied) {
            return replied.value().bytes();
        }
        throw new DeclinedException("A member cannot show entities, which needs 0.4.0 or later. "
                + (result.reply() instanceof Reply.Declined declined ? declined.reason() : ""));
    }
}
