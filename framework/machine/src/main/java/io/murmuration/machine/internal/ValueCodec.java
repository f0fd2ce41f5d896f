package io.murmuration.machine.internal;

/** Encodes a group's entities, queries and answers in the form in which a table stores an entity. */
public interface ValueCodec {
    /** Implemented by a replica's table, and by a node's {@code CommandEncoder}. */
    interface Source {
        /** The codec of the group. */
        ValueCodec values();
    }

    /** Encodes a value of one of the group's types. */
    byte[] encode(Object value);

    /** Encodes the answer to a query. */
    byte[] encodeAnswer(Object answer, Object query);

    /** Decodes a value. */
    Object decode(byte[] bytes);

    /** The version that a wait gives to this answer. */
    String versionOf(Object answer, Object query);
}
