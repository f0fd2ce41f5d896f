package io.murmuration.actor.gateway;

import io.murmuration.core.apply.ReadContext;
import io.murmuration.core.apply.ReadHandler;

/** A local caller's query, with its type. */
record TypedRead(Class<?> type, ReadHandler handler) implements ReadHandler {
    @Override
    public Object answer(ReadContext context) {
        return handler.answer(context);
    }
}
