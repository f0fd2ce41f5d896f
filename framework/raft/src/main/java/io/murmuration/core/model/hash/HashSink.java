package io.murmuration.core.model.hash;

/** Hashes a sequence of values. Not thread-safe. */
public interface HashSink {
    /** Adds the lowest eight bits of a number. */
    HashSink octet(int value);

    HashSink number(long value);

    HashSink text(String value);

    HashSink bytes(byte[] value);

    /** Returns the result, which is a multiple of eight bytes, and starts again with an empty sequence. */
    byte[] finish();
}
