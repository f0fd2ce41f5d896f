package io.murmuration.core.apply;

import io.murmuration.core.model.ClientRpc.Reply;

/** The answer to a query as it is sent. A node that does not know the query declines it with index 0. */
public record IndexedReply(long index, Reply reply) {}
