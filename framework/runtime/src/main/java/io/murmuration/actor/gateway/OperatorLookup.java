package io.murmuration.actor.gateway;

import io.murmuration.DeclinedException;
import io.murmuration.core.apply.IndexedReply;
import io.murmuration.core.apply.InternalQuery;
import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Codec;
import io.murmuration.core.model.Encoded;
import io.murmuration.data.OperatorQuery;

/** Answers an {@link OperatorQuery} with JSON of at most {@code bytesMax}. */
record OperatorLookup(OperatorQuery query, Codec codec, int bytesMax) implements InternalQuery {
    @Override
    public Encoded encoded() {
        return query.encoded();
    }

    @Override
    public IndexedReply answer(ReadContext context) {
        byte[] json = query.answer(context.replica(), codec, bytesMax);
        return new IndexedReply(context.index(), new Reply.Replied(new Encoded(0, "json", json)));
    }

    byte[] jsonOf(IndexedReply result) {
        if (result.reply() instanceof Reply.Replied replied) {
            return replied.value().bytes();
        }
        throw new DeclinedException("A member cannot answer this. "
                + (result.reply() instanceof Reply.Declined declined ? declined.reason() : ""));
    }
}
