package io.murmuration.core.apply;

import io.murmuration.core.model.Encoded;

/** A query of the framework that has its own encoding, so the group's codec sees neither it nor its result. */
public interface InternalQuery extends ReadHandler {
    Encoded encoded();

    @Override
    IndexedReply answer(ReadContext context);
}
