package io.murmuration.core.model.hash;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.UUID;

/** Computes the SHA-256 of a sequence of values in constant memory. Lengths are included. Not thread-safe. */
public final class Digest implements HashSink {
    /** The length of a result. */
    public static final int BYTES = 32;

    private final ByteBuffer buffer = ByteBuffer.allocate(512);
    private final MessageDigest sha;

    /** An empty digest. */
    public Digest() {
        sha = sha256();
    }

    /** A SHA-256 for callers that have bytes instead of values. */
    public static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("This JDK lacks SHA-256, which every JDK must provide.", e);
        }
    }

    /** Adds the lowest eight bits of a number. */
    @Override
    public Digest octet(int value) {
        room(1).put((byte) value);
        return this;
    }

    /** Adds a number. */
    @Override
    public Digest number(long value) {
        room(Long.BYTES).putLong(value);
        return this;
    }

    /** Adds a UUID. */
    public Digest uuid(UUID value) {
        return number(value.getMostSignificantBits()).number(value.getLeastSignificantBits());
    }

    /** Adds a text as UTF-16, which preserves unpaired surrogates. */
    @Override
    public Digest text(String value) {
        number(value.length());
        for (int i = 0; i < value.length(); i++) {
            room(Character.BYTES).putChar(value.charAt(i));
        }
        return this;
    }

    /** Adds an array. */
    @Override
    public Digest bytes(byte[] value) {
        number(value.length);
        flush();
        sha.update(value);
        return this;
    }

    /** Returns the result, and starts again with an empty sequence. */
    @Override
    public byte[] finish() {
        flush();
        return sha.digest();
    }

    private ByteBuffer room(int bytes) {
        if (buffer.remaining() < bytes) {
            flush();
        }
        return buffer;
    }

    private void flush() {
        sha.update(buffer.flip());
        buffer.clear();
    }
}
