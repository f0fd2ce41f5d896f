package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;
import io.murmuration.core.model.Encoded;
import io.murmuration.core.model.request.KeyedCommand;

/**
 * Asks whether the log can hold all spellings of an idempotency key. Only a client of release 0.6.0 sends it, after a
 * refusal. A leader accepts commands only at levels that can, so the answer is always the same.
 */
public record KeyLookup(KeyedCommand keyed) implements InternalQuery {
    public static final IndexedReply SUBMIT_ALL_SPELLINGS =
            new IndexedReply(0, new Reply.Replied(new Encoded(0, "all", new byte[0])));

    @Override
    public Encoded encoded() {
        return keyed.wrapped();
    }

    @Override
    public IndexedReply answer(ReadContext context) {
        return SUBMIT_ALL_SPELLINGS;
    }
}
