package io.murmuration.sharding.shard;

/** What a shard keeps in order to exchange commands with the others. */
record Mailbox(int shard, Sent sent, Received received, Pauses pauses) {
    static Mailbox empty(int shard) {
        return new Mailbox(shard, Sent.NONE, Received.NONE, Pauses.NONE);
    }

    Mailbox with(Sent next) {
        return new Mailbox(shard, next, received, pauses);
    }

    Mailbox with(Received next) {
        return new Mailbox(shard, sent, next, pauses);
    }

    Mailbox with(Pauses next) {
        return new Mailbox(shard, sent, received, next);
    }
}
